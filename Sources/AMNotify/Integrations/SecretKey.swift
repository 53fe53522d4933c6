import AMConfig
import AMText

/// A secret that is not a template. It is in the configuration under `KEY`, or in the file that `KEY_file`
/// names, which is read at each attempt.
struct SecretKey: Sendable {
    private let key: String
    private let secret: Secret
    private let file: String

    init(_ key: String, _ secret: Secret, file: String) {
        self.key = key
        self.secret = secret
        self.file = file
    }

    var isSet: Bool { !secret.isEmpty || !file.isEmpty }

    /// The inline secret, or nil if there is none. Also nil if it is `<secret>`, which replaces secrets in
    /// the configuration that a server shows.
    var written: String? {
        secret.isEmpty || secret.revealed == Secret.mask ? nil : SecretAddress(secret, file: "").written
    }

    /// Throws if both `KEY` and `KEY_file` are set, or if the secret is required and neither is set.
    func check(isRequired: Bool = false) throws(ConfigError) {
        if isRequired && !isSet { throw ConfigError("one of \(key) or \(key)_file must be configured") }
        if !secret.isEmpty && !file.isEmpty {
            throw ConfigError("at most one of \(key) & \(key)_file must be configured")
        }
    }

    /// Nil if the secret is in the configuration, or is not set.
    var path: String? { SecretAddress(secret, file: file).path }

    /// Returns the value without surrounding whitespace, or an empty string if neither key is set.
    /// - Throws: An error if the file is empty or cannot be read. Only a timeout is retryable.
    func value(in secrets: SecretValues) throws(DeliveryFailure) -> String {
        let text = try SecretAddress(secret, file: file).value(in: secrets, errorPrefix: "read \(key)_file: ")
        if text.isEmpty, !file.isEmpty {
            throw DeliveryFailure("read \(key)_file: \(file) is empty", mayRetry: false)
        }
        return text
    }
}
