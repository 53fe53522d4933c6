import AMCore
import AMHTTPClient
import AMNet
import AMNotify
import AMText

/// Creates and connects the parts that send notifications and spans.
struct DeliverySetup: Sendable {
    let clients: NetworkClients
    let fallbacks: TemplateFallbacks
    let refusedRecipients: RefusedRecipients
    let spans: SpanExporter
    /// The context in which integrations run and route labels are rendered.
    let context: IntegrationContext

    init(
        externalURL: String, zone: Zone, budget: DescriptorBudget, log: @escaping @Sendable (LogLine) -> Void
    ) {
        clients = NetworkClients(environment: Server.proxyEnvironment(), budget: budget)
        fallbacks = TemplateFallbacks(log: log)
        refusedRecipients = RefusedRecipients(log: log)
        spans = SpanExporter(send: { [clients] in clients.http.send($0, completion: $1) }, log: log)
        var context = Server.integrationContext(clients.http, externalURL, log)
        context.localZone = zone
        context.noteTemplateFailure = { [fallbacks] in fallbacks.note($0, $1) }
        context.noteRefusedRecipient = { [refusedRecipients] in refusedRecipients.note($0, $1, $2) }
        context.mail = clients.mailConnector(zone)
        self.context = context
    }
}
