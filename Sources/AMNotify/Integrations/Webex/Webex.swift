internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Posts each notification as a message to a Webex space.
///
/// Responses follow `StatusRule`.
package struct Webex: Integration {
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

    /// A long message is truncated at a character boundary. Alertmanager crashes on some long messages.
    /// Source: notify/webex/webex.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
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
        let response = try await AttemptHTTPClient(notification, over: context, by: client).post(
            body.body(), to: url)
        try StatusRule.check(response)
        return Receipt()
    }
}
