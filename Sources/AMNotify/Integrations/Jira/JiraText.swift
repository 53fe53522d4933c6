internal import AMConfig

/// The summary or description of an issue, and whether later notifications update it.
package struct JiraText: Sendable, Hashable {
    /// The template for the text.
    package var template = ""
    /// Whether later notifications update this field in an existing issue. Default: `true`.
    package var isUpdated: Bool?

    init() {}

    /// Uses the built-in template of that name.
    init(standard name: String) { template = "{{ template \"\(name)\" . }}" }
}

extension JiraText {
    /// The setting is either a string, which is the template, or a mapping with `template` and
    /// `enable_update`.
    /// Source: notify/jira/config.go JiraFieldConfig.UnmarshalYAML.
    static let type = FieldType<JiraText>(
        name: mapping.typeName, zero: JiraText(), isEmpty: mapping.isEmpty, print: mapping.print,
        decode: { (index, value, decoding) throws(ConfigError) in
            guard decoding.node(index).kind == .scalar else {
                return try decoding.decode(index, into: &value, as: mapping.type)
            }
            return try decoding.decode(index, into: &value.template, as: .string)
        }
    ).walked { text, found in found.add(text.template, .text) }

    private static let mapping = Section.bare(
        "jira.plain", zero: JiraText(),
        fields: [
            Field("template", \.template, .string),
            Field("enable_update", \.isUpdated, .optional(.bool)),
        ])
}
