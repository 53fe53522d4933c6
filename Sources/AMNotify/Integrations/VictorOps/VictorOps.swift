internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification to VictorOps (Splunk On-Call). The hash of the group key is the `entity_id`, by
/// which VictorOps identifies the incident.
///
/// Responses follow `StatusRule`. The URL contains the key, and is never printed.
/// Source: notify/victorops/victorops.go.
final class VictorOps: SingleRequestIntegration {
    private let base: GoURL
    private let key: SecretAddress
    private let client: HTTPClientOptions
    private let routingKey, messageType, stateMessage, entityDisplayName, monitoringTool: MessageTemplate
    /// Sorted by name.
    private let customFields: [(name: String, value: MessageTemplate)]

    /// The maximum length of the state message, in Unicode scalars.
    private static let maxStateMessageLength = 20_480

    init(_ section: VictorOpsSection, _ resources: IntegrationResources) throws(ConfigError) {
        base = section.apiURL?.url ?? GoURL()
        key = SecretAddress(section.apiKey, file: section.apiKeyFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        routingKey = resources.text(section.routingKey)
        messageType = resources.text(section.messageType)
        stateMessage = resources.text(section.stateMessage)
        entityDisplayName = resources.text(section.entityDisplayName)
        monitoringTool = resources.text(section.monitoringTool)
        customFields = section.customFields.sorted { $0.key < $1.key }.map {
            ($0.key, resources.text($0.value))
        }
    }

    var secretFiles: [String?] { [key.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context)
        let key = try key.value(in: secrets, errorPrefix: "failed to read API key from file: ")
        var url = base
        url.setPath(
            url.path + "\(key)/\(try rendering.required(routingKey, "routing_key"))")
        return ServiceRequest(url: url.description, body: body(rendering), client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try StatusRule.check(exchange.response)
        if let json = try? JSONValue(parsing: exchange.response.body), json["result"]?.string == "failure" {
            let text = "error response from VictorOps: \(json["message"]?.string ?? "")"
            throw DeliveryFailure(text, mayRetry: false, reason: .clientError)
        }
        return Receipt()
    }

    private func body(_ rendering: Rendering) -> [UInt8] {
        let notification = rendering.notification
        var type = rendering.optional(messageType, "message_type")
        if !notification.isFiring {
            type = "RECOVERY"
        } else if !["INFO", "WARNING", "CRITICAL"].contains(type) {
            type = "CRITICAL"
        }
        let message = rendering.cut(
            rendering.mainText(stateMessage, "state_message"), of: stateMessage,
            toRunes: Self.maxStateMessageLength, warning: "Truncated state_message")
        var members: [(name: String, value: String)] = [
            ("message_type", type), ("entity_id", notification.groupHash), ("state_message", message),
            ("entity_display_name", rendering.title(entityDisplayName, "entity_display_name")),
            ("monitoring_tool", rendering.optional(monitoringTool, "monitoring_tool")),
        ]
        for (name, value) in customFields {
            members.append((name, rendering.optional(value, "custom_fields.\(name)")))
        }
        return JSONObject(sorting: members).body()
    }
}
