internal import AMMessages
internal import AMModel
internal import AMText

/// Sends the messages of one attempt to Slack.
struct SlackSender {
    /// The URL of an incoming webhook or of `chat.postMessage`.
    let url: String
    var client: AttemptHTTPClient
    let rendering: Rendering
    let rejectedBlocks: RejectedBlocks

    /// Sends a message and returns its ID, or nil if Slack does not report one. If Slack permanently rejects
    /// a message with blocks, the ordinary message is sent instead.
    func send(
        _ message: SlackMessage, _ placement: SlackMessage.Placement
    ) async throws(DeliveryFailure) -> SlackResponse.Message? {
        guard message.hasBlocks, !rejectedBlocks.contains(rendering.notification) else {
            return try await sendWithoutBlocks(message, placement)
        }
        let response = try await post(message, placement)
        do throws(DeliveryFailure) {
            return try read(response, to: message, placement)
        } catch {
            // 408 is a timeout, which says nothing about the blocks.
            guard SlackResponse.isFinal(error), response.status != 408 else { throw error }
            return try await fallBack(from: message, placement, after: error)
        }
    }

    /// Slack has many errors for bad blocks, so any rejection leads here. If the ordinary message gets the
    /// same one, such as `message_not_found`, the blocks are not to blame.
    private func fallBack(
        from message: SlackMessage, _ placement: SlackMessage.Placement, after rejection: DeliveryFailure
    ) async throws(DeliveryFailure) -> SlackResponse.Message? {
        do throws(DeliveryFailure) {
            let posted = try await sendWithoutBlocks(message, placement)
            blameBlocks(for: rejection)
            return posted
        } catch {
            if error != rejection { blameBlocks(for: rejection) }
            throw error
        }
    }

    private func blameBlocks(for rejection: DeliveryFailure) {
        rejectedBlocks.insert(rendering.notification)
        rendering.note(rejection, in: SlackBlocks.key)
    }

    private func sendWithoutBlocks(
        _ message: SlackMessage, _ placement: SlackMessage.Placement
    ) async throws(DeliveryFailure) -> SlackResponse.Message? {
        try read(await post(message.withoutBlocks, placement), to: message, placement)
    }

    private func post(
        _ message: SlackMessage, _ placement: SlackMessage.Placement
    ) async throws(DeliveryFailure) -> IncomingResponse {
        let target =
            if case .replacing = placement { SlackMethod.url(of: "chat.update", beside: url) } else { url }
        return try await client.post(message.body(at: placement), to: target)
    }

    private func read(
        _ response: IncomingResponse, to message: SlackMessage, _ placement: SlackMessage.Placement
    ) throws(DeliveryFailure) -> SlackResponse.Message? {
        do throws(DeliveryFailure) {
            try StatusRule.check(response)
            return try SlackResponse.message(response)
        } catch {
            throw error.prefixed("channel \(Quote.quote(message.channel(of: placement))): ")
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
