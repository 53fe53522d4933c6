internal import AMMessages
internal import AMModel
internal import AMText

/// Sends the HTTP requests of one attempt with the integration's client settings, within the remaining time.
/// Converts transport errors to `DeliveryFailure`.
///
/// It is a class, and its async functions do not call each other, so that a waiting attempt has few and small
/// async frames.
final class AttemptHTTPClient: Sendable {
    private let notification: Notification
    private let context: IntegrationContext
    private let client: HTTPClientOptions
    /// The timeout of each request. If zero, only the attempt's deadline applies.
    private let limit: GoDuration
    /// The name of the integration, for the timeout's error message.
    private let integration: String
    private let userAgent: String

    /// - Parameter userAgent: Nil for that of the context.
    @inline(never)
    init(
        _ notification: Notification, over context: IntegrationContext, by client: HTTPClientOptions,
        limit: GoDuration = .zero, of integration: String = "", userAgent: String? = nil
    ) {
        (self.notification, self.context, self.client) = (notification, context, client)
        (self.limit, self.integration, self.userAgent) = (limit, integration, userAgent ?? context.userAgent)
    }

    /// Go's default user agent, for the integrations in which Alertmanager sets no user agent.
    static let libraryAgent = "Go-http-client/1.1"

    /// Returns a copy with a timeout for each request.
    @inline(never)
    func limited(to limit: GoDuration, of integration: String) -> AttemptHTTPClient {
        AttemptHTTPClient(
            notification, over: context, by: client, limit: limit, of: integration, userAgent: userAgent)
    }

    /// A copy with another user agent.
    @inline(never)
    func withUserAgent(_ agent: String) -> AttemptHTTPClient {
        AttemptHTTPClient(
            notification, over: context, by: client, limit: limit, of: integration, userAgent: agent)
    }

    /// Posts JSON to a URL that is a secret.
    /// - Throws: The transport error, without the URL. It is retryable unless the attempt was cancelled.
    @inline(never)
    func post(
        _ body: [UInt8], to url: String, _ extra: [HTTPFields.Field] = []
    ) async throws(DeliveryFailure) -> IncomingResponse {
        let message = timeoutText
        let outcome = await context.http(request("POST", url, body, extra, as: "application/json"))
        return try outcome.mapError { $0.delivery(ownLimit: message) }.get()
    }

    /// The error message for a request that exceeds the integration's timeout, or nil if there is no such
    /// timeout or the attempt's deadline comes first. Read it before the request is sent.
    var timeoutText: String? {
        let own = Int(min(limit.nanoseconds / 1_000_000, Int64(Int32.max)))
        guard own > 0 && own < context.millisecondsLeft(notification) else { return nil }
        return "configured \(integration) timeout reached (\(limit))"
    }

    /// Sends a JSON request, or one without a body, and waits for the response.
    /// - Parameter type: The content type, or nil to omit the header.
    @inline(never)
    func send(
        _ method: String, _ url: String, _ body: [UInt8] = [], _ extra: [HTTPFields.Field] = [],
        as type: String? = "application/json"
    ) async -> Result<IncomingResponse, TransportFailure> {
        await context.http(request(method, url, body, extra, as: type))
    }

    @inline(never)
    func request(
        _ method: String, _ url: String, _ body: [UInt8], _ extra: [HTTPFields.Field], as type: String?
    ) -> OutgoingRequest {
        var fields = [HTTPFields.Field("User-Agent", userAgent)]
        if let type { fields.append(HTTPFields.Field("Content-Type", type)) }
        return OutgoingRequest(
            method: method, url: url, headers: HTTPFields(fields + extra), body: body, options: client,
            timeoutMilliseconds: milliseconds, keptBodyLimit: 1 << 20)
    }

    private var milliseconds: Int {
        let left = context.millisecondsLeft(notification)
        let own = Int(min(limit.nanoseconds / 1_000_000, Int64(Int32.max)))
        return own > 0 ? min(own, left) : left
    }
}
