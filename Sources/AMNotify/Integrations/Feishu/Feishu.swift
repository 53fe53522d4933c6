import AMBytes
import AMConfig
import AMMessages
import AMModel
import AMText

/// Posts each notification as a card to a custom bot of Feishu or Lark.
/// Source: Feishu, "Custom bot usage guide".
final class Feishu: Integration {
    /// The maximum size of the request, in bytes.
    private static let maxRequestBytes = 20_000
    private static let verdict = VerdictRule(
        service: "Feishu", keys: ("code", "msg"), successMarker: .codeZero, rateLimitCodes: ["11232"],
        rateLimitMessages: ["9499": "too many request"],
        denied: ["19001", "19021", "19022", "19024"])
    /// A substring of the error message for a card that mentions an unknown ID.
    private static let unknownUser = "ErrCode: 100290"

    private let chat: Chat
    private let address: SecretAddress
    private let secret: SecretKey

    init(_ section: FeishuSection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, mentions: section.mentions, resources)
        address = section.robot.address
        secret = section.signingKey
    }

    func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let secrets = await SecretValues(reading: [address.path, secret.path], over: context)
        let url = try address.value(in: secrets)
        let envelope = try envelope(secrets, context)
        let message = ChatMessage(chat, notification, over: context, markup: .entities)
        let line = message.mentions { !$0.contains("@") && !Mentions.isPhoneNumber($0) }
            .line { "<at id=\($0)></at>" }
        let body = { Self.body(envelope, message, text: $0) }
        let text = message.text(before: line) { body($0).count <= Self.maxRequestBytes }
        let sender = AttemptHTTPClient(notification, over: context, by: chat.client)
        let response = try await sender.post(body(text), to: url)
        guard !line.isEmpty, response.boundedJSON["msg"]?.string?.contains(Self.unknownUser) == true else {
            return try Self.verdict.receipt(for: response)
        }
        // Resend without mentions, so that the ID of a former user does not block the alerts for everyone
        // else.
        let unmentioned = String(text.dropLast(line.count)).trimmingWhiteSpace()
        var receipt = try Self.verdict.receipt(for: try await sender.post(body(unmentioned), to: url))
        let warning = "Feishu rejected an ID in mentions; sending the message without mentions"
        message.rendering.warn(warning, [LogField("receiver", notification.receiver)])
        receipt.unreached = warning
        return receipt
    }

    /// Returns the request's JSON without the card: the message type and, if a secret is set, the signature.
    private func envelope(_ secrets: SecretValues, _ context: IntegrationContext) throws(DeliveryFailure)
        -> JSONObject
    {
        var envelope = JSONObject()
        envelope.text("msg_type", "interactive")
        guard secret.isSet else { return envelope }
        let key = try secret.value(in: secrets)
        let time = String(context.machine.now().seconds)
        // Feishu's scheme uses the time and the secret as the HMAC key, and signs an empty message.
        let signature = Base64.standard.encode(
            Digest.hmacSHA256(key: Array("\(time)\n\(key)".utf8), message: []))
        context.recordSecret(signature)
        envelope.text("timestamp", time)
        envelope.text("sign", signature)
        return envelope
    }

    private static func body(_ envelope: JSONObject, _ message: ChatMessage, text: String) -> [UInt8] {
        var header = JSONObject()
        header.map("title", [("content", message.title), ("tag", "plain_text")])
        header.text(
            "template",
            message.rendering.notification.color(
                firing: "red", acknowledged: "orange", handover: "blue", resolved: "green"))
        var content = JSONObject()
        content.objects("elements", [JSONObject(sorting: [("content", text), ("tag", "markdown")])])
        var card = JSONObject()
        card.text("schema", "2.0")
        card.object("header", header)
        card.object("body", content)
        var body = envelope
        body.object("card", card)
        return body.body()
    }
}
