internal import CYAML

/// Chooses how a string is written. Source: yaml.v2 encode.go stringv.
enum YAMLScalarStyle {
    /// The preferred style for a string. libyaml adds quotes if the string or its context needs them.
    static func wanted(for text: String) -> yaml_scalar_style_t {
        if text.utf8.contains(0x0A) { return YAML_LITERAL_SCALAR_STYLE }
        let isString = YAMLScalar(plain: text) == .string
        return isString && !isSexagesimal(text) ? YAML_PLAIN_SCALAR_STYLE : YAML_DOUBLE_QUOTED_SCALAR_STYLE
    }

    /// Whether YAML 1.1 reads a string as a number to base 60,
    /// `[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?`.
    private static func isSexagesimal(_ text: String) -> Bool {
        var rest = Substring(text).utf8
        if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") {
            rest.removeFirst()
        }
        guard let first = rest.first, first >= 0x30, first <= 0x39 else { return false }
        rest = rest.drop { ($0 >= 0x30 && $0 <= 0x39) || $0 == UInt8(ascii: "_") }
        guard rest.first == UInt8(ascii: ":") else { return false }
        while rest.first == UInt8(ascii: ":") {
            rest.removeFirst()
            let digits = rest.prefix(2).prefix { $0 >= 0x30 && $0 <= 0x39 }
            guard let lead = digits.first, digits.count == 1 || lead <= UInt8(ascii: "5") else {
                return false
            }
            rest = rest.dropFirst(digits.count)
        }
        if rest.first == UInt8(ascii: ".") {
            rest = rest.dropFirst().drop { ($0 >= 0x30 && $0 <= 0x39) || $0 == UInt8(ascii: "_") }
        }
        return rest.isEmpty
    }
}
