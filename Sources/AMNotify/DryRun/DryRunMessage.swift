internal import AMMessages
internal import AMText

/// The fields of one request or email of a dry run.
package struct DryRunMessage: Sendable {
    package struct Field: Sendable, Equatable {
        /// The field's path, such as `payload.summary`, `attachments[0].title`, `subject` or
        /// `header.content-type`.
        package let path: String
        /// The value as it would be sent, for comparisons only. A JSON number or boolean is given as its JSON
        /// text.
        package let revealed: String
        /// The value with secrets hidden, for output.
        package fileprivate(set) var redacted: String = SecretRedactor.mask
        /// Whether the field is message content. False for the URL, request headers, and a raw body that is
        /// also split into fields.
        package let isContent: Bool
        /// Whether the whole value is that of a secret setting, such as a token or the topic of ntfy.
        package fileprivate(set) var isSecret: Bool = false

        init(_ path: String, _ value: String, isContent: Bool = true) {
            self.path = path
            revealed = value
            self.isContent = isContent
        }
    }

    /// All fields, in the order in which they are written.
    package let fields: [Field]

    private init(_ fields: [Field], _ secrets: DryRunSecrets) {
        self.fields = fields.map { field in
            var field: Field = field
            field.redacted = secrets.all.hide(field.revealed)
            field.isSecret =
                field.redacted != field.revealed
                && secrets.declared.hide(field.revealed) == SecretRedactor.mask
            return field
        }
    }

    /// The fields are `url`, `method`, `header.NAME`, the raw `body`, and the values in the body if it is
    /// JSON or a form. If there is no body, the URL's query parameters are added instead.
    init(_ request: OutgoingRequest, _ secrets: DryRunSecrets) {
        var fields = [
            Field("method", request.method, isContent: false), Field("url", request.url, isContent: false),
        ]
        for header in request.headers.all {
            fields.append(Field("header.\(header.name.lowercased())", header.value, isContent: false))
        }
        let text = String(decoding: request.body, as: UTF8.self)
        let type = request.headers["Content-Type"] ?? ""
        var parts: [Field] = []
        // A body that is neither JSON nor a form stays a single field.
        if let json = try? JSONValue(parsing: request.body), json.isCollection {
            Self.add(json, at: "", to: &parts)
        } else if type.hasPrefix("application/x-www-form-urlencoded") {
            parts = Self.parameters(text)
        } else if text.isEmpty, let question = request.url.firstIndex(of: "?") {
            parts = Self.parameters(String(request.url[request.url.index(after: question)...]))
        }
        let isRaw = parts.isEmpty && !text.isEmpty
        fields.append(Field("body", text, isContent: isRaw))
        self.init(fields + parts, secrets)
    }

    /// The fields are the headers by name, and the parts `text` and `html`.
    init(_ mail: DryRunMailServer, _ secrets: DryRunSecrets) {
        var fields = [
            Field("smarthost", "\(mail.server.host):\(mail.server.port)", isContent: false)
        ]
        let message = ParsedMail(mail.session.message)
        for header in message.headers {
            fields.append(
                Field(header.name.lowercased(), header.value, isContent: header.name == "Subject"))
        }
        for (name, type) in [("text", "text/plain"), ("html", "text/html")] {
            if let text = message.part(ofType: type) { fields.append(Field(name, text)) }
        }
        self.init(fields, secrets)
    }

    private static func add(_ value: JSONValue, at path: String, to fields: inout [Field]) {
        switch value {
        case .object(let members):
            for (key, member) in members {
                add(member, at: path.isEmpty ? key : "\(path).\(key)", to: &fields)
            }
        case .array(let elements):
            for (index, element) in elements.enumerated() {
                add(element, at: "\(path)[\(index)]", to: &fields)
            }
        case .string(let text): fields.append(Field(path, text))
        default:
            var bytes: [UInt8] = []
            value.append(to: &bytes)
            fields.append(Field(path, String(decoding: bytes, as: UTF8.self)))
        }
    }

    private static func parameters(_ query: String) -> [Field] {
        URLQuery.parse(query).parameters.map { Field($0.0, $0.1) }
    }
}

extension JSONValue {
    fileprivate var isCollection: Bool {
        switch self {
        case .array, .object: true
        default: false
        }
    }
}
