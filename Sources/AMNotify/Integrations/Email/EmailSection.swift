internal import AMBytes
package import AMConfig
internal import AMModel
package import AMText

/// An entry of `email_configs`: alerts are sent by SMTP.
package struct EmailSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// The recipients, separated by commas. Required.
    package var to = ""
    /// The sender's address. Default: `smtp_from` of `global`.
    package var from = ""
    @Indirect package var smtp = SMTPSettings()
    /// Additional email headers. `Subject`, `From` and `To` replace the default headers. `Cc` and `Bcc` get
    /// [copies](delivery.md#partial-deliveries). Default: `Subject: {{ template "email.default.subject" . }}`.
    package var headers: [String: String] = [:]
    /// The HTML body. If empty, the email has no HTML part.
    package var html = ""
    /// The plain text body. If empty, the email has no text part.
    package var text = ""
    /// How email clients group emails into threads.
    package var threading = Threading()
    private var isUsed: Bool = false

    /// How emails are joined to threads.
    package struct Threading: Sendable, Hashable {
        /// Whether the emails of a group form a thread.
        package var isEnabled = false
        /// `none`: one thread for each group. `daily`: one for each group and day. Required, if `enabled` is
        /// true.
        package var byDate = ""
    }

    private init() { _smtp = Self.unsetSMTP }
}

extension EmailSection.Threading {
    /// Source: config/notifiers.go ThreadingConfig.
    fileprivate static let section = Section.bare(
        "config.ThreadingConfig", zero: EmailSection.Threading(),
        fields: [
            Field("enabled", \.isEnabled, .bool), Field("thread_by_date", \.byDate, .string),
        ])
}

extension EmailSection: IntegrationSection {
    package static let kind = "email"
    package static let typeName = "config.EmailConfig"
    package static var globalFields: [Field<GlobalSettings>] { SMTPGlobal.fields }

    private static let defaultHeaders: [String: String] = ["Subject": BuiltIn.call("email.default.subject")]
    private static let unsetSMTP = Indirect<SMTPSettings>(wrappedValue: SMTPSettings())

    private static var standard: EmailSection {
        var section = EmailSection()
        section.html = BuiltIn.call("email.default.html")
        return section
    }

    /// Source: config/notifiers.go EmailConfig.
    package static let section = Section(
        "config.plain", zero: EmailSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("to", \.to, .template),
            Field("from", \.from, .template),
            Field("hello", \.smtp.hello, .string),
            Field("smarthost", \.smtp.smarthost, .hostPort),
            Field("auth_username", \.smtp.authUsername, .string),
            Field("auth_password", \.smtp.authPassword, .secret),
            Field("auth_password_file", \.smtp.authPasswordFile, .string),
            Field("auth_secret", \.smtp.authSecret, .secret),
            Field("auth_secret_file", \.smtp.authSecretFile, .string),
            Field("auth_identity", \.smtp.authIdentity, .string),
            Field("auth_xoauth2", \.smtp.authXOAuth2, .optional(OAuth2Settings.section.type)).own(),
            Field("headers", \.headers, .map(.template)).printed { $0.withAllHeaders },
            Field("html", \.html, .htmlTemplate),
            Field("text", \.text, .template),
            Field("require_tls", \.smtp.requireTLS, .optional(.bool)),
            Field("tls_config", \.smtp.tls, .optional(TLSClientSettings.section.type)),
            Field("force_implicit_tls", \.smtp.forceImplicitTLS, .optional(.bool)),
            Field("threading", \.threading, Threading.section.type),
        ]
    ) { (email, _) throws(ConfigError) in
        if email.to.isEmpty { throw ConfigError("missing to address in email config") }
        email.headers = try canonical(email.headers)
        try email.smtp.authXOAuth2?.check()
        try email.checkThreading()
    }

    /// Canonicalizes header names. They are case-insensitive, so two keys may name the same header.
    private static func canonical(_ headers: [String: String]) throws(ConfigError) -> [String: String] {
        var canonical: [String: String] = [:]
        for (name, value) in headers.sorted(by: { $0.key < $1.key }) {
            let name = HeaderName.canonical(name)
            if canonical.updateValue(value, forKey: name) != nil {
                throw ConfigError("duplicate header \"\(name)\" in email config")
            }
        }
        return canonical
    }

    private func checkThreading() throws(ConfigError) {
        guard threading.isEnabled else { return }
        for name in ["References", "In-Reply-To"] where headers[name] != nil {
            throw ConfigError(
                "conflicting configuration: threading.enabled conflicts with custom \(name) header")
        }
        guard ["none", "daily"].contains(threading.byDate) else {
            throw ConfigError("threading.thread_by_date must be either 'none' or 'daily'")
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        if _smtp == Self.unsetSMTP {
            _smtp = global.derived { Indirect(wrappedValue: SMTPSettings().inheriting(from: $0)) }
        } else {
            smtp = smtp.inheriting(from: global)
        }
        if smtp.smarthost == nil { throw ConfigError("no global SMTP smarthost set") }
        if from.isEmpty { from = global[SMTPGlobal.from] }
        if from.isEmpty { throw ConfigError("no global SMTP from set") }
        if smtp.authXOAuth2 != nil && smtp.authUsername.isEmpty {
            throw ConfigError("auth_xoauth2 needs auth_username, the mailbox that sends")
        }
    }

    /// The files of `tls_config` in an email entry are relative to the working directory.
    package mutating func resolvePaths(in directory: String) {
        // Even a change that does nothing would copy the shared settings.
        if smtp.authXOAuth2 != nil { smtp.authXOAuth2?.resolvePaths(in: directory) }
    }

    package mutating func completeForUse() {
        guard !isUsed else { return }
        isUsed = true
        headers =
            headers.isEmpty ? Self.defaultHeaders : headers.merging(Self.defaultHeaders) { own, _ in own }
    }

    /// All headers, sorted by name. Those that are not set default to the envelope's addresses.
    var allHeaders: [(key: String, value: String)] {
        var all: [(key: String, value: String)] = [("From", from), ("To", to)]
        all.removeAll { headers[$0.key] != nil }
        for header in headers { all.append(header) }
        all.sort { $0.key.precedesByBytes($1.key) }
        return all
    }

    /// Alertmanager prints the default headers of the receivers that a route uses.
    private var withAllHeaders: EmailSection {
        var shown: EmailSection = self
        if isUsed { for (name, value) in allHeaders { shown.headers[name] = value } }
        return shown
    }

    package static let rings = false
    package static let defaultPause = GoDuration.zero
    /// In a storm, an email can wait for minutes at a busy relay, and each repeat would lengthen that wait.
    package static let minAttemptTime: GoDuration = .minutes(5)
    package var destination: String? { nil }
    package var server: String { smtp.smarthost?.host.lowercased() ?? "" }

    package static let defaultTemplates = DefaultEmailTemplate.source
}
