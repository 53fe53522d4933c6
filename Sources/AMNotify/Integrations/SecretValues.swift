import AMText

/// The secret files of one attempt. `SecretAddress`, `SecretKey` and `SecretText` take their values from it.
struct SecretValues {
    private var contents: [String: String] = [:]
    /// The error of the first file that could not be read. The later ones are not tried, because they may hang too.
    private var failure: TextFailure?

    /// - Parameter paths: Nil for a secret that is in the configuration.
    init(reading paths: [String?], over context: IntegrationContext) async {
        for case let path? in paths where failure == nil && contents[path] == nil {
            switch await context.readFile(path).secret(of: path) {
            case .success(let secret): contents[path] = secret
            case .failure(let cause): failure = cause
            }
        }
    }

    /// - Parameter errorPrefix: The beginning of the error message.
    /// - Throws: An error if the file could not be read. Only a timeout is retryable.
    func content(of path: String, errorPrefix: String) throws(DeliveryFailure) -> String {
        if let content = contents[path] { return content }
        guard let failure else { preconditionFailure("A secret's file must be read before it is used.") }
        throw DeliveryFailure(errorPrefix + failure.text, mayRetry: failure.isTimeout)
    }
}

extension IntegrationContext {
    /// Reads one secret file, with the errors of `SecretValues.content`.
    func secret(of path: String, errorPrefix: String) async throws(DeliveryFailure) -> String {
        try await SecretValues(reading: [path], over: self).content(of: path, errorPrefix: errorPrefix)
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
