package import AMConfig
internal import AMText

/// What a dry run hides. Several dry runs can share it.
package struct DryRunSecrets: Sendable {
    /// Hides the values of secret settings.
    private(set) var declared: SecretRedactor
    /// Also hides variables, and values with the name of a secret. These may be ordinary words of a message.
    private(set) var all: SecretRedactor

    /// - Parameter masked: All that the status hides. A short value is not searched for, unless it is `declared`.
    package init(_ declared: [Secret], masked: [Secret] = []) {
        self.declared = SecretRedactor(declared)
        all = self.declared.hiding(masked.filter { $0.revealed.utf8.count >= Secret.minRedactedLength })
    }

    package init<Built>(of configuration: Configuration<Built>) {
        self.init(configuration.declaredSecrets, masked: configuration.maskedValues.value)
    }

    /// A copy with the secrets that an attempt has read or rendered.
    func adding(_ secrets: [Secret]) -> DryRunSecrets {
        var copy: DryRunSecrets = self
        (copy.declared, copy.all) = (declared.hiding(secrets), all.hiding(secrets))
        return copy
    }
}
