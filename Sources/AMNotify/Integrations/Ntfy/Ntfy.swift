import AMConfig
import AMMessages
import AMModel
import AMText

/// Publishes each notification to a topic of ntfy.
/// Source: ntfy, "Publish as JSON".
final class Ntfy: SingleRequestIntegration {
    /// The size limits, in bytes. ntfy turns a longer message into an attachment, and rejects a larger
    /// request. Since 2.28, it also rejects tags that are longer in total.
    private static let maxBytes = (message: 4_095, request: 8_000, tags: 512)
    private static let verdict = VerdictRule(
        service: "ntfy", keys: ("code", "error"), successMarker: .member("id"))

    private let chat: Chat
    private let url: String
    private let topic: SecretKey
    private let priority: MessageTemplate
    private let tags: MessageTemplate
    private let clickURL: MessageTemplate
    private let hasButton: Bool
    /// How long an acknowledgement by the button lasts, or nil for the server's default.
    private let ackDuration: GoDuration?
    private let warned = WarnedOnce()

    init(_ section: NtfySection, _ resources: IntegrationResources) throws(ConfigError) {
        chat = try Chat(section.chat, resources)
        url = section.serverURL?.text ?? ""
        topic = section.topicKey
        priority = resources.text(section.priority)
        tags = resources.text(section.tags)
        clickURL = resources.text(section.clickURL)
        hasButton = section.ackButton
        ackDuration = section.buttonDuration
    }

    /// Returns why a topic is invalid, or nil if it is valid.
    static func fault(ofTopic topic: String) -> String? {
        let isValid = topic.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
        return isValid && (1...64).contains(topic.count)
            ? nil : "the topic must have 1 to 64 letters, digits, - or _"
    }

    /// A priority by its number or by ntfy's name for it, or nil if there is no such priority.
    static func priority(named text: String) -> Int? {
        let names = ["min": 1, "low": 2, "default": 3, "high": 4, "max": 5, "urgent": 5]
        return (Int(text) ?? names[text.lowercased()]).flatMap { (1...5).contains($0) ? $0 : nil }
    }

    var secretFiles: [String?] { [topic.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let topic = try topic.value(in: secrets)
        if let fault = Self.fault(ofTopic: topic) { throw DeliveryFailure(fault, mayRetry: false) }
        let message = ChatMessage(chat, notification, over: context, markup: .none)
        var needed = JSONObject(sorting: [("title", message.title), ("topic", topic)])
        needed.integer("priority", priority(message.rendering))
        if let button = button(message.rendering) { needed.objects("actions", [button]) }
        let envelope = decorated(needed, message.rendering)
        func body(_ text: String) -> [UInt8] {
            var body = envelope
            body.text("message", text)
            return body.body()
        }
        let text = message.text {
            $0.utf8.count <= Self.maxBytes.message && body($0).count <= Self.maxBytes.request
        }
        return ServiceRequest(url: url, body: body(text), client: chat.client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try Self.verdict.receipt(for: exchange.response)
    }

    private func priority(_ rendering: Rendering) -> Int {
        let text = rendering.optional(priority, "priority").trimmingWhiteSpace()
        if let given = Self.priority(named: text) { return given }
        if !text.isEmpty {
            rendering.warn(
                "Using the default priority because priority is not a number from 1 to 5",
                [LogField("receiver", rendering.notification.receiver)])
        }
        // A handover notice gets priority 3, which makes a sound. The person who goes on call then knows that
        // their phone works.
        if rendering.notification.reason == .handover { return 3 }
        return rendering.notification.asksForAttention ? 4 : 2
    }

    /// Adds the tags, and the click URL unless the request would then use more than half of its size limit.
    private func decorated(_ needed: JSONObject, _ rendering: Rendering) -> JSONObject {
        var tagged = needed
        let tags = fittingTags(rendering)
        if !tags.isEmpty { tagged.texts("tags", tags) }
        var envelope = tagged
        envelope.textIfAny("click", rendering.optional(clickURL, "click_url").trimmingWhiteSpace())
        if envelope.body().count <= Self.maxBytes.request / 2 { return envelope }
        rendering.warn(
            "Omitted click_url because it is too long",
            [LogField("group_key", rendering.notification.groupKey)])
        return tagged
    }

    /// Skips each tag for which there is no room, so that a long one does not cost the short ones after it.
    private func fittingTags(_ rendering: Rendering) -> [String] {
        let all: [String] = rendering.optional(tags, "tags").commaSeparated
        var room: Int = Self.maxBytes.tags
        var kept: [String] = []
        for tag in all where tag.utf8.count <= room {
            kept.append(tag)
            room -= tag.utf8.count
        }
        if kept.count < all.count {
            rendering.warn(
                "Omitted tags that exceed the service's limit",
                [
                    LogField("group_key", rendering.notification.groupKey),
                    LogField("count", .int(all.count - kept.count)),
                ])
        }
        return kept
    }

    /// Returns the acknowledge button, or nil if the message has none. When it is pressed, the ntfy app sends
    /// a POST request to the acknowledgement link.
    private func button(_ rendering: Rendering) -> JSONObject? {
        let notification = rendering.notification
        guard hasButton, notification.reason != .handover,
            notification.needsAcknowledgement
        else { return nil }
        let testURL = rendering.context.ackBaseURL + AckLink.path + ButtonPress.testToken
        let link = notification.ackToken == ButtonPress.testToken ? testURL : notification.ackURL
        guard !link.isEmpty else {
            if warned.isFirst("ack_button") {
                rendering.warn(
                    "Omitted the button: ack_button needs a server with --web.ack-key-file",
                    [LogField("receiver", notification.receiver)])
            }
            return nil
        }
        let label: String =
            ackDuration == nil && notification.firesOnlyManualPages
            ? Notification.lastingButtonLabel
            : "Acknowledge for " + (ackDuration ?? DefaultAcknowledgement.duration).prometheusText
        var action = JSONObject(sorting: [
            ("action", "http"), ("label", label), ("method", "POST"), ("url", link),
        ])
        if let ackDuration { action.text("body", "duration=" + ackDuration.prometheusText) }
        action.map("headers", [("Content-Type", "application/x-www-form-urlencoded")])
        action.bool("clear", true)
        return action
    }
}
