import AMConfig
import AMMessages
import AMModel
import AMText

/// Posts each notification to a room of Matrix, without encryption.
/// Source: Matrix client-server API, "Sending events to a room" and "User and room mentions".
final class Matrix: SingleRequestIntegration {
    /// The maximum request size, in bytes. An event is limited to 65,536 bytes, including what the server
    /// adds.
    private static let maxRequestBytes = 60_000
    private static let verdict = VerdictRule(
        service: "Matrix", keys: ("errcode", "error"), successMarker: .member("event_id"),
        rateLimitCodes: ["M_LIMIT_EXCEEDED"])

    private let chat: Chat
    /// The two parts of the request's URL, between which the transaction ID is inserted: everything up to the
    /// ID, and the query of `homeserver_url`.
    private let url: (start: String, query: String)
    private let token: SecretKey
    private let html: MessageTemplate

    init(_ section: MatrixSection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, mentions: section.mentions, resources)
        let server = section.homeserverURL?.withTrailingSlash.text.prefix { $0 != "#" } ?? ""
        let (base, room) = (server.prefix { $0 != "?" }, URLEscape.queryComponent(section.roomID))
        url = (
            "\(base)_matrix/client/v3/rooms/\(room)/send/m.room.message/",
            String(server.dropFirst(base.count))
        )
        token = section.token
        html = resources.html(section.html)
    }

    var secretFiles: [String?] { [token.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        var client: HTTPClientOptions = chat.client
        client.authorization = .credentials(type: "Bearer", .inline(try token.value(in: secrets)))
        let message = ChatMessage(chat, notification, over: context, markup: .none)
        let mentions = message.mentions(where: Self.canMention)
        let line = mentions.line { $0 == Mentions.everybody ? "@room" : $0 }
        let text = message.text(after: message.heading(bold: ""), before: line) {
            Self.body($0, mentions).count <= Self.maxRequestBytes
        }
        var body = Self.body(text, html: message.rendering.optional(html, "html"), mentions)
        if body.count > Self.maxRequestBytes {
            message.rendering.warn("Left out html", [LogField("group_key", notification.groupKey)])
            body = Self.body(text, mentions)
        }
        let address = url.start + notification.uuid + url.query
        return ServiceRequest(method: "PUT", url: address, body: body, client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try Self.verdict.receipt(for: exchange.response)
    }

    /// Whether `id` is `all` or a user ID of the form `@user:server`.
    static func canMention(_ id: String) -> Bool {
        id == Mentions.everybody || id.hasPrefix("@") && id.contains(":")
    }

    private static func body(_ text: String, html: String = "", _ mentions: Mentions) -> [UInt8] {
        var body = JSONObject()
        // Use `m.text` and not `m.notice`, the usual type for bots, because clients do not alert the user for
        // `m.notice`.
        body.text("msgtype", "m.text")
        body.text("body", text)
        if !html.isBlank {
            body.text("format", "org.matrix.custom.html")
            body.text("formatted_body", html)
        }
        // Always send `m.mentions`, even if it is empty. Without it, `@room` or a user's name in the text of
        // an alert would count as a mention.
        var mentioned = JSONObject()
        if !mentions.people.isEmpty { mentioned.texts("user_ids", mentions.people) }
        mentioned.boolIfTrue("room", mentions.hasEverybody)
        body.object("m.mentions", mentioned)
        return body.body()
    }
}
