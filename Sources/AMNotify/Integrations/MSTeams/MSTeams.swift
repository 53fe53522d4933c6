internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as a message card to an Office 365 connector.
///
/// Responses follow `TeamsCard.receipt`, and the URL is a secret.
final class MSTeams: SingleRequestIntegration {
    private let address: SecretAddress
    private let client: HTTPClientOptions
    private let title: MessageTemplate
    private let summary: MessageTemplate
    private let text: MessageTemplate

    /// The maximum length of the summary, in Unicode scalars.
    private static let maxSummaryLength = 1_000

    init(_ section: MSTeamsSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.webhookURL, file: section.webhookURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        title = resources.text(section.title)
        summary = resources.text(section.summary)
        text = resources.text(section.text)
    }

    var secretFiles: [String?] { [address.path] }

    /// Source: notify/msteams/msteams.go.
    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let url = try address.value(in: secrets)
        let summary = rendering.title(summary, "summary")
        let body = TeamsCard.fitting(rendering, title: rendering.title(title, "title"), text: text) {
            title, text in
            var card = JSONObject()
            card.text("@context", "http://schema.org/extensions")
            card.text("type", "MessageCard")
            card.text("title", title)
            card.text("summary", Truncate.runes(summary, Self.maxSummaryLength).text)
            card.text("text", text)
            card.text(
                "themeColor",
                notification.color(
                    firing: "8C1A1A", acknowledged: "DAA038", handover: "2F6FDE", resolved: "2DC72D")
            )
            return card.body()
        }
        return ServiceRequest(url: url, body: body, client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try TeamsCard.receipt(for: exchange.response)
    }
}
