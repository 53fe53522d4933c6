internal import AMConfig

/// An action of a Slack attachment: a button that opens a URL, or that notifies the app of the channel.
package struct SlackActionSection: Sendable, Hashable {
    /// The kind of action: `button`. Required.
    package var type = ""
    /// The label. Required.
    package var text = ""
    /// The URL that the button opens. If it is set, `name`, `value` and `confirm` are ignored.
    package var url = ""
    /// The color: `primary` or `danger`.
    package var style = ""
    /// The name that Slack sends to the app. Required, unless `url` is set.
    package var name = ""
    /// The value that Slack sends to the app.
    package var value = ""
    /// A confirmation dialog.
    package var confirmation: Confirmation?

    /// The question before the action is taken. All values are templates.
    package struct Confirmation: Sendable, Hashable {
        /// The question. Required.
        package var text = ""
        /// The title of the dialog.
        package var title = ""
        /// The label of the button that confirms.
        package var okText = ""
        /// The label of the button that cancels.
        package var dismissText = ""
    }

    private init() {}

    /// Source: config/notifiers.go SlackAction.
    static let section = Section(
        "config.plain", zero: SlackActionSection(),
        fields: [
            Field("type", \.type, .template), Field("text", \.text, .template),
            Field("url", \.url, .template), Field("style", \.style, .template),
            Field("name", \.name, .template), Field("value", \.value, .template),
            Field("confirm", \.confirmation, .optional(Confirmation.section.type)),
        ]
    ) { (action, _) throws(ConfigError) in
        if action.type.isEmpty { throw ConfigError("missing type in Slack action configuration") }
        if action.text.isEmpty { throw ConfigError("missing text in Slack action configuration") }
        if !action.url.isEmpty {
            // An action with a URL has no other effect.
            action.name = ""
            action.value = ""
            action.confirmation = nil
        } else if action.name.isEmpty {
            throw ConfigError("missing name or url in Slack action configuration")
        }
    }
}

extension SlackActionSection.Confirmation {
    /// Source: config/notifiers.go SlackConfirmationField.
    fileprivate static let section = Section(
        "config.plain", zero: SlackActionSection.Confirmation(),
        fields: [
            Field("text", \.text, .template), Field("title", \.title, .template),
            Field("ok_text", \.okText, .template), Field("dismiss_text", \.dismissText, .template),
        ]
    ) { (confirmation, _) throws(ConfigError) in
        if confirmation.text.isEmpty {
            throw ConfigError("missing text in Slack confirmation configuration")
        }
    }
}
