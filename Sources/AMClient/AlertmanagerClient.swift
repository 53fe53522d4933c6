package import AMBytes
import AMHTTPClient
import AMText

/// A client of an Alertmanager's API, version 2.
///
/// ```swift
/// let client = try AlertmanagerClient("http://localhost:9093")
/// var query = AlertQuery()
/// query.filters = ["severity=\"critical\""]
/// for alert in try await client.alerts(query) {
///     names.append(alert.labels["alertname"] ?? "")
/// }
/// let now = APITime(seconds: 1_790_000_000)
/// let id = try await client.post(
///     PostableSilence(
///         matchers: [APIMatcher(name: "alertname", value: "DiskFull")], startsAt: now,
///         endsAt: APITime(seconds: now.seconds + 3600), createdBy: "on-call", comment: "cleaning up"))
/// try await client.expire(id)
/// ```
public struct AlertmanagerClient: Sendable {
    /// Sends one request to the server.
    package typealias Carry =
        @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>

    /// The maximum size of a response body, in bytes.
    private static let bodyLimit = 1 << 30

    private let base: String
    private let root: String
    private let options: HTTPClientOptions
    private let timeout: @Sendable () -> Int
    private let carry: Carry

    /// Creates a client for the server at a URL. The URL's path is the prefix of the server's routes. A user
    /// and password in the URL are sent as basic authentication.
    /// - Throws: `ClientError` if the URL is invalid, or if both the URL and the options have credentials.
    public init(_ url: String, options: ClientOptions = ClientOptions()) throws(ClientError) {
        let http = HTTPClient(environment: options.environment)
        let timeout = options.timeoutMilliseconds
        try self.init(url, options: options, timeout: { timeout }) { request in
            do throws(TransportFailure) {
                return .success(try await http.send(request))
            } catch {
                return .failure(error)
            }
        }
    }

    /// Creates a client that sends its requests with `carry`. `timeout` is called for each request and
    /// returns the remaining milliseconds. A value below 1 means that no time is left.
    package init(
        _ url: String, options: ClientOptions, timeout: @escaping @Sendable () -> Int, carry: @escaping Carry
    ) throws(ClientError) {
        let address = try APIAddress(url)
        var resolved = options.resolved
        if let user = address.user {
            if options.http != nil || !options.bearerToken.isEmpty {
                throw ClientError(
                    .setup, "basic authentication and http.config.file are mutually exclusive")
            }
            resolved.authorization = .basic(
                username: .inline(user.name), password: .inline(user.password ?? ""))
        }
        base = address.text
        root = address.root
        self.options = resolved
        self.timeout = timeout
        self.carry = carry
    }

    /// Sends the request of an operation and returns the body of the response.
    func send(
        _ operation: Operation, path: String? = nil, parameters: [(String, String)] = [],
        body: [UInt8]? = nil
    ) async throws(ClientError) -> [UInt8] {
        try await exchange(operation, path: path, parameters: parameters, body: body).body
    }

    /// Sends the request of an operation and returns the response. Throws unless the status is 2xx.
    func exchange(
        _ operation: Operation, path: String? = nil, parameters: [(String, String)] = [],
        body: [UInt8]? = nil
    ) async throws(ClientError) -> IncomingResponse {
        var url = (operation.isOwn ? root : base) + (path ?? operation.path)
        if !parameters.isEmpty { url += "?" + URLQuery.encode(parameters) }
        var headers = HTTPFields()
        headers.add("Accept", "application/json")
        for (name, value) in operation.headers { headers.add(name, value) }
        if body != nil { headers.add("Content-Type", "application/json") }
        let left = timeout()
        let request = OutgoingRequest(
            method: operation.method, url: url, headers: headers, body: body ?? [], options: options,
            timeoutMilliseconds: left, keptBodyLimit: Self.bodyLimit)
        let incoming: IncomingResponse
        switch await carry(request) {
        case .success(let response): incoming = response
        case .failure(let failure):
            throw ClientError(failure.kind == .timeout ? .timeout : .unreachable, failure.text)
        }
        guard (200...299).contains(incoming.status) else {
            throw operation.responseError(status: incoming.status, body: incoming.body)
        }
        if let failure = incoming.bodyFailure { throw ClientError(.unreachable, failure.text) }
        return incoming
    }

    /// Sends the request of an operation and parses its JSON response.
    func sendJSON(
        _ operation: Operation, path: String? = nil, parameters: [(String, String)] = [],
        body: [UInt8]? = nil
    ) async throws(ClientError) -> JSONValue {
        try parse(try await send(operation, path: path, parameters: parameters, body: body))
    }

    func parse(_ bytes: [UInt8]) throws(ClientError) -> JSONValue {
        do throws(JSONError) {
            return try JSONValue(parsing: bytes)
        } catch {
            let isPage = bytes.first { $0 > 0x20 } == UInt8(ascii: "<")
            let text =
                isPage
                ? "the server at \(base) returned text/html, not JSON: is this an Alertmanager?"
                : "the server at \(base) returned invalid JSON (\(error.text)): is this an Alertmanager?"
            throw ClientError(.notUnderstood, text)
        }
    }
}
