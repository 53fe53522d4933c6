internal import AMConfig
internal import AMText

/// How the output of a template in `payload`, `details` or `fields` becomes a JSON value.
enum OutputReading: Sendable {
    /// It stays a string.
    case text
    /// It is parsed as YAML, as in Alertmanager: `+12` becomes a number, and `Disk full: 97%` a map. A string is
    /// kept verbatim, except that a JSON string is unquoted.
    case yaml
    /// JSON stays JSON. YAML counts only if it is probably intended, and nothing of it is dropped.
    case lossless

    /// Real messages have about ten levels.
    private static let maxJSONDepth: Int = 100

    func value(of output: String, from template: MessageTemplate) -> JSONValue {
        switch self {
        case .text: .string(output)
        case .yaml: Self.parsedAsYAML(output)
        case .lossless: Self.parsedWithoutLoss(output, from: template) ?? .string(output)
        }
    }

    private static func parsedAsYAML(_ output: String) -> JSONValue {
        guard let value = YAMLValue.reading(output) else { return .string(output) }
        if case .text = value, (try? JSONValue(parsing: Array(output.utf8))) == nil { return .string(output) }
        return JSONValue(value)
    }

    /// Returns nil if the output is text.
    private static func parsedWithoutLoss(_ output: String, from template: MessageTemplate) -> JSONValue? {
        let trimmed: String = output.trimmingWhiteSpace()
        if trimmed.isEmpty { return JSONValue.null }
        if let json = try? JSONValue(parsing: Array(output.utf8), maximumDepth: maxJSONDepth) {
            // A commit such as `12e4567` is a valid number, but overflows in the receiver's parser.
            return json.double?.isFinite == false ? nil : sortingKeys(json)
        }
        let hasSeveralLines: Bool = template.source.trimmingWhiteSpace().utf8.contains(UInt8(ascii: "\n"))
        guard hasSeveralLines || ["{", "[", "- "].contains(where: { trimmed.hasPrefix($0) }),
            let value = YAMLValue.reading(output, mustBeWhole: true), hasOnlyTextKeys(value)
        else { return nil }
        switch value {
        case .list, .map: return JSONValue(value)
        default: return nil
        }
    }

    /// Alertmanager sends the members in this order.
    private static func sortingKeys(_ json: JSONValue) -> JSONValue {
        switch json {
        case .array(let elements): .array(elements.map(sortingKeys))
        case .object(let members): JSONValue.goMap(members.map { ($0.0, sortingKeys($0.1)) })
        default: json
        }
    }

    /// The conversion to JSON drops other keys with their values, as in `404: 17 requests`.
    private static func hasOnlyTextKeys(_ value: YAMLValue) -> Bool {
        switch value {
        case .list(let values): return values.allSatisfy(hasOnlyTextKeys)
        case .map(let pairs):
            return pairs.allSatisfy { pair in
                guard case .text = pair.key else { return false }
                return hasOnlyTextKeys(pair.value)
            }
        default: return true
        }
    }
}
