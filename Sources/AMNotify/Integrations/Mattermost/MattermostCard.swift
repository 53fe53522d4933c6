internal import AMConfig
internal import AMText

/// An attachment with its templates compiled.
struct MattermostCard: Sendable {
    private enum Part: Sendable {
        /// If its template fails, the status and the group's labels replace it.
        case title(String, MessageTemplate)
        /// If its template fails, the fallback text (`PlainMessage`) replaces it.
        case text(String, MessageTemplate)
        /// Left out if its template fails.
        case detail(String, MessageTemplate)
        case fields([(title: MessageTemplate, value: MessageTemplate, isShort: Bool?)])
    }

    /// In the order in which they appear in the JSON.
    private let parts: [Part]

    init(_ attachment: MattermostAttachment, _ resources: IntegrationResources) {
        let fields = attachment.fields.compactMap { $0 }
        parts = [
            .title("fallback", resources.text(attachment.fallback)),
            .detail("color", resources.text(attachment.color)),
            .text("pretext", resources.text(attachment.pretext)),
            .text("text", resources.text(attachment.text)),
            .detail("author_name", resources.text(attachment.authorName)),
            .detail("author_link", resources.text(attachment.authorLink)),
            .detail("author_icon", resources.text(attachment.authorIcon)),
            .title("title", resources.text(attachment.title)),
            .detail("title_link", resources.text(attachment.titleLink)),
            .fields(fields.map { (resources.text($0.title), resources.text($0.value), $0.isShort) }),
            .detail("thumb_url", resources.text(attachment.thumbURL)),
            .detail("footer", resources.text(attachment.footer)),
            .detail("footer_icon", resources.text(attachment.footerIcon)),
            .detail("image_url", resources.text(attachment.imageURL)),
        ]
    }

    /// - Parameter fit: Shortens the rendered text of one field, given its template.
    func object(_ rendering: Rendering, fit: (String, MessageTemplate) -> String) -> JSONObject {
        func optional(_ template: MessageTemplate, _ key: String) -> String {
            fit(rendering.optional(template, key), template)
        }
        var object = JSONObject()
        for part in parts {
            switch part {
            case .title(let key, let template):
                object.textIfAny(key, fit(rendering.title(template, key), template))
            case .text(let key, let template):
                object.textIfAny(key, fit(rendering.message(template, key), template))
            case .detail(let key, let template): object.textIfAny(key, optional(template, key))
            case .fields(let list):
                var objects: [JSONObject] = []
                for (index, item) in list.enumerated() {
                    var field = JSONObject()
                    field.text("title", optional(item.title, "fields[\(index)].title"))
                    field.text("value", optional(item.value, "fields[\(index)].value"))
                    if let isShort = item.isShort { field.bool("short", isShort) }
                    objects.append(field)
                }
                if !objects.isEmpty { object.objects("fields", objects) }
            }
        }
        return object
    }
}
