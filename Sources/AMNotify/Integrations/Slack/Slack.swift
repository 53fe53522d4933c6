internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Posts each notification to a Slack channel, as an attachment or as blocks. A group's later notifications
/// may update its first message, reply to it, or both. If Slack rejects the update or reply, a new first
/// message is posted.
///
/// If the status is 2xx, the body says whether the message was accepted. The URL of an incoming webhook is a
/// secret.
/// Source: notify/slack/slack.go.
package final class Slack: ButtonIntegration {
    let address: SecretAddress
    let client: HTTPClientOptions
    let updatesMessage: Bool
    let postsToThread: Bool
    let timeout: GoDuration
    let layout: SlackLayout
    let ackSource: AckSource?
    private let rejectedBlocks = RejectedBlocks()

    init(_ section: SlackSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.apiURL, file: section.apiURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        updatesMessage = section.updatesMessage
        postsToThread = section.postsToThread
        timeout = section.timeout
        layout = SlackLayout(section, resources)
        if section.button.isOn, let url = section.appURL {
            let token = SecretAddress(section.socketToken, file: section.socketTokenFile)
            ackSource = AckSource(channel: .slack, url: url.text, client: client, token: token)
        } else {
            ackSource = nil
        }
    }

    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: .slack)
        let message = layout.message(rendering)
        let secrets = await SecretValues(reading: [address.path], over: context)
        let sender = SlackSender(
            url: try address.value(in: secrets, errorPrefix: ""),
            client: AttemptHTTPClient(notification, over: context, by: client).limited(
                to: timeout, of: "slack"),
            rendering: rendering, rejectedBlocks: rejectedBlocks)
        var receipt = Receipt()
        if postsToThread || updatesMessage {
            receipt = try await replyOrUpdate(with: message, of: notification, by: sender, over: context)
        } else {
            _ = try await sender.send(message, .inChannel)
        }
        if message.blocks != nil {
            receipt.keep = SlackFirstMessage.markingBlocks(in: receipt.keep ?? notification.receiverValues)
        }
        return receipt
    }

    @inline(never)
    private func replyOrUpdate(
        with message: SlackMessage, of notification: Notification, by sender: SlackSender,
        over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        if postsToThread {
            return try await SlackThread(
                notification: notification, message: message, updatesMessage: updatesMessage,
                hasButton: ackSource != nil, sender: sender,
                context: context
            ).deliver()
        }
        if updatesMessage, let first = SlackFirstMessage(notification) {
            do throws(DeliveryFailure) {
                return keeping(try await sender.send(message, .replacing(first.id)))
            } catch {
                guard SlackResponse.isFinal(error) else { throw error }
                context.log(
                    .warn, "Failed to update the Slack message; posting a new one", notification,
                    [LogField("err", error.text)])
            }
        }
        return keeping(try await sender.send(message, .inChannel))
    }

    /// Returns a `Receipt` that stores the message's ID in the notification log if `update_message` is set,
    /// so that later notifications can update the message.
    private func keeping(_ posted: SlackResponse.Message?) -> Receipt {
        guard updatesMessage, let posted else { return Receipt() }
        return Receipt(keep: SlackFirstMessage(posted, meantFor: nil).values)
    }
}
