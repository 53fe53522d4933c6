internal import AMConfig
internal import AMTemplate
internal import AMText

/// A secret that is a template. It is in the configuration, or in a file that is read at each attempt.
enum SecretText: Sendable {
    case text(MessageTemplate)
    /// The path of a file with the template, and the named templates that it may call.
    case file(String, TemplateSet)

    /// The text in the configuration takes precedence over the file.
    init(_ secret: Secret, file: String, _ resources: IntegrationResources) {
        switch SecretAddress(secret, file: file) {
        case .url(let text): self = .text(resources.text(text).asSecret())
        case .file(let path): self = .file(path, resources.templates)
        }
    }

    /// Nil if the secret is in the configuration.
    var path: String? { if case .file(let path, _) = self { path } else { nil } }

    /// - Throws: The errors of `SecretValues.content`.
    func template(in secrets: SecretValues, errorPrefix: String) throws(DeliveryFailure) -> MessageTemplate {
        switch self {
        case .text(let template): template
        case .file(let path, let set):
            MessageTemplate(try secrets.content(of: path, errorPrefix: errorPrefix), as: .text, in: set)
                .asSecret()
        }
    }
}
