internal import AMBytes
package import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

// Finds integration settings that load without an error but do not deliver what the user intended.

extension EmailSection {
    /// Finds literal values that fail every delivery. Templates can only be checked after rendering.
    package func problems(on server: ServerFacts) -> [ReviewFinding] {
        var findings: [ReviewFinding] = []
        func report(_ key: String, _ cause: String, _ suggestion: String) {
            findings.append(
                ReviewFinding(
                    .error, "mail-address-invalid", at: ConfigPath().key(key),
                    "no mail can be sent: \(cause)",
                    suggestion: suggestion))
        }
        if !from.containsBytes(of: "{{"), case .failure(let failure) = Email.parseSender(from) {
            report(
                "from", "\(Quote.quote(from)): \(failure.text)",
                #"Write one address, as in alerts@example.org or '"[PROD] Alerts" <alerts@example.org>'."#)
        }
        if !to.containsBytes(of: "{{"), case .failure(let failure) = Email.parseRecipients(to) {
            report(
                "to", "\(Quote.quote(to)): \(failure.text)",
                "Separate addresses with commas, as in a@example.org, b@example.org.")
        }
        if !MailConversation.isOneLine(smtp.hello) {
            report("hello", "hello contains a line break", "Write a host name on one line.")
        }
        if let port = smtp.smarthost?.port, MailServer.portNumber(of: port) == nil {
            report(
                "smarthost", "the smarthost has the unknown port \(Quote.quote(port))",
                "Write a number from 1 to 65535, or smtp, submission or submissions.")
        }
        return findings
    }
}

extension NtfySection {
    func problems(on server: ServerFacts) -> [ReviewFinding] {
        var findings = server.problems(
            ofAckDuration: ackButton ? buttonDuration ?? DefaultAcknowledgement.duration : nil)
        // Warn if the URL ends with the topic. Any other path is allowed, because a proxy may serve ntfy
        // below a path, except at ntfy.sh itself.
        if let url = serverURL?.url, let last = url.path.split(separator: "/").last,
            String(last) == topicKey.written || url.hostname.lowercased() == "ntfy.sh"
        {
            findings.append(
                ReviewFinding(
                    .warning, "topic-in-server-url", at: ConfigPath().key("server_url"),
                    "server_url ends with a topic: its subscribers get raw JSON, without priority and button",
                    suggestion: "Leave the topic out of server_url."))
        }
        if !priority.isBlank, !priority.containsBytes(of: "{{"),
            Ntfy.priority(named: priority.trimmingWhiteSpace()) == nil
        {
            findings.append(
                ReviewFinding(
                    .warning, "service-limit", at: ConfigPath().key("priority"),
                    "ntfy has no priority \(Quote.quote(priority)): the default is sent",
                    suggestion: "Write a number from 1 to 5."))
        }
        return findings
    }
}

extension MatrixSection {
    func problems(on server: ServerFacts) -> [ReviewFinding] {
        guard !mentions.containsBytes(of: "{{"),
            let id = mentions.commaSeparated.first(where: { !Matrix.canMention($0) })
        else { return [] }
        return [
            ReviewFinding(
                .warning, "service-limit", at: ConfigPath().key("mentions"),
                "\(Quote.quote(id)) is not a Matrix user ID, so it mentions nobody",
                suggestion: "Write @user:server, or all.")
        ]
    }
}

extension TwilioSection {
    func problems(on server: ServerFacts) -> [ReviewFinding] {
        var findings = [("from", from), ("to", to)].filter { $1.hasPrefix(TelephoneNumber.mask) }.map {
            key, _ in
            ReviewFinding(
                .warning, "placeholder", at: ConfigPath().key(key),
                "\(key) has only the last digits, as the status shows them",
                suggestion: "Write the whole number.")
        }
        guard button.isOn, let base = server.linkBase else { return findings }
        let host = (try? GoURL(parsing: base))?.hostname.lowercased() ?? ""
        guard Self.isPrivate(host) else { return findings }
        let cause =
            base.isEmpty
            ? "the server has neither --web.ack-url nor --web.external-url"
            : "\(host) is not a public address"
        findings.append(
            ReviewFinding(
                .warning, "address-not-public", at: ConfigPath().key("ack_button"),
                "a digit that is pressed in a call cannot reach this server from Twilio: \(cause)",
                suggestion: "Set --web.ack-url to an address that the internet can reach."))
        return findings
    }

    /// Whether a name or address has a meaning only inside a network. Source: RFC 6761, RFC 6890.
    private static func isPrivate(_ host: String) -> Bool {
        // Public addresses of IPv6 are in 2000::/3.
        if host.contains(":") { return !host.hasPrefix("2") && !host.hasPrefix("3") }
        let labels = host.split(separator: ".")
        let bytes = labels.compactMap { UInt8($0) }
        guard labels.count == 4, bytes.count == 4 else {
            let endings: [Substring] = [
                "arpa", "corp", "home", "internal", "lan", "local", "localhost", "svc",
            ]
            return labels.count < 2 || endings.contains(labels[labels.count - 1])
        }
        switch (bytes[0], bytes[1]) {
        case (0, _), (10, _), (127, _), (100, 64...127), (169, 254), (172, 16...31), (192, 168): return true
        default: return false
        }
    }
}
