internal import AMText

/// Sends the messages of one attempt to Slack.
struct SlackSender {
    /// The URL of an incoming webhook or of `chat.postMessage`.
    let url: String
    let client: AttemptHTTPClient

    /// Sends a message and returns its ID, or nil if Slack does not report one.
    func send(
        _ message: SlackMessage, _ place: SlackMessage.Place
    ) async throws(DeliveryFailure) -> SlackResponse.Message? {
        let target =
            if case .replacing = place { SlackMethod.url(of: "chat.update", beside: url) } else { url }
        let answer = try await client.post(message.body(at: place), to: target)
        do throws(DeliveryFailure) {
            try StatusRule.check(answer)
            return try SlackResponse.message(answer)
        } catch {
            var failure = error
            failure.text = "channel \(Quote.quote(message.channel(of: place))): \(failure.text)"
            throw failure
        }
    }
}

/// The URLs of the methods of Slack's Web API, which differ in the last path segment.
enum SlackMethod {
    static func isPostMessage(_ url: String) -> Bool { withoutQuery(url).hasSuffix("/chat.postMessage") }

    static func url(of method: String, beside other: String) -> String {
        let segments = withoutQuery(other).split(separator: "/", omittingEmptySubsequences: false)
        // Replace the last path segment, but keep at least the first three pieces: `https:`, the empty string
        // between the slashes, and the host.
        return (segments.prefix(max(3, segments.count - 1)) + [method[...]]).joined(separator: "/")
    }

    private static func withoutQuery(_ url: String) -> Substring { url.prefix { $0 != "?" && $0 != "#" } }
}
