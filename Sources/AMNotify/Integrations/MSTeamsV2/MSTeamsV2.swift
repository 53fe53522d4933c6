internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as an adaptive card to a workflow of Microsoft Teams.
///
/// Responses follow `TeamsCard.receipt`, and the URL is a secret.
final class MSTeamsV2: SingleRequestIntegration {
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

    var secretFiles: [String?] { [address.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let url = try address.value(in: secrets)
        let color = notification.color(
            firing: "Attention", acknowledged: "Warning", handover: "Accent", resolved: "Good")
        let body = TeamsCard.fitting(rendering, title: rendering.title(title, "title"), text: text) {
            Self.body(title: $0, text: $1, color: color)
        }
        return ServiceRequest(url: url, body: body, client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try TeamsCard.receipt(for: exchange.response)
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
