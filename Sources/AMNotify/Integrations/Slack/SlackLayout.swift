internal import AMConfig
internal import AMModel
internal import AMText

/// What a notification looks like in Slack.
struct SlackLayout: Sendable {
    private let title, titleLink, pretext, text, messageText, fallback, callbackID: MessageTemplate
    private let imageURL, thumbURL, footer, color: MessageTemplate
    private let channel, username, iconEmoji, iconURL: MessageTemplate
    private let fields: [FieldLayout]
    private let actions: [ActionLayout]
    private let blocks: SlackBlocks?
    private let markdownIn: [String]
    private let linksNames: Bool

    private struct FieldLayout: Sendable {
        let title, value: MessageTemplate
        let isShort: Bool
    }

    private struct ActionLayout: Sendable {
        let type, text, url, style, name, value: MessageTemplate
        let confirmation: ConfirmationLayout?
    }

    private struct ConfirmationLayout: Sendable {
        let text, title, okText, dismissText: MessageTemplate
    }

    /// The maximum length of the title, in Unicode scalars.
    private static let maxTitleLength = 1024
    /// How much of an attachment's text Slack shows, in bytes. The limit is not documented, and compatible chats
    /// show more, so the text is not cut. Source: StackStorm/hubot-stackstorm, issue 108.
    private static let shownTextBytes: Int = 8_000

    init(_ section: SlackSection, _ resources: IntegrationResources) {
        title = resources.text(section.title)
        titleLink = resources.text(section.titleLink)
        pretext = resources.text(section.pretext)
        text = resources.text(section.text)
        messageText = resources.text(section.messageText)
        fallback = resources.text(section.fallback)
        callbackID = resources.text(section.callbackID)
        imageURL = resources.text(section.imageURL)
        thumbURL = resources.text(section.thumbURL)
        footer = resources.text(section.footer)
        color = resources.text(section.color)
        channel = resources.text(section.channel)
        username = resources.text(section.username)
        iconEmoji = resources.text(section.iconEmoji)
        iconURL = resources.text(section.iconURL)
        fields = section.fields.compactMap(\.self).map {
            FieldLayout(
                title: resources.text($0.title), value: resources.text($0.value),
                isShort: $0.isShort ?? section.shortFields)
        }
        actions = section.actions.compactMap(\.self).map { Self.action($0, resources) }
        blocks = SlackBlocks(section.blocks, resources)
        markdownIn = section.markdownIn.isEmpty ? ["fallback", "pretext", "text"] : section.markdownIn
        linksNames = section.linksNames
    }

    private static func action(_ action: SlackActionSection, _ resources: IntegrationResources)
        -> ActionLayout
    {
        ActionLayout(
            type: resources.text(action.type), text: resources.text(action.text),
            url: resources.text(action.url),
            style: resources.text(action.style), name: resources.text(action.name),
            value: resources.text(action.value),
            confirmation: action.confirmation.map {
                ConfirmationLayout(
                    text: resources.text($0.text), title: resources.text($0.title),
                    okText: resources.text($0.okText),
                    dismissText: resources.text($0.dismissText))
            })
    }

    /// Renders the message. It is sent even if a template fails, including `channel`, because a webhook has a
    /// default channel.
    func message(_ rendering: Rendering) -> SlackMessage {
        let body = rendering.message(text, "text")
        var attachment = self.attachment(rendering, text: body)
        let post = rendering.message(messageText, "message_text")
        let shown = rendering.factsIfBlank(body, of: text, beside: [post] + attachment.attachmentContent)
        if shown != body { attachment = self.attachment(rendering.withoutReports, text: shown) }
        let button = rendering.notification.buttonToken.map {
            [SlackButton.attachment(token: $0, label: rendering.notification.buttonLabel)]
        }
        var message = SlackMessage(
            channel: rendering.optional(channel, "channel"),
            username: rendering.optional(username, "username"),
            iconEmoji: rendering.optional(iconEmoji, "icon_emoji"),
            iconURL: rendering.optional(iconURL, "icon_url"), linksNames: linksNames,
            text: post, attachments: [attachment] + (button ?? []))
        if blocks != nil || SlackFirstMessage.mayHaveBlocks(rendering.notification) {
            message.blocks = blocks?.rendered(rendering) ?? []
            message.preview = preview(rendering.withoutReports)
        }
        return message
    }

    private func preview(_ rendering: Rendering) -> String {
        let text = rendering.title(fallback, "fallback")
        return rendering.isBlank(text) ? rendering.mainTitle(title, "title") : text
    }

    private func attachment(_ rendering: Rendering, text: String) -> JSONObject {
        let title = rendering.cut(
            rendering.title(title, "title"), toRunes: Self.maxTitleLength, warning: "Truncated title")
        var attachment = JSONObject()
        attachment.textIfAny("title", title)
        attachment.textIfAny("title_link", rendering.optional(titleLink, "title_link"))
        attachment.textIfAny("pretext", rendering.message(pretext, "pretext"))
        attachment.text("text", rendering.withRemarkFirst(text, ifOver: Self.shownTextBytes))
        attachment.text("fallback", rendering.title(fallback, "fallback"))
        attachment.text("callback_id", rendering.optional(callbackID, "callback_id"))
        let fields = fields.enumerated().map { Self.object($1, "fields[\($0)]", rendering) }
        if !fields.isEmpty { attachment.objects("fields", fields) }
        let actions = actions.enumerated().map { Self.object($1, "actions[\($0)]", rendering) }
        if !actions.isEmpty { attachment.objects("actions", actions) }
        attachment.textIfAny("image_url", rendering.optional(imageURL, "image_url"))
        attachment.textIfAny("thumb_url", rendering.optional(thumbURL, "thumb_url"))
        attachment.text("footer", rendering.optional(footer, "footer"))
        attachment.textIfAny("color", rendering.optional(color, "color"))
        attachment.texts("mrkdwn_in", markdownIn)
        return attachment
    }

    private static func object(
        _ field: FieldLayout, _ key: String, _ rendering: Rendering
    ) -> JSONObject {
        var object = JSONObject()
        object.text("title", rendering.optional(field.title, "\(key).title"))
        object.text("value", rendering.optional(field.value, "\(key).value"))
        object.bool("short", field.isShort)
        return object
    }

    private static func object(
        _ action: ActionLayout, _ key: String, _ rendering: Rendering
    ) -> JSONObject {
        var object = JSONObject()
        object.textIfAny("type", rendering.optional(action.type, "\(key).type"))
        object.textIfAny("text", rendering.optional(action.text, "\(key).text"))
        object.textIfAny("url", rendering.optional(action.url, "\(key).url"))
        object.textIfAny("style", rendering.optional(action.style, "\(key).style"))
        object.textIfAny("name", rendering.optional(action.name, "\(key).name"))
        object.textIfAny("value", rendering.optional(action.value, "\(key).value"))
        if let asked = action.confirmation {
            var confirmation = JSONObject()
            confirmation.textIfAny("text", rendering.optional(asked.text, "\(key).confirm.text"))
            confirmation.textIfAny("title", rendering.optional(asked.title, "\(key).confirm.title"))
            confirmation.textIfAny("ok_text", rendering.optional(asked.okText, "\(key).confirm.ok_text"))
            confirmation.textIfAny(
                "dismiss_text", rendering.optional(asked.dismissText, "\(key).confirm.dismiss_text"))
            object.object("confirm", confirmation)
        }
        return object
    }
}
