internal import AMMessages
internal import AMModel
internal import AMText

/// Slack's response with a status of 2xx.
/// Source: notify/slack/slack.go checkJSONResponseError, checkTextResponseError.
enum SlackResponse {
    /// Identifies a message.
    struct Message: Sendable, Equatable {
        /// Slack's `ts`: the time of the message, which is its ID within the channel.
        var timestamp: String
        var channel: String
        /// Whether Slack has put it into a thread.
        var isReply = false
    }

    /// Returns the message that was posted, or nil if the response does not identify it.
    /// - Throws: An error if the message was not accepted. Unreadable bodies and temporary errors are
    ///   retryable.
    static func message(_ response: IncomingResponse) throws(DeliveryFailure) -> Message? {
        if let failure = response.bodyFailure {
            throw DeliveryFailure("could not read response body: \(failure.cause)", mayRetry: true)
        }
        let text = String(decoding: response.body, as: UTF8.self)
        guard response.headers["Content-Type"]?.hasPrefix("application/json") == true else {
            if text == "ok" { return nil }
            throw DeliveryFailure(
                "received an error response from Slack: \(text)", mayRetry: temporary.contains(text),
                reason: .clientError)
        }
        let body: JSONValue
        do throws(JSONError) {
            body = try JSONValue(parsing: response.body)
        } catch {
            throw unreadable(text, error.text)
        }
        if let error = error(in: body) {
            var failure = rejection(error)
            // Only these messages say which block is wrong.
            if error.hasPrefix("invalid_blocks"), let details = body["response_metadata"]?["messages"]?.array
            {
                failure.text += details.prefix(5).compactMap(\.string).map { "; " + $0 }.joined()
            }
            throw failure
        }
        guard let timestamp = body["ts"]?.string, !timestamp.isEmpty else { return nil }
        return Message(
            timestamp: timestamp, channel: body["channel"]?.string ?? "",
            isReply: body["message"]?["thread_ts"]?.string?.isEmpty == false)
    }

    /// The error that a JSON response reports, or nil if it reports none. Slack-compatible chats, such as
    /// Rocket.Chat, post the message and respond without `ok`.
    private static func error(in body: JSONValue) -> String? {
        if body["ok"]?.bool == true { return nil }
        let error: JSONValue = body["error"] ?? .null
        let empty: [JSONValue] = [.null, .bool(false), .number("0"), .string(""), .array([]), .object([])]
        let hasError: Bool = !empty.contains(error)
        guard hasError || body["ok"]?.bool == false || body["success"]?.bool == false else { return nil }
        if hasError, let text = error.string { return text }
        var json: [UInt8] = []
        body.append(to: &json)
        return String(decoding: json, as: UTF8.self)
    }

    /// Whether a failure is permanent, for example because the message is deleted or too old, its thread is
    /// locked, or the channel is gone.
    static func isFinal(_ failure: DeliveryFailure) -> Bool {
        !failure.mayRetry && failure.reason == .clientError
    }

    /// Temporary errors. Source: Slack, "chat.postMessage", "Rate limits".
    private static let temporary: Set<String> = [
        "internal_error", "fatal_error", "service_unavailable", "request_timeout", "ratelimited",
        "rate_limited", "team_added_to_org",
    ]

    private static func rejection(_ error: String) -> DeliveryFailure {
        DeliveryFailure(
            "error response from Slack: \(error)", mayRetry: temporary.contains(error),
            reason: error.hasPrefix("rate") ? .rateLimited : .clientError)
    }

    private static func unreadable(_ body: String, _ why: String) -> DeliveryFailure {
        let text = "could not unmarshal JSON response \(Quote.quote(body)): \(why)"
        return DeliveryFailure(text, mayRetry: true, reason: .clientError)
    }
}
