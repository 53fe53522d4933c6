internal import AMBytes
internal import AMConfig
package import AMModel
internal import AMText

/// Posts each notification as an attachment to a Slack channel. Later ones of a group may update its first
/// message, reply to it, or both. If Slack refuses that, a new first message is posted.
///
/// If the status is 2xx, the body says whether the message was accepted. The URL of an incoming webhook is a
/// secret.
/// Source: notify/slack/slack.go.
package struct Slack: ButtonIntegration {
    let address: SecretAddress
    let client: HTTPClientOptions
    let updatesMessage: Bool
    let postsToThread: Bool
    let timeout: GoDuration
    @Indirect private(set) var layout: SlackLayout
    let ackSource: AckSource?

    /// Limit: the time of an update that follows a reply, and the wait before its second attempt. The other
    /// nodes hear of the reply only afterwards, and the next one would send it again after 15 seconds.
    private static let updateTimeout = GoDuration.seconds(4)
    private static let updatePause = GoDuration.seconds(1)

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
        let message = layout.message(Rendering(notification, over: context, markup: .slack))
        let sender = SlackSender(
            url: try await url(context),
            client: AttemptHTTPClient(notification, over: context, by: client).limited(
                to: timeout, of: "slack"))
        var receipt = try await send(message, notification, sender, context)
        if postsToThread, notification.endsThread { receipt.keep = [] }
        return receipt
    }

    private func send(
        _ message: SlackMessage, _ notification: Notification, _ sender: SlackSender,
        _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        if let first = SlackFirstMessage(notification) {
            do throws(DeliveryFailure) {
                if postsToThread, first.isMeant(for: message.channel) {
                    return try await reply(message, to: first.id, notification, sender, context)
                }
                if updatesMessage, !postsToThread {
                    return keeping(try await sender.send(message, .replacing(first.id)), as: message)
                }
            } catch {
                // The message may be deleted or too old, its thread locked, or the channel gone: the
                // notification must arrive anyway.
                guard !error.mayRetry, error.reason == .clientError else { throw error }
                let refused = postsToThread ? "replied to" : "changed"
                context.log(
                    .warn, "The message in Slack cannot be \(refused), a new one is posted", notification,
                    [LogField("err", error.text)])
            }
        }
        return keeping(try await sender.send(message, .inChannel), as: message)
    }

    /// The reply is the notification. So it goes first, and a failed update does not have it sent again.
    private func reply(
        _ message: SlackMessage, to first: SlackResponse.Message, _ notification: Notification,
        _ sender: SlackSender, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let place = SlackMessage.Place.replying(first, showsInChannel: !notification.reason.staysInThread)
        // If the first message is gone, Slack posts the reply in the channel.
        if let posted = try await sender.send(message, place), !posted.isReply {
            return keeping(posted, as: message)
        }
        guard updatesMessage, let failure = await update(first, to: message, notification, sender, context)
        else { return Receipt() }
        context.log(
            .warn, "The first message of the thread in Slack was not updated", notification,
            [LogField("err", failure.text)])
        return Receipt(
            keep: SlackResponse.isAboutDeletedMessage(failure) ? [] : nil,
            unreached: "the first message of the thread: \(failure.text)")
    }

    /// Returns: why the message was not updated; nil: it was.
    private func update(
        _ first: SlackResponse.Message, to message: SlackMessage, _ notification: Notification,
        _ sender: SlackSender, _ context: IntegrationContext
    ) async -> DeliveryFailure? {
        // Both attempts and the wait must end before the deadline, at which the reply would count as failed.
        let share = GoDuration.milliseconds(Int64(max(1, context.millisecondsLeft(notification) / 4)))
        let limit = min(share, Self.updateTimeout, timeout > .zero ? timeout : share)
        let brief = SlackSender(url: sender.url, client: sender.client.limited(to: limit, of: "slack"))
        func attempt() async -> DeliveryFailure? {
            do throws(DeliveryFailure) {
                _ = try await brief.send(message, .replacing(first))
                return nil
            } catch {
                return error
            }
        }
        guard let failure = await attempt() else { return nil }
        guard failure.mayRetry || failure.reason == .rateLimited else { return failure }
        await context.machine.pause(Int(min(share, Self.updatePause).nanoseconds / 1_000_000))
        return await attempt()
    }

    /// Makes a message the first one of its group, if later notifications need it.
    private func keeping(_ posted: SlackResponse.Message?, as message: SlackMessage) -> Receipt {
        guard updatesMessage || postsToThread, let posted else { return Receipt() }
        return Receipt(
            keep: SlackFirstMessage(posted, meantFor: postsToThread ? message.channel : nil).values)
    }

    private func url(_ context: IntegrationContext) async throws(DeliveryFailure) -> String {
        switch address {
        case .url(let url): return url
        case .file(let path): return try await context.secret(of: path, refusal: "")
        }
    }
}
