import AMConfig
import AMMessages
import AMModel
import AMText

/// The compiled templates and HTTP client options that every `ChatSection` has.
struct Chat: Sendable {
    let title: MessageTemplate
    let message: MessageTemplate
    let mentions: MessageTemplate
    let client: HTTPClientOptions

    /// - Throws: An error if the client's settings are invalid.
    init(_ keys: ChatKeys, mentions: String = "", _ resources: IntegrationResources) throws(ConfigError) {
        title = resources.text(keys.title)
        message = resources.text(keys.message)
        self.mentions = resources.text(mentions)
        client = try HTTPClientOptions(keys.http ?? .standard, resources.files)
    }
}

/// Renders the message of one attempt to a chat service.
struct ChatMessage {
    /// The maximum length of the title, in Unicode scalars.
    private static let maxTitleLength = 200

    let rendering: Rendering
    /// Plain text of one line, never blank.
    let title: String
    private let chat: Chat

    init(_ chat: Chat, _ notification: Notification, over context: IntegrationContext, markup: TextMarkup) {
        self.chat = chat
        rendering = Rendering(notification, over: context, markup: markup)
        let line = rendering.plain.mainTitle(chat.title, "title").onOneLine.trimmingWhiteSpace()
        title = rendering.cut(line, toRunes: Self.maxTitleLength, warning: "Truncated title")
    }

    /// Renders the `mentions` setting. Nobody is mentioned unless the notification `asksForAttention`.
    /// - Parameter isUsable: Whether the service can mention this ID, which may be `all`.
    func mentions(where isUsable: (String) -> Bool = { _ in true }) -> Mentions {
        guard rendering.notification.asksForAttention else { return Mentions() }
        let mentions = Mentions(rendering.plain.optional(chat.mentions, "mentions"), where: isUsable)
        if mentions.leftOut > 0 {
            rendering.warn(
                "Omitted mentions that are invalid or exceed the service's limit",
                [
                    LogField("receiver", rendering.notification.receiver),
                    LogField("count", .int(mentions.leftOut)),
                ])
        }
        return mentions
    }

    /// Returns the title as the first line of the message, or an empty string if the `title` setting is
    /// empty.
    /// - Parameter bold: The delimiter of bold text, such as `**`.
    func heading(bold: String) -> String {
        chat.title.isEmpty ? "" : bold + rendering.markup.escape(title) + bold
    }

    /// Returns `heading`, the rendered message and `mentions` as paragraphs. If the result is too long, the
    /// message is shortened. The heading and the mentions are always kept.
    /// - Parameter fits: Whether the service accepts a message with this text.
    @inline(never)
    func text(after heading: String = "", before mentions: String = "", fits: (String) -> Bool) -> String {
        func framed(_ text: String) -> String {
            [heading, text.trimmingWhiteSpace(), mentions].filter { !$0.isEmpty }.joined(separator: "\n\n")
        }
        let whole = rendering.mainText(chat.message, "message")
        if fits(framed(whole)) { return framed(whole) }
        rendering.warn("Truncated message", [LogField("group_key", rendering.notification.groupKey)])
        return framed(rendering.shortened(whole, of: chat.message) { fits(framed($0)) })
    }
}

extension String {
    /// Returns the URL with `parameters` appended. Existing parameters are unchanged and take precedence.
    func addingQuery(_ parameters: [(String, String)]) -> String {
        let url = String(prefix { $0 != "#" })
        let own = URLQuery.parse(String(url.drop { $0 != "?" }.dropFirst())).parameters.map(\.0)
        return parameters.filter { !own.contains($0.0) }.reduce(url) { url, parameter in
            "\(url)\(url.contains("?") ? "&" : "?")\(parameter.0)=\(URLEscape.queryComponent(parameter.1))"
        }
    }
}
