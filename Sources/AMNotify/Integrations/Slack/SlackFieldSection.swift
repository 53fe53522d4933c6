internal import AMConfig

/// A field of a Slack attachment: a title and a value, which may stand beside the next field.
package struct SlackFieldSection: Sendable, Hashable {
    /// The title. Required.
    package var title = ""
    /// The text. Required.
    package var value = ""
    /// Whether the field may be shown next to another field. Default: `short_fields`.
    package var isShort: Bool?

    private init() {}

    /// Source: config/notifiers.go SlackField.
    static let section = Section(
        "config.plain", zero: SlackFieldSection(),
        fields: [
            Field("title", \.title, .template), Field("value", \.value, .template),
            Field("short", \.isShort, .optional(.bool)),
        ]
    ) { (field, _) throws(ConfigError) in
        if field.title.isEmpty { throw ConfigError("missing title in Slack field configuration") }
        if field.value.isEmpty { throw ConfigError("missing value in Slack field configuration") }
    }
}
