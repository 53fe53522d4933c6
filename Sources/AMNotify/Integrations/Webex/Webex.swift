internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as a message to a Webex space.
///
/// Responses follow `StatusRule`.
final class Webex: SingleRequestIntegration {
    private let url: String
    private let client: HTTPClientOptions
    private let message: MessageTemplate
    private let roomID: MessageTemplate

    /// The maximum message size, in bytes.
    private static let maxMessageLength = 7439

    init(_ section: WebexSection, _ resources: IntegrationResources) throws(ConfigError) {
        url = section.apiURL?.text ?? ""
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        message = resources.text(section.message)
        roomID = resources.text(section.roomID)
    }

    var secretFiles: [String?] { [] }

    /// A long message is truncated at a character boundary. Alertmanager crashes on some long messages.
    /// Source: notify/webex/webex.go.
    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        var text = rendering.mainText(message, "message")
        if text.utf8.count > Self.maxMessageLength {
            text = rendering.shortened(text, of: message) { $0.utf8.count <= Self.maxMessageLength }
            context.log(
                .debug, "message truncated due to exceeding maximum allowed length by webex", notification)
        }
        var body = JSONObject()
        body.text("markdown", text)
        body.textIfAny("roomId", try rendering.required(roomID, "room_id"))
        return ServiceRequest(url: url, body: body.body(), client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try StatusRule.check(exchange.response)
        return Receipt()
    }
}
