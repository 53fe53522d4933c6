internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Posts each notification as an adaptive card to a workflow of Microsoft Teams.
///
/// Responses follow `TeamsCard.check`, and the URL is a secret.
package struct MSTeamsV2: Integration {
    private let address: SecretAddress
    private let client: HTTPClientOptions
    private let title: MessageTemplate
    private let text: MessageTemplate

    init(_ section: MSTeamsV2Section, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.webhookURL, file: section.webhookURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        title = resources.text(section.title)
        text = resources.text(section.text)
    }

    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let url = try await address.current(context)
        let color = notification.color(
            firing: "Attention", acknowledged: "Warning", handover: "Accent", resolved: "Good")
        let body = TeamsCard.fitting(rendering, title: rendering.title(title, "title"), text: text) {
            Self.body(title: $0, text: $1, color: color)
        }
        let response = try await AttemptHTTPClient(notification, over: context, by: client).post(
            body, to: url)
        try TeamsCard.check(response)
        return Receipt()
    }

    /// Source: notify/msteamsv2/msteamsv2.go.
    private static func body(title: String, text: String, color: String) -> [UInt8] {
        var heading = JSONObject()
        heading.text("type", "TextBlock")
        heading.text("text", title)
        heading.text("weight", "Bolder")
        heading.text("size", "Medium")
        heading.bool("wrap", true)
        heading.text("style", "heading")
        heading.text("color", color)
        var paragraph = JSONObject()
        paragraph.text("type", "TextBlock")
        paragraph.text("text", text)
        paragraph.bool("wrap", true)
        var layout = JSONObject()
        layout.text("width", "full")
        var card = JSONObject()
        card.text("$schema", "http://adaptivecards.io/schemas/adaptive-card.json")
        card.text("type", "AdaptiveCard")
        card.text("version", "1.2")
        card.objects("body", [heading, paragraph])
        card.object("msteams", layout)
        var attachment = JSONObject()
        attachment.text("contentType", "application/vnd.microsoft.card.adaptive")
        attachment.null("contentUrl")
        attachment.object("content", card)
        var body = JSONObject()
        body.text("type", "message")
        body.objects("attachments", [attachment])
        return body.body()
    }
}
