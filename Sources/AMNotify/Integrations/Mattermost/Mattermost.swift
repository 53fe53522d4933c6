internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as a message to an incoming webhook of Mattermost.
///
/// Responses follow `StatusRule`, and the URL is a secret.
final class Mattermost: SingleRequestIntegration {
    private let address: SecretAddress
    private let client: HTTPClientOptions
    private let channel: MessageTemplate
    private let username: MessageTemplate
    private let iconURL: MessageTemplate
    private let iconEmoji: MessageTemplate
    private let type: MessageTemplate
    /// The text above the attachments. Empty if `attachments` is not set: `text` then goes into the default
    /// attachment.
    private let text: MessageTemplate
    private let attachments: [MattermostCard]
    private let card: MessageTemplate?
    private let priority: (template: MessageTemplate, settings: MattermostPriority)?

    /// The maximum length of a post's own text, in Unicode scalars.
    private static let maxText = 16_383
    /// The maximum size of a request, in bytes: the default of Mattermost's `MaximumPayloadSizeBytes`.
    private static let maxBodySize = 300_000
    /// If a request is too large, each field is shortened to these sizes in bytes, one after the other, until
    /// the request fits.
    private static let fieldSizes = [32_768, 8_192, 2_048, 512]

    init(_ section: MattermostSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.webhookURL, file: section.webhookURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        channel = resources.text(section.channel)
        username = resources.text(section.username)
        iconURL = resources.text(section.iconURL)
        iconEmoji = resources.text(section.iconEmoji)
        type = resources.text(section.type)
        let others = section.attachments.compactMap { $0 }
        text = resources.text(others.isEmpty ? "" : section.own.text)
        attachments = (others.isEmpty ? [section.own] : others).map { MattermostCard($0, resources) }
        card = section.props.map { resources.text($0.card) }
        priority = section.priority.flatMap { settings in
            settings.priority.isEmpty ? nil : (resources.text(settings.priority), settings)
        }
    }

    var secretFiles: [String?] { [address.path] }

    /// Source: notify/mattermost/mattermost.go.
    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let url = try address.value(in: secrets)
        let channel = try rendering.required(channel, "channel")
        return ServiceRequest(url: url, body: body(rendering, channel), client: client, memo: channel)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        do throws(DeliveryFailure) {
            try StatusRule.check(exchange.response)
        } catch {
            throw error.prefixed("channel \(Quote.quote(exchange.request.memo)): ")
        }
        return Receipt()
    }

    private func body(_ rendering: Rendering, _ channel: String) -> [UInt8] {
        var result = body(rendering, channel) { text, _ in text }
        guard result.count > Self.maxBodySize else { return result }
        rendering.warn(
            "Truncated message",
            [
                LogField("group_key", rendering.notification.groupKey),
                LogField("max_bytes", .int(Self.maxBodySize)),
            ])
        let repeated = rendering.withoutReports
        for size in Self.fieldSizes where result.count > Self.maxBodySize {
            result = body(repeated, channel) { text, template in
                repeated.fitted(text, of: template) { $0.utf8.count <= size }
            }
        }
        return result
    }

    /// - Parameter fit: Shortens the rendered text of one field, given its template.
    private func body(
        _ rendering: Rendering, _ channel: String, fit: (String, MessageTemplate) -> String
    ) -> [UInt8] {
        let rendered = rendering.message(text, "text")
        let cards = attachments.map { $0.object(rendering, fit: fit) }
        let post = rendering.cut(
            rendering.factsIfBlank(rendered, of: text, beside: cards.flatMap(\.attachmentContent)), of: text,
            toRunes: Self.maxText, warning: "Truncated text",
            fields: [LogField("key", rendering.notification.groupKey)])
        var body = JSONObject()
        body.textIfAny("text", post)
        body.textIfAny("channel", channel)
        body.textIfAny("username", rendering.optional(username, "username"))
        body.textIfAny("icon_url", rendering.optional(iconURL, "icon_url"))
        body.textIfAny("icon_emoji", rendering.optional(iconEmoji, "icon_emoji"))
        body.objects("attachments", cards)
        body.textIfAny("type", rendering.optional(type, "type"))
        if let card {
            var props = JSONObject()
            props.textIfAny("card", fit(rendering.message(card, "props.card"), card))
            body.object("props", props)
        }
        if let priority {
            let text = rendering.optional(priority.template, "priority.priority")
            body.object("priority", self.priority(priority.settings, text, rendering))
        }
        return body.body()
    }

    /// The priority of the message. Settings that do not fit together are corrected, with a warning.
    private func priority(
        _ settings: MattermostPriority, _ text: String, _ rendering: Rendering
    ) -> JSONObject {
        let key = LogField("key", rendering.notification.groupKey)
        var name = text.lowercased()
        var settings = settings
        if !["urgent", "important", "standard"].contains(name) {
            rendering.warn(
                "Priority is set to standard due to invalid value", [key, LogField("priority", name)])
            name = "standard"
        }
        if name == "standard" && settings.isAckRequested {
            rendering.warn("RequestedAck is set to false due to priority is standard", [key])
            settings.isAckRequested = false
        }
        if name != "urgent" && settings.isPersistent {
            rendering.warn("PersistentNotifications is set to false due to priority is not urgent", [key])
            settings.isPersistent = false
        }
        var object = JSONObject()
        object.text("priority", name)
        object.boolIfTrue("requested_ack", settings.isAckRequested)
        object.boolIfTrue("persistent_notifications", settings.isPersistent)
        return object
    }
}
