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

    /// The current template.
    /// - Parameter errorPrefix: The beginning of the error message if the file cannot be read.
    /// - Throws: An error if the file cannot be read. Only a timeout is retryable.
    @inline(never)
    func template(_ context: IntegrationContext, errorPrefix: String) async throws(DeliveryFailure)
        -> MessageTemplate
    {
        switch self {
        case .text(let template): return template
        case .file(let path, let set):
            let content = try await context.secret(of: path, errorPrefix: errorPrefix)
            return MessageTemplate(content, as: .text, in: set).asSecret()
        }
    }
}

extension IntegrationContext {
    /// Reads a secret from a file.
    /// - Parameter errorPrefix: The beginning of the error message.
    /// - Throws: An error if the file cannot be read. Only a timeout is retryable.
    @inline(never)
    func secret(of path: String, errorPrefix: String) async throws(DeliveryFailure) -> String {
        switch await readFile(path).secret(of: path) {
        case .success(let secret): return secret
        case .failure(let failure):
            throw DeliveryFailure(errorPrefix + failure.text, mayRetry: failure.isTimeout)
        }
    }
}

extension Result where Success == [UInt8], Failure == TextFailure {
    /// The secret in the file that was read from `path`.
    func secret(of path: String, without padding: SecretFileText.Padding = .whiteSpace) -> Result<
        String, TextFailure
    > {
        flatMap {
            SecretFileText.secret(in: $0, of: path, without: padding).mapError { TextFailure($0.text) }
        }
    }
}
