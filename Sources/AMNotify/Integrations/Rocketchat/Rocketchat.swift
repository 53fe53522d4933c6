internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Posts each notification as a message to a channel of Rocket.Chat.
///
/// Responses follow `StatusRule`, and a 2xx must also report a success.
package final class Rocketchat: Integration {
    /// The templates of a field.
    private struct FieldTemplates: Sendable {
        let isShort: Bool
        let title: MessageTemplate
        let value: MessageTemplate
    }

    /// The templates of a button.
    private struct ActionTemplates: Sendable {
        let text: MessageTemplate
        let url: MessageTemplate
        let message: MessageTemplate
    }

    private let url: String
    private let client: HTTPClientOptions
    /// A file that is not text fails the deliveries, not the configuration.
    private let token: Result<String, DeliveryFailure>
    private let tokenID: Result<String, DeliveryFailure>
    private let templates: [String: MessageTemplate]
    private let hasDefaultColor: Bool
    private let fields: [FieldTemplates]
    private let actions: [ActionTemplates]

    /// The default of Rocket.Chat's `Message_MaxAllowedSize`, in UTF-16 code units. Administrators can raise
    /// it, so a message is shortened only after the server has rejected it.
    private static let defaultMaxText = 5_000

    /// Files with tokens are read here, once.
    init(_ section: RocketchatSection, _ resources: IntegrationResources) throws(ConfigError) {
        guard let server = section.apiURL else {
            // Alertmanager crashes if the URL is null, so this error message is our own.
            throw ConfigError("rocketchat_configs: there is no api_url")
        }
        url = server.joined("api/v1/chat.postMessage").text
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        token = try Self.secret(section.token, section.tokenFile, resources)
        tokenID = try Self.secret(section.tokenID, section.tokenIDFile, resources)
        templates = [
            "channel": resources.text(section.channel), "color": resources.text(section.color),
            "title": resources.text(section.title), "title_link": resources.text(section.titleLink),
            "text": resources.text(section.text), "emoji": resources.text(section.emoji),
            "avatar": resources.text(section.iconURL), "image_url": resources.text(section.imageURL),
            "thumb_url": resources.text(section.thumbURL),
            "message_text": resources.text(section.messageText),
        ]
        hasDefaultColor = section.color == RocketchatSection.defaultColor
        fields = section.fields.compactMap { $0 }.map { field in
            FieldTemplates(
                isShort: field.isShort ?? section.shortFields, title: resources.text(field.title),
                value: resources.text(field.value))
        }
        actions = section.actions.compactMap { $0 }.map { action in
            ActionTemplates(
                text: resources.text(action.text), url: resources.text(action.url),
                message: resources.text(action.message))
        }
    }

    private static func secret(
        _ inline: Secret?, _ file: String, _ resources: IntegrationResources
    ) throws(ConfigError) -> Result<String, DeliveryFailure> {
        if let inline { return .success(inline.revealed) }
        do throws(FileAccess.Failure) {
            return SecretFileText.secret(in: try resources.files.read(file), of: file)
                .mapError { DeliveryFailure($0.text + ", and reload", mayRetry: false) }
        } catch {
            throw ConfigError("could not read \(file): \(error.text)")
        }
    }

    /// Source: notify/rocketchat/rocketchat.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: .markdown)
        let channel =
            try templates["channel"].map { (template) throws(DeliveryFailure) in
                try rendering.required(template, "channel")
            } ?? ""
        let sender = AttemptHTTPClient(notification, over: context, by: client)
        let headers: [HTTPFields.Field] = [
            .init("X-Auth-Token", try token.get()), .init("X-User-Id", try tokenID.get()),
        ]
        var response = try await sender.post(body(rendering, channel, maxText: .max), to: url, headers)
        if (try? JSONValue(parsing: response.body))?["error"]?.string == "error-message-size-exceeded" {
            rendering.warn("Truncated message", [LogField("group_key", notification.groupKey)])
            let shortened = body(rendering.withoutReports, channel, maxText: Self.defaultMaxText)
            response = try await sender.post(shortened, to: url, headers)
        }
        do throws(DeliveryFailure) {
            try StatusRule.check(response)
            try Self.checkSuccess(response.body)
        } catch {
            throw error.prefixed("channel \(Quote.quote(channel)): ")
        }
        return Receipt()
    }

    private func body(_ rendering: Rendering, _ channel: String, maxText: Int) -> [UInt8] {
        func message(_ key: String, above attachment: JSONObject? = nil) -> String {
            guard let template = templates[key] else { return "" }
            var text = rendering.message(template, key)
            if let attachment {
                text = rendering.factsIfBlank(text, of: template, beside: attachment.attachmentContent)
            }
            return rendering.fitted(text, of: template) {
                $0.utf16.count <= maxText
            }
        }
        func optional(_ name: String, _ key: String) -> String {
            templates[name].map { rendering.optional($0, key) } ?? ""
        }
        func link(_ key: String) -> String { templates[key].map { Self.link($0, key, rendering) } ?? "" }
        let title = templates["title"].map { rendering.title($0, "title") } ?? ""
        var attachment = JSONObject()
        attachment.textIfAny(
            "title", rendering.cut(title, toRunes: 1024, warning: "Truncated title"))
        attachment.textIfAny("title_link", link("title_link"))
        attachment.textIfAny("text", message("text"))
        for key in ["image_url", "thumb_url"] { attachment.textIfAny(key, link(key)) }
        let color = rendering.notification.color(
            firing: "red", acknowledged: "orange", handover: "blue", resolved: "green")
        attachment.textIfAny("color", hasDefaultColor ? color : optional("color", "color"))
        let fields = fieldObjects(rendering)
        if !fields.isEmpty { attachment.objects("fields", fields) }
        if !actions.isEmpty { attachment.objects("actions", actionObjects(rendering)) }
        var body = JSONObject()
        body.textIfAny("channel", channel)
        body.textIfAny("text", message("message_text", above: attachment))
        body.textIfAny("emoji", optional("emoji", "emoji"))
        body.textIfAny("avatar", optional("avatar", "icon_url"))
        body.objects("attachments", [attachment])
        return body.body()
    }

    /// Renders a link, or returns an empty string if Rocket.Chat would reject the message because of it, as
    /// for a relative generator URL. Source: Rocket.Chat, sendMessage.ts validFullURLParam.
    private static func link(_ template: MessageTemplate, _ field: String, _ rendering: Rendering) -> String {
        let url = rendering.optional(template, field)
        let accepted = ["http://", "https://", "data:", "/file-upload/"]
        if url.isEmpty || accepted.contains(where: url.lowercased().hasPrefix) { return url }
        rendering.warn("Omitted a link that is not an HTTP URL", [LogField("field", field)])
        return ""
    }

    /// Since version 8, Rocket.Chat rejects the message if a field lacks its title or its value.
    private func fieldObjects(_ rendering: Rendering) -> [JSONObject] {
        fields.enumerated().compactMap { index, field in
            let title = rendering.optional(field.title, "fields[\(index)].title")
            let value = rendering.optional(field.value, "fields[\(index)].value")
            guard !value.isEmpty else { return nil }
            var object = JSONObject()
            object.bool("short", field.isShort)
            object.text("title", title.isEmpty ? "-" : title)
            object.text("value", value)
            return object
        }
    }

    private func actionObjects(_ rendering: Rendering) -> [JSONObject] {
        actions.enumerated().map { index, action in
            let key = "actions[\(index)]"
            var object = JSONObject()
            object.text("type", "button")
            object.textIfAny("text", rendering.optional(action.text, "\(key).text"))
            object.textIfAny("url", Self.link(action.url, "\(key).url", rendering))
            object.bool("is_webview", false)
            object.textIfAny("msg", rendering.optional(action.message, "\(key).msg"))
            object.bool("msg_in_chat_window", false)
            return object
        }
    }

    /// Checks that a response reports a success.
    private static func checkSuccess(_ body: [UInt8]) throws(DeliveryFailure) {
        let json: JSONValue
        do throws(JSONError) {
            json = try JSONValue(parsing: body)
        } catch {
            let shown = Quote.quote(String(decoding: body, as: UTF8.self))
            throw DeliveryFailure(
                "could not unmarshal JSON response \(shown): \(error.text)", mayRetry: true,
                reason: .clientError)
        }
        guard json.object != nil else {
            let shown = Quote.quote(String(decoding: body, as: UTF8.self))
            throw DeliveryFailure(
                "could not unmarshal JSON response \(shown): json: cannot unmarshal \(json.kindName) "
                    + "into Go value of type rocketchat.response",
                mayRetry: true, reason: .clientError)
        }
        if json["success"]?.bool != true {
            throw DeliveryFailure(
                "error response from Rocketchat: \(json["error"]?.string ?? "")", mayRetry: false,
                reason: .clientError)
        }
    }
}
