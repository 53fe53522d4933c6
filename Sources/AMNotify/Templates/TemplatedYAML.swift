package import AMConfig
internal import AMModel
package import AMText

/// A free-form part of a configuration (`payload`, `details`, `fields`) whose strings are templates, compiled
/// when the configuration is loaded. `OutputReading` converts their output to values.
/// Source: template/template.go DeepCopyWithTemplate.
package struct TemplatedYAML: Sendable {
    private indirect enum Part: Sendable {
        /// It is sent as it is.
        case value(YAMLValue)
        case template(MessageTemplate)
        case list([Part])
        case map([(key: MessageTemplate, value: Part)])
    }

    private let root: Part

    /// Keys of maps that are not strings are left out.
    /// - Parameter keepsStringsInMaps: Whether a constant string anywhere inside a map stays a string, as Jira
    ///   needs for `{id: "20417"}`.
    package init(_ value: YAMLValue, _ resources: IntegrationResources, keepsStringsInMaps: Bool = false) {
        root = Self.part(value, resources, keepsStrings: (here: false, inMaps: keepsStringsInMaps))
    }

    /// Renders the whole value.
    /// Maps are sorted by key in byte order.
    /// - Throws: `DeliveryFailure` with the error message of a template. It is not retryable.
    package func rendered(_ rendering: Rendering) throws(DeliveryFailure) -> JSONValue {
        try rendered(reading: .lossless, rendering.text)
    }

    /// Renders each template with `render`, and converts its output with `reading`.
    func rendered(
        reading: OutputReading, _ render: (MessageTemplate) throws(DeliveryFailure) -> String
    ) throws(DeliveryFailure) -> JSONValue {
        try Self.rendered(root, reading) { (template) throws(DeliveryFailure) in .text(try render(template)) }
    }

    /// Renders an optional field. If one of its templates fails, reports the error under `field` and returns
    /// nil.
    package func optional(_ rendering: Rendering, _ field: String) -> JSONValue? {
        do throws(DeliveryFailure) {
            return try rendered(rendering)
        } catch {
            rendering.note(error, in: field)
            return nil
        }
    }

    /// Renders a value that is the whole message. If a template fails, the fallback text (`PlainMessage`)
    /// replaces its output.
    func message(_ rendering: Rendering, _ field: String, reading: OutputReading) -> JSONValue {
        Self.rendered(root, reading) { template in
            do throws(DeliveryFailure) {
                return .text(try rendering.text(template))
            } catch {
                rendering.note(error, in: field, isReplaced: true)
                return .facts(rendering.fallbackText(for: template, error: error.text))
            }
        }
    }

    /// The result of a template.
    private enum Output {
        /// Output that may be parsed.
        case text(String)
        /// The fallback text for a failed template, which is not parsed.
        case facts(String)
    }

    private static func part(
        _ value: YAMLValue, _ resources: IntegrationResources, keepsStrings: (here: Bool, inMaps: Bool)
    ) -> Part {
        switch value {
        case .text(let text) where keepsStrings.here && !text.containsBytes(of: "{{"):
            // `'"20417"'` is how Alertmanager's users keep a string, so it still loses its inner quotes.
            .value(.text((try? JSONValue(parsing: Array(text.utf8)))?.string ?? text))
        case .text(let text): .template(resources.text(text))
        case .list(let values): .list(values.map { part($0, resources, keepsStrings: keepsStrings) })
        case .map(let pairs):
            .map(
                pairs.compactMap { pair in
                    guard case .text(let key) = pair.key else { return nil }
                    let inner = (here: keepsStrings.inMaps, inMaps: keepsStrings.inMaps)
                    return (resources.text(key), part(pair.value, resources, keepsStrings: inner))
                })
        case .null, .bool, .int, .uint, .float: .value(value)
        }
    }

    private static func rendered<Failure: Error>(
        _ part: Part, _ reading: OutputReading,
        _ output: (MessageTemplate) throws(Failure) -> Output
    ) throws(Failure) -> JSONValue {
        switch part {
        case .value(let value): return JSONValue(value)
        case .template(let template):
            switch try output(template) {
            case .text(let text): return reading.value(of: text, from: template)
            case .facts(let text): return .string(text)
            }
        case .list(let parts):
            var values: [JSONValue] = []
            for part in parts { values.append(try rendered(part, reading, output)) }
            return .array(values)
        case .map(let pairs):
            var members: [(String, JSONValue)] = []
            for (key, value) in pairs {
                var name = key.source
                if case .text(let text) = try output(key) { name = text }
                members.append((name, try rendered(value, reading, output)))
            }
            return JSONValue.goMap(members)
        }
    }
}

extension JSONValue {
    /// Keys of maps that are not strings are left out.
    init(_ value: YAMLValue) {
        self =
            switch value {
            case .null: .null
            case .bool(let value): .bool(value)
            case .int(let value): .number(String(value))
            case .uint(let value): .number(String(value))
            case .float(let value): Self.float(value)
            case .text(let text): .string(text)
            case .list(let values): .array(values.map { JSONValue($0) })
            case .map(let pairs):
                Self.goMap(
                    pairs.compactMap { pair in
                        guard case .text(let key) = pair.key else { return nil }
                        return (key, JSONValue(pair.value))
                    })
            }
    }

    /// JSON has no infinity, which becomes a string.
    private static func float(_ value: Double) -> JSONValue {
        guard value.isFinite else { return .string(GoNumber.format(value)) }
        var out: [UInt8] = []
        JSONWriter.number(value, to: &out)
        return .number(String(decoding: out, as: UTF8.self))
    }

    /// An object as Go writes a map: sorted by key; of a repeated key the last one counts.
    static func goMap(_ members: [(String, JSONValue)]) -> JSONValue {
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
