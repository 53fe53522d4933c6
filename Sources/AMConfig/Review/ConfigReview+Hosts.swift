internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds SMTP servers and Kafka brokers whose host name is not ASCII. Only the HTTP client converts such
    /// names to Punycode, so every connection fails.
    mutating func reviewHostNames() {
        let document = written.locations.document
        guard document.nodes.indices.contains(where: { Self.isBeyondASCII(document.nodes[$0].value) })
        else { return }
        DocumentWalk(document).eachValue { path, node in
            guard Self.isBeyondASCII(node.value), Self.namesServer(path),
                let address = try? GoURL(parsing: Self.url(of: node.value)),
                Self.isBeyondASCII(address.hostname)
            else { return }
            add(
                .error, "host-not-ascii", at: path,
                "the host name in \(path) has characters outside ASCII, so no connection to it can be made",
                suggestion: "Write the name in its xn-- form, which the command idn2 prints.")
        }
    }

    /// A broker may have a scheme, such as `ssl://`.
    private static func url(of address: String) -> String {
        (address.contains("://") ? "" : "//") + address.trimmingWhiteSpace()
    }

    private static func isBeyondASCII(_ value: String) -> Bool {
        let bytes = value.utf8.span
        for at in bytes.indices where bytes[at] >= 0x80 { return true }
        return false
    }

    /// The setting that names such a server, by the key of its section.
    private static let serverKeys: [String: String] = [
        "email_configs": "smarthost", "global": "smtp_smarthost", "kafka_outputs": "brokers",
    ]

    private static func namesServer(_ path: ConfigPath) -> Bool {
        var keys: [String] = []
        for case .key(let key) in path.steps { keys.append(key) }
        guard let key = keys.popLast(), let section = keys.last else { return false }
        return serverKeys[section] == key && KeyPurpose(of: path) != .prose
    }
}
