internal import AMBytes
internal import AMModel
internal import AMText

/// Sends the HTTP requests of one attempt with the integration's client settings, within the remaining time.
/// Converts transport errors to `DeliveryFailure`.
struct AttemptHTTPClient {
    private let http: @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>
    private let millisecondsLeft: @Sendable () -> Int
    @Indirect private var client: HTTPClientOptions
    /// The timeout of each request. If zero, only the attempt's deadline applies.
    private var limit = GoDuration.zero
    /// The name of the integration, for the timeout's error message.
    private var integration = ""
    private var userAgent: String

    init(_ notification: Notification, over context: IntegrationContext, by client: HTTPClientOptions) {
        (http, userAgent) = (context.http, context.userAgent)
        millisecondsLeft = { [left = context.millisecondsLeft] in left(notification) }
        self.client = client
    }

    /// Go's default user agent, for the integrations in which Alertmanager sets no user agent.
    static let libraryAgent = "Go-http-client/1.1"

    /// Returns a copy with a timeout for each request.
    func limited(to limit: GoDuration, of integration: String) -> AttemptHTTPClient {
        var copy = self
        copy.limit = limit
        copy.integration = integration
        return copy
    }

    /// A copy with another user agent.
    func withUserAgent(_ agent: String) -> AttemptHTTPClient {
        var copy = self
        copy.userAgent = agent
        return copy
    }

    /// Posts JSON to a URL that is a secret.
    /// - Throws: The transport error, without the URL. It is retryable unless the attempt was cancelled.
    func post(
        _ body: [UInt8], to url: String, _ extra: [HTTPFields.Field] = []
    ) async throws(DeliveryFailure) -> IncomingResponse {
        try await response(to: "POST", url, body, extra)
    }

    /// Like `post`, but with any method and content type.
    func response(
        to method: String, _ url: String, _ body: [UInt8], _ extra: [HTTPFields.Field] = [],
        as type: String? = "application/json"
    ) async throws(DeliveryFailure) -> IncomingResponse {
        let message = timeoutText
        switch await send(method, url, body, extra, as: type) {
        case .success(let response): return response
        case .failure(let failure): throw failure.delivery(ownLimit: message)
        }
    }

    /// The error message for a request that exceeds the integration's timeout, or nil if there is no such
    /// timeout or the attempt's deadline comes first. Read it before the request is sent.
    var timeoutText: String? {
        let own = Int(min(limit.nanoseconds / 1_000_000, Int64(Int32.max)))
        guard own > 0 && own < millisecondsLeft() else { return nil }
        return "configured \(integration) timeout reached (\(limit))"
    }

    /// Sends a JSON request, or one without a body, and waits for the response.
    /// - Parameter type: The content type, or nil to omit the header.
    func send(
        _ method: String, _ url: String, _ body: [UInt8] = [], _ extra: [HTTPFields.Field] = [],
        as type: String? = "application/json"
    ) async -> Result<IncomingResponse, TransportFailure> {
        var fields = [HTTPFields.Field("User-Agent", userAgent)]
        if let type { fields.append(HTTPFields.Field("Content-Type", type)) }
        return await http(
            OutgoingRequest(
                method: method, url: url, headers: HTTPFields(fields + extra), body: body, options: client,
                timeoutMilliseconds: milliseconds, keptBodyLimit: 1 << 20))
    }

    private var milliseconds: Int {
        let left = millisecondsLeft()
        let own = Int(min(limit.nanoseconds / 1_000_000, Int64(Int32.max)))
        return own > 0 ? min(own, left) : left
    }
}
