package import AMConfig
package import AMText

/// A free-form part of a configuration (`payload`, `details`, `fields`) whose strings are templates, compiled
/// when the configuration is loaded. Rendered output is parsed as YAML: `12` becomes a number, and `{a: b}` a
/// map. Output that parses as a string is kept verbatim, except that a JSON string is unquoted: `"12"`
/// becomes the string 12.
/// Source: template/template.go DeepCopyWithTemplate.
package struct TemplatedYAML: Sendable {
    private indirect enum Part: Sendable {
        /// Anything but a string stays as it is.
        case value(YAMLValue)
        case template(MessageTemplate)
        case list([Part])
        case map([(key: MessageTemplate, value: Part)])
    }

    /// Converts rendered output to a value. The other arguments are its template and its path.
    typealias Reading = (String, MessageTemplate, ConfigPath) -> JSONValue

    private let root: Part

    /// Keys of maps that are not strings are left out.
    package init(_ value: YAMLValue, _ resources: IntegrationResources) {
        root = Self.part(value, resources)
    }

    /// Renders the whole value.
    /// Maps are sorted by key in byte order.
    /// - Throws: `DeliveryFailure` with the error message of a template. It is not retryable.
    package func rendered(_ rendering: Rendering) throws(DeliveryFailure) -> JSONValue {
        try rendered(reading: Self.read, rendering.text)
    }

    /// Renders each template with `render`, and converts its output with `reading`.
    func rendered(
        reading: (String) -> JSONValue, _ render: (MessageTemplate) throws(DeliveryFailure) -> String
    ) throws(DeliveryFailure) -> JSONValue {
        try Self.rendered(root, at: ConfigPath(), { text, _, _ in reading(text) }) {
            (template) throws(DeliveryFailure) in .text(try render(template))
        }
    }

    /// Renders an optional field. If one of its templates fails, reports the error under `field` and returns
    /// nil.
    package func optional(_ rendering: Rendering, _ field: String) -> JSONValue? {
        do throws(DeliveryFailure) {
            return try rendered(rendering)
        } catch {
            rendering.note(error.text, in: field)
            return nil
        }
    }

    /// Renders a value that is the whole message. If a template fails, the fallback text (`PlainMessage`)
    /// replaces its output.
    func message(_ rendering: Rendering, _ field: String, reading: Reading) -> JSONValue {
        Self.rendered(root, at: ConfigPath(), reading) { template in
            do throws(DeliveryFailure) {
                return .text(try rendering.text(template))
            } catch {
                rendering.note(error.text, in: field, isReplaced: true)
                return .facts(rendering.fallbackText(for: template, error: error.text))
            }
        }
    }

    /// The result of a template.
    private enum Output {
        /// Output that is parsed as YAML.
        case text(String)
        /// The fallback text for a failed template, which is not parsed.
        case facts(String)
    }

    private static func part(_ value: YAMLValue, _ resources: IntegrationResources) -> Part {
        switch value {
        case .text(let text): .template(resources.text(text))
        case .list(let values): .list(values.map { part($0, resources) })
        case .map(let pairs):
            .map(
                pairs.compactMap { pair in
                    guard case .text(let key) = pair.key else { return nil }
                    return (resources.text(key), part(pair.value, resources))
                })
        case .null, .bool, .int, .uint, .float: .value(value)
        }
    }

    private static func rendered<Failure: Error>(
        _ part: Part, at path: ConfigPath, _ reading: Reading,
        _ output: (MessageTemplate) throws(Failure) -> Output
    ) throws(Failure) -> JSONValue {
        switch part {
        case .value(let value): return json(value)
        case .template(let template):
            switch try output(template) {
            case .text(let text): return reading(text, template, path)
            case .facts(let text): return .string(text)
            }
        case .list(let parts):
            var values: [JSONValue] = []
            for part in parts {
                values.append(try rendered(part, at: path.index(values.count), reading, output))
            }
            return .array(values)
        case .map(let pairs):
            var members: [(String, JSONValue)] = []
            for (key, value) in pairs {
                var name = key.source
                if case .text(let text) = try output(key) { name = text }
                members.append((name, try rendered(value, at: path.key(key.source), reading, output)))
            }
            return object(members)
        }
    }

    /// Parses rendered output as YAML.
    static func read(_ text: String) -> JSONValue {
        guard let value = YAMLValue.reading(text) else { return .string(text) }
        if case .text = value, (try? JSONValue(parsing: Array(text.utf8))) == nil { return .string(text) }
        return json(value)
    }

    private static func json(_ value: YAMLValue) -> JSONValue {
        switch value {
        case .null: .null
        case .bool(let value): .bool(value)
        case .int(let value): .number(String(value))
        case .uint(let value): .number(String(value))
        case .float(let value): number(value)
        case .text(let text): .string(text)
        case .list(let values): .array(values.map(json))
        case .map(let pairs):
            object(
                pairs.compactMap { pair in
                    guard case .text(let key) = pair.key else { return nil }
                    return (key, json(pair.value))
                })
        }
    }

    /// JSON has no infinity, which becomes a string.
    private static func number(_ value: Double) -> JSONValue {
        guard value.isFinite else { return .string(GoNumber.format(value)) }
        var out: [UInt8] = []
        JSONWriter.number(value, to: &out)
        return .number(String(decoding: out, as: UTF8.self))
    }

    /// An object as Go writes a map: sorted by key; of a repeated key the last one counts.
    private static func object(_ members: [(String, JSONValue)]) -> JSONValue {
        var kept: [(String, JSONValue)] = []
        for (_, member) in members.enumerated().sorted(by: { a, b in
            a.element.0.utf8.elementsEqual(b.element.0.utf8)
                ? a.offset < b.offset
                : a.element.0.utf8.lexicographicallyPrecedes(b.element.0.utf8)
        }) {
            if let last = kept.last, last.0.utf8.elementsEqual(member.0.utf8) { kept.removeLast() }
            kept.append(member)
        }
        return .object(kept)
    }
}
