internal import AMConfig
internal import AMTemplate
internal import AMText

/// A secret that is a template. It is in the configuration, or in a file that is read at each attempt.
enum SecretText: Sendable {
    /// When white space around the content of a file is removed.
    enum Trimming: Sendable {
        /// Before the content is rendered.
        case content
        /// After the content is rendered.
        case result
    }

    case text(MessageTemplate)
    /// A path. Templates in the file may call those of the set.
    case file(String, Trimming, TemplateSet)

    /// The text in the configuration wins over the file.
    init(_ secret: Secret, file: String, _ trimming: Trimming, _ resources: IntegrationResources) {
        self =
            secret.isEmpty && !file.isEmpty
            ? .file(file, trimming, resources.templates) : .text(resources.text(secret.revealed).asSecret())
    }

    /// The current template.
    /// - Parameter refusal: The beginning of the error text if the file cannot be read.
    /// Throws: the file cannot be read; retried only if it hangs.
    func template(_ context: IntegrationContext, refusal: String) async throws(DeliveryFailure)
        -> MessageTemplate
    {
        switch self {
        case .text(let template): return template
        case .file(let path, let trimming, let set):
            let content = try await context.secret(
                of: path, refusal: refusal, without: trimming == .content ? .whiteSpace : .lineEnds)
            return MessageTemplate(content, as: .text, in: set).asSecret()
        }
    }

    /// A rendered key as it is sent.
    func trimmed(_ rendered: String) -> String {
        if case .file(_, .result, _) = self { return rendered.trimmingWhiteSpace() }
        return rendered
    }
}

extension IntegrationContext {
    /// Reads a secret from a file.
    /// - Parameters:
    ///   - refusal: The beginning of the error text.
    ///   - padding: What is removed around the secret.
    /// Throws: the file cannot be read; retried only if it hangs.
    func secret(
        of path: String, refusal: String, without padding: SecretFileText.Padding = .whiteSpace
    ) async throws(DeliveryFailure) -> String {
        switch await readFile(path) {
        case .success(let bytes): return SecretFileText.secret(in: bytes, without: padding)
        case .failure(let failure): throw DeliveryFailure(refusal + failure.text, mayRetry: failure.isTimeout)
        }
    }
}
