internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Sends each notification to a Telegram chat as a bot.
///
/// The response's body, not its status, shows whether the message was accepted, and every failure to send is
/// retried. Three errors are corrected within the attempt: a message with rejected markup is sent as plain
/// text, a message to a migrated chat is sent to the new chat, and a rejected reply starts a new thread.
package final class Telegram: ButtonIntegration {
    private let apiURL: String
    private let client: HTTPClientOptions
    private let token: SecretAddress
    private let chat: Chat
    private let threadID: Int64
    private let message: MessageTemplate
    private let isSilent: Bool
    private let parseMode: String
    private let hasThreads: Bool
    let ackSource: AckSource?

    /// The ID of the chat, or the file that contains it.
    private enum Chat: Sendable {
        case number(Int64)
        case file(String)
    }

    /// The parts of a message that a `TelegramResponse.Remedy` may change before it is sent again.
    private struct Draft {
        var text: TelegramText
        var chat: Int64
        /// The message that started the group's thread, or nil if there is none in the configured forum
        /// topic.
        var first: TelegramFirstMessage?

        /// The id of the message to which it replies.
        var repliesTo: Int64? { first?.chat == chat ? first?.id : nil }
    }

    /// - Throws: An error if the client's settings are invalid or `api_url` is missing (Alertmanager crashes
    ///   then).
    init(_ section: TelegramSection, _ resources: IntegrationResources) throws(ConfigError) {
        guard let url = section.apiURL else { throw ConfigError("telegram_configs: there is no api_url") }
        apiURL = url.text
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        token = SecretAddress(section.botToken, file: section.botTokenFile)
        chat = section.chatIDFile.isEmpty ? .number(section.chatID) : .file(section.chatIDFile)
        threadID = section.messageThreadID
        message =
            section.parseMode == "HTML" ? resources.html(section.message) : resources.text(section.message)
        isSilent = section.disableNotifications
        parseMode = section.parseMode
        hasThreads = section.threading.isEnabled
        ackSource =
            section.button.isOn
            ? AckSource(channel: .telegram, url: apiURL, client: client, token: token) : nil
    }

    /// Source: notify/telegram/telegram.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: markup)
        let whole = TelegramText(text: rendering.mainText(message, "message"), parseMode: parseMode)
        let text = fitted(whole, rendering)
        let token: String
        switch self.token {
        case .url(let inline): token = inline
        case .file(let path): token = try await Self.read(path, context)
        }
        let first = hasThreads ? TelegramFirstMessage(notification) : nil
        var message = Draft(
            text: text, chat: try await chatID(context), first: first?.topic == threadID ? first : nil)
        let url = "\(apiURL)/bot\(token)/sendMessage"
        let sender = AttemptHTTPClient(notification, over: context, by: client).withUserAgent(
            AttemptHTTPClient.libraryAgent)
        var response = try await Self.send(body(message, for: notification), to: url, sender)
        var remedies: [TelegramResponse.Remedy] = []
        while let remedy = TelegramResponse.remedy(response, isReply: message.repliesTo != nil),
            !remedies.contains(remedy), remedies.count < 3
        {
            remedies.append(remedy)
            switch remedy {
            case .plainText:
                context.log(
                    .warn, "Telegram rejected the message's markup; sending it as plain text", notification,
                    [LogField("err", TelegramResponse.description(response))])
                message.text = Self.withoutMarkup(whole, rendering)
            case .chat(let chat):
                let fields = [LogField("chat_id", .int(Int(chat)))]
                context.log(
                    .warn, "The Telegram chat has a new ID; update chat_id in the configuration",
                    notification,
                    fields)
                message.chat = chat
            case .noReply:
                context.log(
                    .warn, "Failed to reply to the Telegram message; sending a new one", notification,
                    [LogField("err", TelegramResponse.description(response))])
                message.first = nil
            }
            response = try await Self.send(body(message, for: notification), to: url, sender)
        }
        try TelegramResponse.check(response)
        guard hasThreads else { return Receipt() }
        if notification.endsThread { return Receipt(keep: []) }
        guard message.repliesTo == nil, let id = TelegramResponse.messageID(response) else {
            return Receipt()
        }
        return Receipt(keep: TelegramFirstMessage(id: id, chat: message.chat, topic: threadID).values)
    }

    private static func send(
        _ body: [UInt8], to url: String, _ sender: AttemptHTTPClient
    ) async throws(DeliveryFailure) -> [UInt8] {
        switch await sender.send("POST", url, body) {
        case .success(let response): return response.body
        case .failure(let failure):
            // Omit the URL, because it contains the token. Alertmanager writes it to its log.
            var shown = failure.delivery(ownLimit: nil)
            shown.text = "telebot: " + shown.text
            throw shown
        }
    }

    /// How values are escaped for `parse_mode`. HTML needs nothing here, because HTML templates escape their
    /// values.
    private var markup: TextMarkup {
        switch parseMode {
        case "Markdown": .telegramMarkdown
        case "MarkdownV2": .telegramMarkdownV2
        default: .none
        }
    }

    /// Shortens a message that is too long. Telegram judges the markup, because it accepts more than we could check.
    @inline(never)
    private func fitted(_ whole: TelegramText, _ rendering: Rendering) -> TelegramText {
        func marked(_ text: String) -> TelegramText { TelegramText(text: text, parseMode: parseMode) }
        if whole.fits { return whole }
        rendering.warn("Truncated message", [LogField("group_key", rendering.notification.groupKey)])
        // The text would end before that link, however short the rest is.
        if whole.hasOversizedLink { return Self.withoutMarkup(whole, rendering) }
        return marked(rendering.shortened(whole.text, of: message) { marked($0).fits })
    }

    /// The message as plain text, shortened if necessary. The links of HTML are lost with their tags, so the
    /// one that acknowledges is written out.
    private static func withoutMarkup(_ whole: TelegramText, _ rendering: Rendering) -> TelegramText {
        var plain: TelegramText = whole.plain
        if rendering.notification.isAckLinkLost(from: whole.text, in: plain.text) {
            plain.text += "\n\n" + rendering.notification.ackLine
        }
        if !plain.fits {
            plain.text = rendering.plain.shortened(plain.text, isHTML: false) {
                TelegramText(text: $0, parseMode: "").fits
            }
        }
        return plain
    }

    private func body(_ message: Draft, for notification: Notification) -> [UInt8] {
        var body = JSONObject()
        body.text("chat_id", String(message.chat))
        if isSilent || [.acknowledged, .silenced].contains(notification.reason) {
            body.text("disable_notification", "true")
        }
        body.text("disable_web_page_preview", "true")
        if threadID != 0 { body.text("message_thread_id", String(threadID)) }
        body.textIfAny("parse_mode", message.text.parseMode)
        if let token = notification.buttonToken {
            body.value("reply_markup", TelegramPoll.keyboard(token: token, label: notification.buttonLabel))
        }
        if let id = message.repliesTo {
            var reply = JSONObject()
            reply.integer("message_id", id)
            body.object("reply_parameters", reply)
        }
        body.text("text", message.text.text)
        return body.body()
    }

    private func chatID(_ context: IntegrationContext) async throws(DeliveryFailure) -> Int64 {
        switch chat {
        case .number(let number): return number
        case .file(let path):
            let text = try await Self.read(path, context)
            if let number = Int64(text) { return number }
            let digits = text.utf8.drop { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "+") }
            let isNumber = !digits.isEmpty && digits.allSatisfy { $0 &- UInt8(ascii: "0") < 10 }
            let reason = isNumber ? "value out of range" : "invalid syntax"
            throw DeliveryFailure(
                "could not parse chat_id from \(path): "
                    + "strconv.ParseInt: parsing \(Quote.quote(text)): \(reason)",
                mayRetry: true)
        }
    }

    private static func read(_ path: String, _ context: IntegrationContext) async throws(DeliveryFailure)
        -> String
    {
        switch await context.readFile(path).secret(of: path) {
        case .success(let secret): return secret
        case .failure(let failure):
            throw DeliveryFailure("could not read \(path): \(failure.text)", mayRetry: true)
        }
    }
}
