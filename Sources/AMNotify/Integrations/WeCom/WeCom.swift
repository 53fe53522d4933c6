import AMConfig
import AMMessages
import AMModel
import AMText

/// Posts each notification to a WeCom group chat, through the webhook of a bot. The `WeChat` integration
/// sends to the same service, but through its API for applications.
/// Source: WeCom, "Group robot configuration".
final class WeCom: SingleRequestIntegration {
    /// The maximum size of the content, in bytes.
    private static let maxBytes = (markdown: 4_096, text: 2_048)
    private static let verdict = VerdictRule(
        service: "WeCom", keys: ("errcode", "errmsg"), successMarker: .codeZero,
        rateLimitCodes: ["45009", "45033"],
        denied: ["93000"], busy: ["-1"])

    private let chat: Chat
    private let address: SecretAddress
    private let type: String

    init(_ section: WeComSection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, mentions: section.mentions, resources)
        address = section.robot.address
        type = section.messageType
    }

    var secretFiles: [String?] { [address.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let url = try address.value(in: secrets)
        // Escape in both modes, because `<@id>` is a mention in plain text too.
        let message = ChatMessage(chat, notification, over: context, markup: .inert)
        var body = JSONObject()
        body.text("msgtype", type)
        body.object(type, type == "text" ? Self.text(message) : Self.markdown(message))
        return ServiceRequest(url: url, body: body.body(), client: chat.client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try Self.verdict.receipt(for: exchange.response)
    }

    private static func markdown(_ message: ChatMessage) -> JSONObject {
        let mentions = message.mentions { $0 != Mentions.everybody && !Mentions.isPhoneNumber($0) }
        let text = message.text(after: message.heading(bold: "**"), before: mentions.line { "<@\($0)>" }) {
            $0.utf8.count <= maxBytes.markdown
        }
        return JSONObject(sorting: [("content", text)])
    }

    private static func text(_ message: ChatMessage) -> JSONObject {
        let mentions = message.mentions()
        let users = mentions.people.filter { !Mentions.isPhoneNumber($0) }
        var part = JSONObject()
        part.text(
            "content", message.text(after: message.heading(bold: "")) { $0.utf8.count <= maxBytes.text })
        part.texts("mentioned_list", users + (mentions.hasEverybody ? ["@all"] : []))
        part.texts("mentioned_mobile_list", mentions.people.filter(Mentions.isPhoneNumber))
        return part
    }
}
