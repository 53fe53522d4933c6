internal import AMBytes
internal import AMConfig
package import AMCore
internal import AMText

/// Posts each notification as an attachment to a Slack channel, or updates the message that it posted before.
/// If that message can no longer be updated, it posts a new one.
///
/// If the status is 2xx, the body says whether the message was accepted. The URL of an incoming webhook is a
/// secret.
/// Source: notify/slack/slack.go.
package struct Slack: ButtonIntegration {
    let address: SecretAddress
    let client: HTTPClientOptions
    let updatesMessage: Bool
    let timeout: GoDuration
    let layout: SlackLayout
    let ackSource: AckSource?

    /// The keys under which the notification log identifies a message.
    private static let timestampKey = "threadTs"
    private static let channelKey = "channelId"
    /// The URL for updates, which cannot be configured.
    private static let updateURL = "https://slack.com/api/chat.update"

    init(_ section: SlackSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.apiURL, file: section.apiURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        updatesMessage = section.updatesMessage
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
        guard let posted = updatesMessage ? Self.posted(notification) : nil else {
            return try await send(notification, over: context)
        }
        do throws(DeliveryFailure) {
            return try await send(notification, over: context, replacing: posted)
        } catch {
            // The message may be deleted or too old, or the channel gone: the notification must arrive
            // anyway.
            guard !error.mayRetry, error.reason == .clientError else { throw error }
            context.log(
                .warn, "The message in Slack cannot be changed, a new one is posted", notification,
                [LogField("err", error.text)])
            var context = context
            // Template failures were reported for the update.
            context.noteTemplateFailure = { _, _ in }
            return try await send(notification, over: context)
        }
    }

    private func send(
        _ notification: Notification, over context: IntegrationContext,
        replacing posted: SlackResponse.Message? = nil
    ) async throws(DeliveryFailure) -> Receipt {
        let (channel, body) = layout.message(
            Rendering(notification, over: context, markup: .slack), replacing: posted)
        let url = posted == nil ? try await self.url(context) : Self.updateURL
        let sender = AttemptHTTPClient(notification, over: context, by: client).limited(
            to: timeout, of: "slack")
        let answer = try await sender.post(body, to: url)
        do throws(DeliveryFailure) {
            try StatusRule.check(answer)
            let message = try SlackResponse.message(answer)
            return Receipt(keep: updatesMessage ? message.map(Self.kept) : nil)
        } catch {
            var failure = error
            failure.text = "channel \(Quote.quote(channel)): \(failure.text)"
            throw failure
        }
    }

    private func url(_ context: IntegrationContext) async throws(DeliveryFailure) -> String {
        switch address {
        case .url(let url): return url
        case .file(let path): return try await context.secret(of: path, refusal: "")
        }
    }

    /// The message about this group that was posted before.
    private static func posted(_ notification: Notification) -> SlackResponse.Message? {
        func text(_ key: String) -> String? {
            guard case .text(let text)? = notification.receiverValues.first(where: { $0.key == key })?.value
            else {
                return nil
            }
            return text
        }
        guard let timestamp = text(timestampKey), !timestamp.isEmpty else { return nil }
        return SlackResponse.Message(timestamp: timestamp, channel: text(channelKey) ?? "")
    }

    private static func kept(_ message: SlackResponse.Message) -> [LogEntry.ReceiverPair] {
        [
            LogEntry.ReceiverPair(key: channelKey, value: .text(message.channel)),
            LogEntry.ReceiverPair(key: timestampKey, value: .text(message.timestamp)),
        ]
    }
}
