import AMBytes
import AMMessages

extension AlertmanagerClient {
    /// A request that a transport sends.
    public struct Request: Sendable, Hashable {
        public var method: String
        /// The complete URL, without credentials.
        public var url: String
        /// They include `Authorization` if the client has credentials.
        public var headers: [String: String]
        public var body: [UInt8]
        /// The timeout, which the transport must enforce. 0 means no limit.
        public var timeoutMilliseconds: Int
    }

    /// A response that a transport returns.
    public struct Response: Sendable, Hashable {
        public var status: Int
        public var body: [UInt8]

        public init(status: Int, body: [UInt8] = []) {
            self.status = status
            self.body = body
        }

        public init(status: Int, body: String) { self.init(status: status, body: Array(body.utf8)) }
    }

    /// Sends one request. A `ClientError` that it throws reaches the caller unchanged, and any other error
    /// becomes one of the kind `unreachable`.
    public typealias Transport = @Sendable (Request) async throws -> Response

    /// Creates a client that sends its requests with a closure, such as a test's or one that uses another HTTP
    /// library. TLS, proxies and redirects are then up to the closure.
    ///
    /// ```swift
    /// let client = try AlertmanagerClient(url) { request in .init(status: 503, body: []) }
    /// ```
    public init(
        _ url: String, options: ClientOptions = ClientOptions(), transport: @escaping Transport
    ) throws(ClientError) {
        try self.init(
            url, options: options,
            inHost: { (request) async throws(ClientError) in
                if Task.isCancelled { throw .cancelled }
                do {
                    let response: Response = try await transport(Request(request))
                    return IncomingResponse(status: response.status, body: response.body)
                } catch let error as ClientError {
                    throw error
                } catch {
                    // Each HTTP library has its own error for a cancelled request.
                    if error is CancellationError || Task.isCancelled { throw .cancelled }
                    throw ClientError(.unreachable, String(describing: error))
                }
            })
    }
}

extension AlertmanagerClient.Request {
    fileprivate init(_ request: OutgoingRequest) {
        var headers: [String: String] = [:]
        for field in request.headers.all { headers[field.name] = field.value }
        // `ClientOptions` and the URL produce only inline credentials.
        switch request.options.authorization {
        case .basic(.inline(let name), .inline(let password)?):
            headers["Authorization"] = "Basic " + Base64.standard.encode(Array("\(name):\(password)".utf8))
        case .credentials(let type, .inline(let token)?): headers["Authorization"] = "\(type) \(token)"
        default: break
        }
        self.init(
            method: request.method, url: request.url, headers: headers, body: request.body,
            timeoutMilliseconds: request.timeoutMilliseconds)
    }
}
