import AMConfig
import AMMessages
import AMModel
import AMText

/// Posts each notification as text to a webhook of a space in Google Chat.
/// Source: Google Chat API, spaces.messages.create.
final class GoogleChat: SingleRequestIntegration {
    /// The maximum size of the request, in bytes.
    private static let maxRequestBytes = 32_000
    private static let verdict = VerdictRule(
        service: "Google Chat", keys: ("status", "message"), successMarker: .none)

    private let chat: Chat
    private let address: SecretAddress
    private let hasThreads: Bool

    init(_ section: GoogleChatSection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, mentions: section.mentions, resources)
        address = section.robot.address
        hasThreads = section.threading
    }

    var secretFiles: [String?] { [address.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        var query = [("requestId", notification.uuid)]
        var envelope = JSONObject()
        if hasThreads {
            // Google Chat ignores `threadKey` unless this option is set.
            query.append(("messageReplyOption", "REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD"))
            envelope.map("thread", [("threadKey", notification.groupHash)])
        }
        let url = try address.value(in: secrets).addingQuery(query)
        let message = ChatMessage(chat, notification, over: context, markup: .inert)
        let line = message.mentions().line { "<users/\($0.trimmingPrefix("users/"))>" }
        func body(_ text: String) -> [UInt8] {
            var body = envelope
            body.text("text", text)
            return body.body()
        }
        let text = message.text(after: message.heading(bold: "*"), before: line) {
            body($0).count <= Self.maxRequestBytes
        }
        return ServiceRequest(url: url, body: body(text), client: chat.client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try Self.verdict.receipt(for: exchange.response)
    }
}
