internal import AMMessages
internal import AMModel
internal import AMText

// Builds the JSON request bodies for both versions of PagerDuty's Events API.
extension PagerDuty {
    /// The maximum length of the summary, in Unicode scalars.
    private static let maxSummaryLength = 1024
    /// The maximum event size that PagerDuty accepts, in bytes.
    private static let maxEventBytes = 512_000

    /// The maximum length of other fields, in Unicode scalars, to keep an event without details small enough.
    private static let maxFieldLength = 4_096

    private static func short(_ template: MessageTemplate, _ field: String, _ rendering: Rendering) -> String
    {
        Truncate.runes(rendering.optional(template, field), maxFieldLength).text
    }

    /// Returns the request body for the Events API v1.
    func version1Body(_ rendering: Rendering, _ details: JSONValue, _ serviceKey: String) -> [UInt8] {
        let notification = rendering.notification
        let text = summary(rendering, warning: "Truncated description")
        let clientText = notification.isFiring ? Self.short(client, "client", rendering) : ""
        let clientURLText = notification.isFiring ? Self.short(clientURL, "client_url", rendering) : ""
        return fitting(rendering, details) { details in
            var event = JSONObject()
            event.text("service_key", serviceKey)
            event.text("incident_key", notification.groupHash)
            event.text("event_type", notification.isFiring ? "trigger" : "resolve")
            event.textIfAny("description", text)
            event.text("event_action", "")
            event.null("payload")
            event.textIfAny("client", clientText)
            event.textIfAny("client_url", clientURLText)
            event.value("details", details)
            return event.body()
        }
    }

    /// Returns the request body for the Events API v2.
    func version2Body(_ rendering: Rendering, _ details: JSONValue, _ routingKey: String) -> [UInt8] {
        let notification = rendering.notification
        let text = summary(rendering, warning: "Truncated summary")
        let severity = Self.severity(rendering.optional(severity, "severity"))
        let classText = Self.short(classText, "class", rendering)
        let component = Self.short(component, "component", rendering)
        let group = Self.short(group, "group", rendering)
        let clientText = Self.short(client, "client", rendering)
        // `source` defaults to the template of `client`. If they are the same, render it only once.
        let source = source.source == client.source ? clientText : Self.short(source, "source", rendering)
        let clientURLText = Self.short(clientURL, "client_url", rendering)
        let images = images(rendering)
        let links = links(rendering)
        return fitting(rendering, details) { details in
            var payload = JSONObject()
            payload.text("summary", text)
            // PagerDuty rejects an event without a source.
            payload.text("source", source.isBlank ? "Alertmanager" : source)
            payload.text("severity", severity)
            payload.textIfAny("class", classText)
            payload.textIfAny("component", component)
            payload.textIfAny("group", group)
            payload.value("custom_details", details)
            var event = JSONObject()
            event.text("routing_key", routingKey)
            event.text("dedup_key", notification.groupHash)
            event.text("event_action", notification.isFiring ? "trigger" : "resolve")
            event.object("payload", payload)
            event.textIfAny("client", clientText)
            event.textIfAny("client_url", clientURLText)
            if !images.isEmpty { event.objects("images", images) }
            if !links.isEmpty { event.objects("links", links) }
            return event.body()
        }
    }

    func currentKey(_ secrets: SecretValues, _ rendering: Rendering) throws(DeliveryFailure) -> String {
        let kind: String = version == .one ? "service" : "routing"
        let template: MessageTemplate
        do throws(DeliveryFailure) {
            template = try key.template(in: secrets, errorPrefix: "failed to read \(kind) key from file: ")
        } catch {
            throw DeliveryFailure(error.text, mayRetry: error.mayRetry, reason: .fileReadError)
        }
        let current: String
        do throws(DeliveryFailure) {
            current = try rendering.required(template, "\(kind)_key")
        } catch {
            throw DeliveryFailure(
                "failed to template PagerDuty \(version == .one ? "v1" : "v2") message: \(error.text)",
                mayRetry: false, reason: .templateError)
        }
        guard !current.isEmpty else {
            throw DeliveryFailure("\(kind) key cannot be empty", mayRetry: false, reason: .configError)
        }
        return current
    }

    private func summary(_ rendering: Rendering, warning: String) -> String {
        rendering.cut(
            rendering.mainText(description, "description"), toRunes: Self.maxSummaryLength, warning: warning,
            fields: [LogField("key", rendering.notification.groupKey)])
    }

    /// Returns the severity in lowercase, or `error` if PagerDuty does not support it and would reject the
    /// event.
    private static func severity(_ text: String) -> String {
        let name = text.trimmingWhiteSpace().lowercased()
        return ["critical", "error", "warning", "info"].contains(name) ? name : "error"
    }

    /// Images without a source are left out.
    private func images(_ rendering: Rendering) -> [JSONObject] {
        images.enumerated().compactMap { index, image in
            let source = Self.short(image.source, "images[\(index)].src", rendering)
            let alt = Self.short(image.alt, "images[\(index)].alt", rendering)
            let href = Self.short(image.href, "images[\(index)].href", rendering)
            guard !source.isEmpty else { return nil }
            var object = JSONObject()
            object.text("src", source)
            object.text("alt", alt)
            object.text("href", href)
            return object
        }
    }

    /// Links without a URL are left out.
    private func links(_ rendering: Rendering) -> [JSONObject] {
        links.enumerated().compactMap { index, link in
            let href = Self.short(link.href, "links[\(index)].href", rendering)
            let text = Self.short(link.text, "links[\(index)].text", rendering)
            guard !href.isEmpty else { return nil }
            var object = JSONObject()
            object.text("href", href)
            object.text("text", text)
            return object
        }
    }

    /// The event, or the event without its details if it is too large.
    private func fitting(
        _ rendering: Rendering, _ details: JSONValue, _ event: (JSONValue) -> [UInt8]
    ) -> [UInt8] {
        let whole = event(details)
        guard whole.count > Self.maxEventBytes else { return whole }
        let size = Self.metric(whole.count)
        let limit = Self.metric(Self.maxEventBytes)
        rendering.warn("Truncated Details because message of size \(size) exceeds limit \(limit)")
        let message =
            "Custom details have been removed because the original event exceeds the maximum size of \(limit)"
        return event(.object([("error", .string(message))]))
    }

    /// A number of bytes in decimal units, `556KB879B`. Source: Go alecthomas/units MetricBytes.
    static func metric(_ bytes: Int) -> String {
        var text = ""
        var rest = bytes
        for unit in ["B", "KB", "MB", "GB", "TB"] {
            if rest % 1000 != 0 { text = "\(rest % 1000)\(unit)" + text }
            rest /= 1000
        }
        return text.isEmpty ? "0B" : text
    }
}
