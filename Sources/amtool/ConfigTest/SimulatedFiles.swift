import AMConfig
import AMCore
import AMText

/// The files that integrations read in a simulation. Files with secrets may be missing, as on a machine for
/// tests. TLS files are not read, because a simulation makes no connection.
struct SimulatedFiles: Sendable {
    /// The contents of a missing file. Valid both as a URL and as a token.
    private static let placeholder: String = "http://made-up.invalid/"
    /// The settings that require another form, by the kind of their integration. A placeholder is redacted
    /// like any secret, so a short one such as `1` would also hide parts of the messages.
    private static let specialPlaceholders: [String: (setting: String, text: String)] = [
        "ntfy": ("topic_file", "made-up-topic"), "telegram": ("chat_id_file", "7070707070707"),
        "webhook": ("signing_secret_file", "whsec_bWFkZS11cCBzaWduaW5nIGtleQ=="),
    ]
    /// The contents of TLS files. Creating an integration only checks that a CA file has this line.
    private static let tlsPlaceholder: String = "-----BEGIN CERTIFICATE-----"

    private let tlsFiles: Set<String>
    private var placeholdersByPath: [String: String] = [:]

    init(_ configuration: Configuration<some Sendable>) {
        tlsFiles = configuration.tlsFiles
        for (index, receiver) in configuration.receivers.enumerated() {
            for integration in receiver.integrations {
                guard let special = Self.specialPlaceholders[integration.kind] else { continue }
                let setting: ConfigPath = ConfigPath().key("receivers").index(index)
                    .key(integration.kind + "_configs").index(integration.index).key(special.setting)
                if let path = configuration.locations.text(at: setting) {
                    placeholdersByPath[path] = special.text
                }
            }
        }
    }

    /// Returns access to `files` in which placeholders replace what cannot be read. A file that is too large
    /// remains an error, because the server would reject it too.
    func reading(_ files: FileAccess) -> FileAccess {
        FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                if tlsFiles.contains(path) { return Array(Self.tlsPlaceholder.utf8) }
                do throws(FileAccess.Failure) {
                    return try files.read(path)
                } catch {
                    if error.isTooLarge { throw error }
                    return Array((placeholdersByPath[path] ?? Self.placeholder).utf8)
                }
            }, glob: files.glob)
    }
}
