import AMText

/// A string in a webhook's `payload`, whose rendered output is parsed as YAML. Guesses whether the author
/// intended that.
struct PayloadString {
    /// The template.
    let source: String

    var hasActions: Bool { source.contains("{{") }

    /// Whether it inserts labels or annotations, whose values nobody knows in advance.
    var insertsValues: Bool { hasActions && (source.contains("Labels") || source.contains("Annotations")) }

    /// Whether it ends in an action that writes JSON.
    var writesJSON: Bool {
        let text = source.trimmingWhiteSpace()
        guard text.hasSuffix("}}"), let last = text.split(separator: "{{").last else { return false }
        return last.contains("toJson")
    }

    /// Returns the type, such as `a number`, to which YAML parsing has converted output that was probably
    /// meant as a string. Returns nil if it is still a string or is intentional JSON.
    func unintendedType(_ result: String, readAs value: JSONValue) -> String? {
        let form: String
        // `{{ len .Alerts }}` is a number on purpose. `'007'` and the value of a label are not.
        var mayBeMeant = hasActions && !insertsValues
        switch value {
        case .string: return nil
        case .null: form = "null"
        case .bool: form = "a boolean"
        case .number: form = "a number"
        case .array: (form, mayBeMeant) = ("a list", true)
        case .object: (form, mayBeMeant) = ("an object", true)
        }
        guard mayBeMeant || writesJSON else { return form }
        return (try? JSONValue(parsing: Array(result.utf8))) == nil ? form : nil
    }
}
