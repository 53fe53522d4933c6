/// The input of an HTML escaper: a value as a string, and whether the template has marked it as safe HTML or
/// a safe URL.
/// Source: Go html/template content.go.
struct SafeText {
    /// The context in which the text needs no escaping.
    enum Kind {
        /// Not marked, so it is always escaped.
        case plain
        /// HTML, marked by `safeHtml`.
        case html
        /// A URL, marked by `safeUrl`.
        case url
    }

    let text: TemplateText
    let kind: Kind
    /// The maximum size of the escaped text, in bytes.
    let limit: Int

    /// Converts the arguments of an escaper to a string. A single string stays marked as safe if it was.
    /// Other values are joined as by `print`, without the missing ones, and the result is not marked.
    /// Source: Go html/template content.go stringify.
    init(_ values: [TemplateValue], limit: Int) {
        self.limit = limit
        if values.count == 1, case .string(let text, let type) = values[0] {
            let kind: Kind? =
                if type === TemplateType.html {
                    .html
                } else if type === TemplateType.url {
                    .url
                } else { type.traits.text == nil ? .plain : nil }
            if let kind {
                (self.text, self.kind) = (text, kind)
                return
            }
        }
        var present: [TemplateValue] = []
        for value in values {
            switch value {
            case .nothing, .null: break
            default: present.append(Self.dereferenced(value))
            }
        }
        text = GoFormat.sprint(present, limit: limit)
        kind = .plain
    }

    /// The target of a pointer, unless the pointer has its own `String` method.
    static func dereferenced(_ value: TemplateValue) -> TemplateValue {
        guard case .pointer(let object) = value, object.type.traits.text == nil else { return value }
        return .object(object)
    }
}
