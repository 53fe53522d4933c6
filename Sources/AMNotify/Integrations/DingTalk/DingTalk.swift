import AMBytes
import AMConfig
import AMMessages
import AMModel
import AMText

/// Posts each notification as Markdown to a DingTalk group, through the webhook of a custom bot.
/// Source: DingTalk, "Custom bot sends group messages" and "Custom bot security settings".
final class DingTalk: SingleRequestIntegration {
    /// The maximum size of the request, in bytes.
    private static let maxRequestBytes = 20_000
    /// DingTalk does not document 130101, 300001, 300005 and 660026; its users report them.
    private static let verdict = VerdictRule(
        service: "DingTalk", keys: ("errcode", "errmsg"), successMarker: .codeZero,
        rateLimitCodes: ["130101", "410100", "660026"], denied: ["300001", "300005", "310000", "400101"],
        busy: ["-1"])

    private let chat: Chat
    private let address: SecretAddress
    private let secret: SecretKey

    init(_ section: DingTalkSection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, mentions: section.mentions, resources)
        address = section.robot.address
        secret = section.signingKey
    }

    var secretFiles: [String?] { [address.path, secret.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let message = ChatMessage(chat, notification, over: context, markup: .inert)
        let mentions = message.mentions()
        // A mentioned user must be both in the text and in `at`. DingTalk itself adds the text for `isAtAll`.
        let line = mentions.people.map { "@" + $0 }.joined(separator: " ")
        let body = { Self.body(title: message.title, text: $0, mentions) }
        let text = message.text(after: message.heading(bold: "**"), before: line) {
            body($0).count <= Self.maxRequestBytes
        }
        return ServiceRequest(url: try signedURL(secrets, context), body: body(text), client: chat.client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try Self.verdict.receipt(for: exchange.response)
    }

    private static func body(title: String, text: String, _ mentions: Mentions) -> [UInt8] {
        var at = JSONObject()
        at.texts("atMobiles", mentions.people.filter(Mentions.isPhoneNumber))
        at.texts("atUserIds", mentions.people.filter { !Mentions.isPhoneNumber($0) })
        at.bool("isAtAll", mentions.hasEverybody)
        var body = JSONObject()
        body.text("msgtype", "markdown")
        body.map("markdown", [("text", text), ("title", title)])
        body.object("at", at)
        return body.body()
    }

    private func signedURL(_ secrets: SecretValues, _ context: IntegrationContext) throws(DeliveryFailure)
        -> String
    {
        let url = try address.value(in: secrets)
        guard secret.isSet else { return url }
        let key = try secret.value(in: secrets)
        let now = context.machine.now()
        let time = String(now.seconds * 1_000 + Int64(now.nanoseconds / 1_000_000))
        let signature = Base64.standard.encode(
            Digest.hmacSHA256(key: Array(key.utf8), message: Array("\(time)\n\(key)".utf8)))
        // The signature is a secret, because it is valid for any message for an hour.
        context.recordSecret(signature)
        return Self.unsigned(url).addingQuery([("timestamp", time), ("sign", signature)])
    }

    /// A URL that was copied from a test may have a signature, which expires after an hour.
    private static func unsigned(_ url: String) -> String {
        let parts: [Substring] = url.prefix { $0 != "#" }.split(separator: "?", maxSplits: 1)
        guard parts.count == 2 else { return url }
        let kept: [Substring] = parts[1].split(separator: "&").filter { parameter in
            !["timestamp", "sign"].contains(parameter.prefix { $0 != "=" })
        }
        return String(parts[0]) + (kept.isEmpty ? "" : "?" + kept.joined(separator: "&"))
    }
}
