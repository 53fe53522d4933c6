internal import AMConfig

/// An attachment of a Mattermost message. All strings are templates.
package struct MattermostAttachment: Sendable, Hashable {
    /// The plain text for clients that cannot show attachments.
    package var fallback = ""
    /// The color of the attachment's border.
    package var color = ""
    /// The text above the attachment.
    package var pretext = ""
    /// The text of the attachment.
    package var text = ""
    /// The name of the author.
    package var authorName = ""
    /// The URL that the author's name links to.
    package var authorLink = ""
    /// The URL of the author's icon.
    package var authorIcon = ""
    /// The title.
    package var title = ""
    /// The URL that the title links to.
    package var titleLink = ""
    /// Fields, shown as a table. Nil stands for a `null` in the YAML list, which is skipped.
    package var fields: [MattermostField?] = []
    /// The URL of a thumbnail next to the text.
    package var thumbURL = ""
    /// The footer.
    package var footer = ""
    /// The URL of the footer's icon.
    package var footerIcon = ""
    /// The URL of an image.
    package var imageURL = ""

    /// Source: notify/mattermost/config.go MattermostAttachment.
    static let section = Section.bare(
        "mattermost.MattermostAttachment", zero: MattermostAttachment(),
        fields: [
            Field("fallback", \.fallback, .template), Field("color", \.color, .template),
            Field("pretext", \.pretext, .template), Field("text", \.text, .template),
        ] + commonFields)

    /// The settings from `author_name` on, which `MattermostSection` has too.
    static let commonFields: [Field<MattermostAttachment>] = [
        Field("author_name", \.authorName, .template),
        Field("author_link", \.authorLink, .template),
        Field("author_icon", \.authorIcon, .template),
        Field("title", \.title, .template),
        Field("title_link", \.titleLink, .template),
        Field(
            "fields", \.fields,
            .list(.optional(MattermostField.section.type), named: "[]*mattermost.MattermostField")),
        Field("thumb_url", \.thumbURL, .template),
        Field("footer", \.footer, .template),
        Field("footer_icon", \.footerIcon, .template),
        Field("image_url", \.imageURL, .template),
    ]
}

/// A field of an attachment.
package struct MattermostField: Sendable, Hashable {
    /// The title. Required.
    package var title = ""
    /// The text. Required.
    package var value = ""
    /// Whether the field may be shown next to another field.
    package var isShort: Bool?

    /// Source: notify/mattermost/config.go MattermostField.
    static let section = Section(
        "mattermost.plain", zero: MattermostField(),
        fields: [
            Field("title", \.title, .template),
            Field("value", \.value, .template),
            Field("short", \.isShort, .optional(.bool)),
        ]
    ) { (field, _) throws(ConfigError) in
        if field.title.isEmpty { throw ConfigError("missing title in Mattermost field configuration") }
        if field.value.isEmpty { throw ConfigError("missing value in Mattermost field configuration") }
    }
}

/// The parts of a message besides its text.
package struct MattermostProps: Sendable, Hashable {
    /// The text of the card in the side bar, in Markdown.
    package var card = ""

    /// Source: notify/mattermost/config.go MattermostProps.
    static let section = Section.bare(
        "mattermost.MattermostProps", zero: MattermostProps(), fields: [Field("card", \.card, .template)])
}

/// The priority of a message.
package struct MattermostPriority: Sendable, Hashable {
    /// `urgent`, `important` or `standard`.
    package var priority = ""
    /// Whether readers are asked to acknowledge the message.
    package var isAckRequested = false
    /// Whether Mattermost repeats the notification until somebody reacts.
    package var isPersistent = false

    /// Source: notify/mattermost/config.go MattermostPriority.
    static let section = Section.bare(
        "mattermost.MattermostPriority", zero: MattermostPriority(),
        fields: [
            Field("priority", \.priority, .template),
            Field("requested_ack", \.isAckRequested, .bool),
            Field("persistent_notifications", \.isPersistent, .bool),
        ])
}
