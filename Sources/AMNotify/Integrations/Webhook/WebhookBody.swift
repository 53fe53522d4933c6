import AMConfig
import AMModel
import AMText

/// What a webhook sends in place of the usual message.
enum WebhookBody: Sendable {
    case payload(TemplatedYAML, OutputReading)
    case text(MessageTemplate, contentType: String)
    /// The fields of a URL-encoded form, sorted by name.
    case form([(name: String, value: MessageTemplate)])
    /// No body, for the method `GET`.
    case absent

    static let json = "application/json"

    /// Whether a body of this content type is one value of JSON.
    static func isJSON(_ type: String) -> Bool {
        let name = String(type.lowercased().prefix { $0 != ";" }).trimmingWhiteSpace()
        return name == json || name.hasSuffix("+json")
    }

    /// Returns nil if the entry sends the default JSON message.
    init?(_ section: WebhookSection, _ resources: IntegrationResources) {
        if section.method == "GET" {
            self = .absent
        } else if !section.payload.isNull {
            let reading: OutputReading =
                switch (section.payloadAsText, section.payload) {
                case (true?, _): .text
                // A single string is the whole message, so it is meant to have a structure.
                case (false?, _), (nil, .text): .yaml
                case (nil, _): .lossless
                }
            self = .payload(TemplatedYAML(section.payload, resources), reading)
        } else if !section.body.isEmpty {
            let type = section.contentType.isEmpty ? Self.json : section.contentType
            self = .text(resources.text(section.body), contentType: type)
        } else if !section.form.isEmpty {
            self = .form(section.form.sorted { $0.key < $1.key }.map { ($0.key, resources.text($0.value)) })
        } else {
            return nil
        }
    }

    /// Nil if the request has no body.
    var contentType: String? {
        switch self {
        case .payload: Self.json
        case .text(_, let type): type
        case .form: "application/x-www-form-urlencoded"
        case .absent: nil
        }
    }

    /// Renders the body. If a template fails, the fallback text (`PlainMessage`) replaces its output. But if it
    /// only exceeds a limit, the body lists fewer alerts, because the service may reject any other structure.
    func bytes(_ rendering: Rendering, _ warned: WarnedOnce) -> [UInt8] {
        rendering.withinLimits { rendered($0, warned) }
    }

    private func rendered(_ rendering: Rendering, _ warned: WarnedOnce) -> [UInt8] {
        var bytes: [UInt8] = []
        switch self {
        case .payload(let payload, let reading):
            payload.message(rendering, "payload", reading: reading).append(to: &bytes)
            bytes.append(0x0A)
        case .text(let template, let type):
            do throws(DeliveryFailure) {
                bytes = try rendering.bytes(template)
                if Self.isJSON(type), (try? JSONValue(parsing: bytes)) == nil, warned.isFirst("body") {
                    rendering.warn(
                        "Sent a body that is not valid JSON; pass strings through toJson",
                        rendering.notification.entryFields)
                }
            } catch {
                rendering.note(error, in: "body", isReplaced: true)
                let facts = rendering.fallbackText(for: template, error: error.text)
                guard type.lowercased().contains("json") else { return Array(facts.utf8) }
                JSONValue.string(facts).append(to: &bytes)
            }
        case .form(let fields):
            let values = fields.map { ($0.name, rendering.message($0.value, "form." + $0.name)) }
            bytes = Array(URLQuery.encode(values).utf8)
        case .absent: break
        }
        return bytes
    }
}

extension Notification {
    /// The log fields that identify the integration's entry in the configuration.
    var entryFields: [LogField] {
        [LogField("receiver", receiver), LogField("index", .int(integration.index))]
    }
}
