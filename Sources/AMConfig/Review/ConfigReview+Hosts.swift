internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds servers whose host name is not ASCII. Nothing converts it to Punycode, so every connection
    /// fails.
    mutating func reviewHostNames() {
        let document = written.locations.document
        guard document.nodes.indices.contains(where: { Self.mayBeBeyondASCII(document.nodes[$0].value) })
        else { return }
        DocumentWalk(document).eachValue { path, node in
            guard Self.mayBeBeyondASCII(node.value), Self.namesServer(path),
                let host = Self.constantHost(in: node.value),
                host.utf8.contains(where: { $0 >= 0x80 })
            else { return }
            add(
                .error, "host-not-ascii", at: path,
                "the host name in \(path) has characters outside ASCII, so no connection to it can be made",
                suggestion: "Write the name in its xn-- form, which the command idn2 prints.")
        }
    }

    /// Whether a value has a byte outside ASCII, or a `%`, which may encode such a byte in a URL's host.
    private static func mayBeBeyondASCII(_ value: String) -> Bool {
        let bytes = value.utf8.span
        for at in bytes.indices where bytes[at] >= 0x80 || bytes[at] == UInt8(ascii: "%") { return true }
        return false
    }

    /// The settings of an integration or an output that name its server.
    private static let serverKeys: Set<String> = [
        "api_url", "app_url", "brokers", "endpoint", "homeserver_url", "server_url", "smarthost", "url",
        "webhook_url",
    ]

    /// Whether AMServer connects to the value. A link within a message may have any host name.
    private static func namesServer(_ path: ConfigPath) -> Bool {
        var keys: [String] = []
        for case .key(let key) in path.steps { keys.append(key) }
        guard let key = keys.popLast(), let section = keys.last, KeyPurpose(of: path) != .prose else {
            return false
        }
        if key == "proxy_url" || key == "token_url" { return true }
        if section == "global" { return key.hasSuffix("_url") || key == "smtp_smarthost" }
        if section == "pushover_configs" { return key == "api_url" }
        return serverKeys.contains(key)
            && (section.hasSuffix("_configs") || section.hasSuffix("_outputs") || section == "tracing")
    }

    /// The host of a URL or of `host:port`, or nil if it is invalid or depends on a template.
    private static func constantHost(in value: String) -> String? {
        let action = value.firstRange(of: "{{")
        let constant = String(value[..<(action?.lowerBound ?? value.endIndex)]).trimmingWhiteSpace()
        guard let url = try? GoURL(parsing: constant.contains("://") ? constant : "//" + constant) else {
            return nil
        }
        return action != nil && url.path.isEmpty && !constant.contains("?") ? nil : url.hostname
    }
}
