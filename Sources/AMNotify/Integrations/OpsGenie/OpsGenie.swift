internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Each notification creates, updates or closes an OpsGenie alert. The alert's `alias`, by which OpsGenie
/// identifies it, is the hash of the group key.
///
/// An attempt may send several requests. After 5xx or 429, the retry starts again with the first one.
/// Source: notify/opsgenie/opsgenie.go.
package final class OpsGenie: Integration {
    /// The templates of a responder.
    struct Responder: Sendable {
        let id, name, username, type: MessageTemplate
    }

    /// One request.
    struct Step: Sendable {
        let method: String
        let url: String
        let body: [UInt8]
    }

    let base: GoURL
    let key: SecretText
    let client: HTTPClientOptions
    let message, description, source, entity, actions, tags, note, priority: MessageTemplate
    /// Sorted by name.
    let details: [(name: String, value: MessageTemplate)]
    let responders: [Responder]
    let updatesAlerts: Bool

    /// The maximum lengths that OpsGenie accepts, in UTF-16 code units (the stricter meaning of
    /// "characters").
    /// Source: OpsGenie, "Alert API", "Alerts and Alert Fields".
    private enum MaxLength {
        static let message = 130
        static let description = 15_000
        static let source = 100
        static let entity = 512
        static let note = 25_000
        /// Names and values together.
        static let details = 8_000
        static let tag = 50
    }
    private static let maxTags = 20
    private static let maxActions = 10

    init(_ section: OpsGenieSection, _ resources: IntegrationResources) throws(ConfigError) {
        base = section.apiURL?.url ?? GoURL()
        key = SecretText(section.apiKey, file: section.apiKeyFile, resources)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        message = resources.text(section.message)
        description = resources.text(section.description)
        source = resources.text(section.source)
        entity = resources.text(section.entity)
        actions = resources.text(section.actions)
        tags = resources.text(section.tags)
        note = resources.text(section.note)
        priority = resources.text(section.priority)
        details = section.details.sorted { $0.key < $1.key }.map { ($0.key, resources.text($0.value)) }
        responders = section.responders.map {
            Responder(
                id: resources.text($0.id), name: resources.text($0.name),
                username: resources.text($0.username),
                type: resources.text($0.type))
        }
        updatesAlerts = section.updatesAlerts
    }

    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context)
        let steps: [Step]
        let key: String
        let secrets = await SecretValues(reading: [self.key.path], over: context)
        let keyText = try self.key.template(in: secrets, errorPrefix: "read key_file error: ")
        do throws(DeliveryFailure) {
            key = try rendering.required(keyText, "api_key").trimmingWhiteSpace()
            steps = notification.isFiring ? try creation(rendering) : [closing(rendering)]
        } catch {
            throw error.prefixed("templating error: ")
        }
        let sender = AttemptHTTPClient(notification, over: context, by: client)
        for (position, step) in steps.enumerated() {
            let authorization = HTTPFields.Field("Authorization", "GenieKey \(key)")
            switch await sender.send(step.method, step.url, step.body, [authorization]) {
            case .success(let response)
            where position > 0 && response.status / 100 == 4 && response.status != 429:
                // The first request created the alert, and a later request to update it was rejected. Report
                // a success anyway. If the attempt failed, each flush would create the alert again. No
                // resolved notification would close it, because the alert would count as never notified.
                let message =
                    "the alert was created, but update_alerts was refused with status \(response.status)"
                rendering.warn(message, [LogField("receiver", notification.receiver)])
                return Receipt(unreached: message + ": " + String(decoding: response.body, as: UTF8.self))
            case .success(let response): try StatusRule.check(response)
            case .failure(let failure): throw failure.delivery(ownLimit: nil, isURLShown: true)
            }
        }
        return Receipt()
    }

    /// A URL below the base URL.
    private func url(_ path: String, byAlias: Bool) -> String {
        var url = base
        url.setPath(url.path + path)
        guard byAlias else { return url.description }
        let others = url.query.filter { $0.0 != "identifierType" }
        url.rawQuery = URLQuery.encode(URLQuery.sorted(others + [("identifierType", "alias")]))
        return url.description
    }

    private func closing(_ rendering: Rendering) -> Step {
        var body = JSONObject()
        body.text("source", sourceText(rendering))
        return Step(
            method: "POST", url: url("v2/alerts/\(rendering.notification.groupHash)/close", byAlias: true),
            body: body.body())
    }

    private func sourceText(_ rendering: Rendering) -> String {
        Truncate.utf16(rendering.optional(source, "source"), MaxLength.source).text
    }

    private func creation(_ rendering: Rendering) throws(DeliveryFailure) -> [Step] {
        let notification = rendering.notification
        let message = rendering.cut(
            rendering.mainTitle(message, "message"), toUTF16: MaxLength.message, warning: "Truncated message",
            fields: [LogField("group_key", notification.groupKey), LogField("alert", notification.groupKey)])
        let description = rendering.message(description, "description", under: message) {
            !Truncate.utf16($0, MaxLength.description).isCut
        }
        var body = JSONObject()
        body.text("alias", notification.groupHash)
        body.text("message", message)
        body.textIfAny("description", description)
        body.map("details", detailTexts(rendering))
        body.text("source", sourceText(rendering))
        let responders = try responders(rendering)
        if !responders.isEmpty { body.objects("responders", responders) }
        let tags = Self.list(rendering.optional(tags, "tags"), atMost: Self.maxTags)
        if !tags.isEmpty { body.texts("tags", tags) }
        body.textIfAny("note", Truncate.utf16(rendering.optional(note, "note"), MaxLength.note).text)
        body.textIfAny("priority", priorityText(rendering))
        body.textIfAny("entity", Truncate.utf16(rendering.optional(entity, "entity"), MaxLength.entity).text)
        let actions = Self.list(rendering.optional(actions, "actions"), atMost: Self.maxActions)
        if !actions.isEmpty { body.texts("actions", actions) }
        var steps = [Step(method: "POST", url: url("v2/alerts", byAlias: false), body: body.body())]
        guard updatesAlerts else { return steps }
        // OpsGenie rejects an update to an empty string.
        for (name, value) in [("message", message), ("description", description)] where !value.isBlank {
            var update = JSONObject()
            update.textIfAny(name, value)
            let path = "v2/alerts/\(notification.groupHash)/\(name)"
            steps.append(Step(method: "PUT", url: url(path, byAlias: true), body: update.body()))
        }
        return steps
    }

    /// The common labels and the configured details, as much of them as OpsGenie accepts.
    private func detailTexts(_ rendering: Rendering) -> [(name: String, value: String)] {
        let labels = LabelSet(commonTo: rendering.notification.alerts.map(\.labels)).labels
        var all = labels.map { (name: $0.name, value: $0.value) }
        for (name, template) in details {
            all.removeAll { $0.name == name }
            all.append((name, rendering.optional(template, "details.\(name)")))
        }
        var left = MaxLength.details
        var kept: [(name: String, value: String)] = []
        for (name, value) in all {
            left -= name.utf16.count
            guard left >= 0 else { break }
            let value = Truncate.utf16(value, left).text
            left -= value.utf16.count
            kept.append((name, value))
        }
        if left <= 0 { rendering.warn("Truncated details") }
        return kept
    }

    /// `P1` to `P5`, or empty. OpsGenie rejects alerts with another priority, and gives P3 to those without
    /// one.
    private func priorityText(_ rendering: Rendering) -> String {
        let text = rendering.optional(priority, "priority").trimmingWhiteSpace()
        let name = text.uppercased()
        if text.isEmpty || ["P1", "P2", "P3", "P4", "P5"].contains(name) { return name }
        rendering.warn("Omitted an invalid priority", [LogField("priority", text)])
        return ""
    }

    /// Renders the responders, omitting empty ones. With type `teams`, each comma-separated name is a
    /// responder. A responder whose template fails is omitted.
    /// - Throws: The first template error, if no responder remains.
    private func responders(_ rendering: Rendering) throws(DeliveryFailure) -> [JSONObject] {
        var objects: [JSONObject] = []
        var failures: [TemplateFailure] = []
        for (index, responder) in responders.enumerated() {
            do throws(DeliveryFailure) {
                objects += try Self.objects(responder, rendering)
            } catch {
                failures.append(TemplateFailure(field: "responders[\(index)]", error: error.text))
            }
        }
        if objects.isEmpty, let first = failures.first {
            throw DeliveryFailure(first.description, mayRetry: false, isFromTemplate: true)
        }
        for failure in failures { rendering.context.reportTemplateFailure(rendering.notification, failure) }
        return objects
    }

    private static func objects(
        _ responder: Responder, _ rendering: Rendering
    ) throws(DeliveryFailure) -> [JSONObject] {
        let id = try rendering.text(responder.id)
        let name = try rendering.text(responder.name)
        let username = try rendering.text(responder.username)
        let type = try rendering.text(responder.type)
        // OpsGenie requires one of these, even if the responder has a type.
        if [id, name, username].allSatisfy(\.isEmpty) { return [] }
        let isTeams = type.utf8.elementsEqual("teams".utf8)
        return (isTeams ? split(name) : [name]).map { name in
            var object = JSONObject()
            object.textIfAny("id", isTeams ? "" : id)
            object.textIfAny("name", name)
            object.textIfAny("username", isTeams ? "" : username)
            object.text("type", isTeams ? "team" : type)
            return object
        }
    }

    /// The parts between commas, as many and as long as OpsGenie accepts.
    private static func list(_ text: String, atMost count: Int) -> [String] {
        split(text).prefix(count).map { Truncate.utf16($0, MaxLength.tag).text }
    }

    /// The parts between commas that are not empty. Whitespace is trimmed from the whole text, not from the
    /// parts.
    private static func split(_ text: String) -> [String] {
        text.trimmingWhiteSpace().split(separator: ",").map(String.init)
    }
}
