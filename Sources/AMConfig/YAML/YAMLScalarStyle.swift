internal import AMText
internal import CYAML

/// Chooses how a string is written. Source: yaml.v2 encode.go stringv.
enum YAMLScalarStyle {
    /// The preferred style for a string. libyaml adds quotes if the string or its context needs them.
    static func wanted(for text: String) -> yaml_scalar_style_t {
        if text.utf8.contains(0x0A) { return YAML_LITERAL_SCALAR_STYLE }
        let isString = YAMLScalar(plain: text) == .string
        return isString && !isSexagesimal(text) ? YAML_PLAIN_SCALAR_STYLE : YAML_DOUBLE_QUOTED_SCALAR_STYLE
    }

    private static let sexagesimal: Regexp? = try? Regexp(#"[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?"#)

    /// Whether YAML 1.1 reads a string as a number to base 60, such as `12:30`.
    private static func isSexagesimal(_ text: String) -> Bool {
        text.utf8.contains(UInt8(ascii: ":")) && sexagesimal?.matchesWhole(text) == true
    }
}
