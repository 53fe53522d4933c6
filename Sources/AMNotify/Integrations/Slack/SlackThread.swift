internal import AMModel
internal import AMText

/// Makes one attempt to deliver a notification with `post_updates_to_thread`. The group's first message
/// starts a thread in the channel, and later notifications reply in it. With `update_message`, they also
/// overwrite the first message.
///
/// A notification that needs attention is posted as a reply that is also shown in the channel. With
/// `ack_button` it begins a new thread instead, because the channel's copy of a reply has no buttons.
///
/// Updates are sent before the reply, so that a failed update can be retried without posting a duplicate.
/// Once a message is posted, the attempt succeeds even if a later request fails.
struct SlackThread {
    let notification: Notification
    let message: SlackMessage
    let updatesMessage: Bool
    let hasButton: Bool
    let sender: SlackSender
    let context: IntegrationContext

    /// The timeout of the extra requests that follow a new first message (see `adopt`). It is short, because
    /// the other nodes learn of the message only when the attempt ends. After 15 seconds without that news,
    /// the next node would send a duplicate.
    private static let followUpTimeout = GoDuration.seconds(3)
    /// How many earlier first messages are remembered, so that they can be updated when the group is
    /// resolved.
    private static let maxOutdated = 10
    /// The maximum size, in bytes, of a first message's text that is stored so that the next reply can quote
    /// it.
    private static let maxUnsavedBytes = 2_000

    func deliver() async throws(DeliveryFailure) -> Receipt {
        guard let first = SlackFirstMessage(notification) else { return try await begin(after: nil) }
        if notification.endsThread { return try await end(first) }
        guard notification.reason.staysInThread || !hasButton, first.isMeant(for: message.channel),
            try await update(first.id)
        else { return try await begin(after: first) }
        return try await reply(to: first)
    }

    /// Sends the resolved notification. With `update_message`, it first updates all messages that still show
    /// the group as firing. If an update is rejected or the channel has changed, it posts a new message
    /// instead of a reply.
    private func end(_ first: SlackFirstMessage) async throws(DeliveryFailure) -> Receipt {
        var isShown = try await update(first.id) && first.isMeant(for: message.channel)
        do throws(DeliveryFailure) {
            for id in first.outdated { isShown = try await update(id) && isShown }
            _ = isShown ? try await reply(to: first) : try await begin(after: first)
            return Receipt(keep: [])
        } catch {
            // The attempt failed, but an update may already show the group as resolved. Report a partial
            // delivery. If the group fires again before the retry, the channel is then notified again instead
            // of still showing "resolved".
            var failure = error
            failure.hasReachedSome = updatesMessage
            throw failure
        }
    }

    /// Updates a message if `update_message` is set. Returns false if Slack rejects the update permanently.
    private func update(_ id: SlackResponse.Message) async throws(DeliveryFailure) -> Bool {
        guard updatesMessage else { return true }
        do throws(DeliveryFailure) {
            _ = try await sender.send(message, .replacing(id))
            return true
        } catch {
            guard SlackResponse.isFinal(error) else { throw error }
            warn("Failed to update the Slack message; posting a new one", error)
            return false
        }
    }

    private func reply(to first: SlackFirstMessage) async throws(DeliveryFailure) -> Receipt {
        do throws(DeliveryFailure) {
            let placement = SlackMessage.Placement.replying(
                first.id, showsInChannel: !notification.reason.staysInThread)
            let posted = try await sender.send(message.quoting(first.uncopiedText), placement)
            // If the first message is gone, Slack posts the reply in the channel.
            if let posted, !posted.isReply { return await adopt(posted, after: first) }
        } catch {
            guard SlackResponse.isFinal(error) else { throw error }
            warn("Failed to reply to the Slack message; posting a new one", error)
            return try await begin(after: first)
        }
        var saved = first
        return Receipt(keep: saved.uncopiedText.take() == nil ? nil : saved.values)
    }

    private func begin(after previous: SlackFirstMessage?) async throws(DeliveryFailure) -> Receipt {
        let quotation = notification.endsThread ? previous?.uncopiedText : nil
        guard let posted = try await sender.send(message.quoting(quotation), .inChannel) else {
            return Receipt()
        }
        return await adopt(posted, after: previous)
    }

    /// Makes `posted` the group's first message. With `update_message`, later notifications will overwrite
    /// it, so a copy is posted in its thread. The previous first message is then replaced by a note that
    /// refers to the new one.
    private func adopt(_ posted: SlackResponse.Message, after previous: SlackFirstMessage?) async -> Receipt {
        if notification.endsThread { return Receipt(keep: []) }
        var first = SlackFirstMessage(posted, meantFor: message.channel)
        guard updatesMessage, notification.reason != .handover else { return Receipt(keep: first.values) }
        var copy = message
        copy.attachments = Array(message.attachments.prefix(1))
        if let failure = await followUp(copy.quoting(previous?.uncopiedText), .replying(posted)) {
            warn(
                "Failed to copy the first Slack message to its thread; the next reply will quote it", failure)
            let combined = [previous?.uncopiedText, message.plainText].compactMap(\.self).joined(
                separator: "\n\n")
            first.uncopiedText = Truncate.bytes(combined, Self.maxUnsavedBytes).text
        }
        first.outdated = previous?.outdated ?? []
        if let previous, let failure = await followUp(pointer, .replacing(previous.id)) {
            warn("Failed to update the group's previous Slack message", failure)
            if !SlackResponse.isFinal(failure) {
                first.outdated = Array((first.outdated + [previous.id]).suffix(Self.maxOutdated))
            }
        }
        return Receipt(keep: first.values)
    }

    /// The note that replaces a first message when there is a newer one.
    private var pointer: SlackMessage {
        let labels = notification.groupLabels.withoutBorrowed.labels.filter { $0.name != ManualPage.idLabel }
        let group = Truncate.runes(labels.map(\.value).joined(separator: " "), 200)
            .text
        var pointer = message.withoutBlocks
        pointer.text =
            "\(group.isEmpty ? "This group" : TextMarkup.slack.escape(group)) continues in a newer message."
        pointer.attachments = []
        return pointer
    }

    /// Sends a message whose failure must not fail the attempt. Its timeout is at most a quarter of the
    /// remaining time, because the whole attempt would fail at the deadline.
    /// - Returns: The error, or nil if Slack accepted the message.
    private func followUp(_ message: SlackMessage, _ placement: SlackMessage.Placement) async
        -> DeliveryFailure?
    {
        let share = GoDuration.milliseconds(Int64(max(1, context.millisecondsLeft(notification) / 4)))
        var hurried = sender
        hurried.client = sender.client.limited(to: min(share, Self.followUpTimeout), of: "slack")
        do throws(DeliveryFailure) {
            _ = try await hurried.send(message, placement)
            return nil
        } catch {
            return error
        }
    }

    private func warn(_ message: String, _ failure: DeliveryFailure) {
        context.log(.warn, message, notification, [LogField("err", failure.text)])
    }
}
