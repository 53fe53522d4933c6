import AMHTTPClient
package import AMMessages
import AMSystem
import AMText

/// A client of an Alertmanager's API, version 2.
///
/// ```swift
/// let client = try AlertmanagerClient("http://localhost:9093")
/// try await client.post([PostableAlert(labels: ["alertname": "DiskFull"], lasting: .seconds(240))])
/// let matchers = [APIMatcher(name: "alertname", value: "DiskFull")]
/// let silence = PostableSilence(
///     matchers: matchers, lasting: .seconds(3600), createdBy: "on-call", comment: "cleaning up")
/// let muted = try await client.withSilence(silence) {
///     try await client.alerts(AlertQuery(matching: matchers))
/// }
/// ```
public struct AlertmanagerClient: Sendable {
    /// Sends one request to the server.
    package typealias Carry =
        @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>

    /// Like `Carry`, with the errors that callers see.
    typealias Perform = @Sendable (OutgoingRequest) async throws(ClientError) -> IncomingResponse

    /// The maximum size of a response body, in bytes.
    private static let bodyLimit = 1 << 30

    private let base: String
    /// The URL of the server, without credentials.
    let root: String
    private let options: HTTPClientOptions
    private var timeout: @Sendable () -> Int
    private let perform: Perform

    /// Creates a client for the server at a URL. The URL's path is the prefix of the server's routes. A user
    /// and password in the URL are sent as basic authentication.
    /// - Throws: `ClientError` if the URL or the options are invalid, if both have credentials, or if the system
    ///   denies the client its thread or its file descriptors.
    public init(_ url: String, options: ClientOptions = ClientOptions()) throws(ClientError) {
        let http: HTTPClient
        do throws(ResourceFailure) {
            http = try HTTPClient.start(environment: options.environment)
        } catch {
            throw ClientError(.setup, error.text)
        }
        try self.init(
            url, options: options,
            inHost: { (request) async throws(ClientError) in
                do throws(TransportFailure) {
                    return try await http.send(request)
                } catch {
                    throw ClientError(error)
                }
            })
    }

    /// Creates a client in another program's process, which must not exit if a thread cannot be started later.
    init(_ url: String, options: ClientOptions, inHost perform: @escaping Perform) throws(ClientError) {
        do throws(ResourceFailure) {
            try SpareThreads.startForLibrary()
        } catch {
            throw ClientError(.setup, error.text)
        }
        let timeout: Int = options.limitedTimeout
        try self.init(url, options, timeout: { timeout }, perform: perform)
    }

    /// Creates a client that sends its requests with `carry`. `timeout` is called for each request and
    /// returns the remaining milliseconds. A value below 1 means that no time is left.
    package init(
        _ url: String, options: ClientOptions, timeout: @escaping @Sendable () -> Int, carry: @escaping Carry
    ) throws(ClientError) {
        try self.init(url, options, timeout: timeout) { (request) async throws(ClientError) in
            try await carry(request).mapError(ClientError.init).get()
        }
    }

    private init(
        _ url: String, _ options: ClientOptions, timeout: @escaping @Sendable () -> Int,
        perform: @escaping Perform
    ) throws(ClientError) {
        let address = try APIAddress(url)
        var resolved = try options.resolved()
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
        self.perform = perform
    }

    /// Makes a request that cancelling the task does not end. If the client has no timeout, it gets the default.
    func withoutCancellation<Value: Sendable>(
        _ request: @escaping @Sendable (AlertmanagerClient) async throws(ClientError) -> Value
    ) async throws(ClientError) -> Value {
        var client: AlertmanagerClient = self
        if timeout() == 0 { client.timeout = { ClientOptions().timeoutMilliseconds } }
        return try await Tasks.withoutCancellation { [client] () async -> Result<Value, ClientError> in
            do throws(ClientError) {
                return .success(try await request(client))
            } catch {
                return .failure(error)
            }
        }.get()
    }

    /// Sends the request of an operation and returns the body of the response.
    func send(
        _ operation: Operation, path: String? = nil, parameters: [(String, String)] = [],
        body: [UInt8]? = nil
    ) async throws(ClientError) -> [UInt8] {
        try await exchange(operation, path: path, parameters: parameters, body: body).body
    }

    /// Sends the request of an operation and returns the response. Throws unless it is a success.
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
        let incoming: IncomingResponse = try await perform(request)
        try operation.check(incoming, from: base)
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
            let text = "the server at \(base) returned invalid JSON (\(error.text)): is this an Alertmanager?"
            throw ClientError(.notUnderstood, text)
        }
    }
}
