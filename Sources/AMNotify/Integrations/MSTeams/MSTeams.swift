internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Posts each notification as a message card to an Office 365 connector.
///
/// Responses follow `TeamsCard.check`, and the URL is a secret.
package struct MSTeams: Integration {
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

    /// Source: notify/msteams/msteams.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let url = try await address.current(context)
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
        let response = try await AttemptHTTPClient(notification, over: context, by: client).post(
            body, to: url)
        try TeamsCard.check(response)
        return Receipt()
    }
}
