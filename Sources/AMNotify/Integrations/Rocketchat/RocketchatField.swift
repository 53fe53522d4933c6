internal import AMConfig

/// A field of a message to Rocket.Chat.
package struct RocketchatField: Sendable, Hashable {
    /// Whether the field may be shown next to another field. Default: `short_fields`.
    package var isShort: Bool?
    /// The title.
    package var title = ""
    /// The text.
    package var value = ""

    /// Source: config/notifiers.go RocketchatAttachmentField, whose keys are the names in lower case.
    static let section = Section.bare(
        "config.RocketchatAttachmentField", zero: RocketchatField(),
        fields: [
            Field("short", \.isShort, .optional(.bool), print: .always),
            Field("title", \.title, .template, print: .always),
            Field("value", \.value, .template, print: .always),
        ])
}

/// A button below a message to Rocket.Chat.
package struct RocketchatAction: Sendable, Hashable {
    /// Has no effect: all actions are buttons.
    package var type = ""
    /// The label.
    package var text = ""
    /// The URL that the button opens.
    package var url = ""
    /// The message that the button posts.
    package var message = ""
    /// Has no effect.
    package var imageURL = ""
    /// Has no effect.
    package var isWebView = false
    /// Has no effect.
    package var webViewHeightRatio = ""
    /// Has no effect.
    package var isMessageInChatWindow = false
    /// Has no effect.
    package var messageProcessingType = ""

    /// Source: config/notifiers.go RocketchatAttachmentAction, whose keys are the names in lower case.
    static let section = Section.bare(
        "config.RocketchatAttachmentAction", zero: RocketchatAction(),
        fields: [
            Field("type", \.type, .string, print: .always),
            Field("text", \.text, .template, print: .always),
            Field("url", \.url, .template, print: .always),
            Field("imageurl", \.imageURL, .string, print: .always),
            Field("iswebview", \.isWebView, .bool, print: .always),
            Field("webviewheightratio", \.webViewHeightRatio, .string, print: .always),
            Field("msg", \.message, .template, print: .always),
            Field("msginchatwindow", \.isMessageInChatWindow, .bool, print: .always),
            Field("msgprocessingtype", \.messageProcessingType, .string, print: .always),
        ])
}
