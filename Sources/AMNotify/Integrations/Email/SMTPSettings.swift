package import AMBytes
package import AMConfig

/// How an entry of `email_configs` connects to its server and logs in. Most entries set none of this, and
/// share the settings of `global`.
package struct SMTPSettings: Sendable, Hashable {
    /// The host name for the SMTP greeting. Default: `smtp_hello` of `global`.
    package var hello = ""
    /// The SMTP server, as `host:port`. The port is a number, `smtp` (25), `submission` (587), or
    /// `submissions` or `smtps` (465). Default: `smtp_smarthost` of `global`.
    package var smarthost: HostPort?
    /// The user name for SMTP authentication. Without one, the client does not log in. Default:
    /// `smtp_auth_username` of `global`.
    package var authUsername = ""
    /// The password for PLAIN and LOGIN. Default: `smtp_auth_password` of `global`.
    package var authPassword = Secret()
    /// A file that contains the password. It is read at each attempt. Default: `smtp_auth_password_file` of
    /// `global`.
    package var authPasswordFile = ""
    /// The secret for CRAM-MD5. Default: `smtp_auth_secret` of `global`.
    package var authSecret = Secret()
    /// A file that contains the secret. It is read at each attempt. Default: `smtp_auth_secret_file` of
    /// `global`.
    package var authSecretFile = ""
    /// Logs in with an OAuth 2.0 token (XOAUTH2). Default: `smtp_auth_xoauth2` of `global`.
    @Indirect package var authXOAuth2: OAuth2Settings? = nil
    /// The authorization identity for PLAIN. Default: `smtp_auth_identity` of `global`.
    package var authIdentity = ""
    /// Whether to use STARTTLS, and to fail if the server does not offer it. With `false` and without implicit
    /// TLS, the email and a LOGIN password are sent unencrypted. Default: `smtp_require_tls` of `global`.
    package var requireTLS: Bool?
    /// The TLS settings. Default: `smtp_tls_config` of `global`.
    @Indirect package var tls: TLSClientSettings? = nil
    /// Whether to use implicit TLS instead of STARTTLS. Default: `smtp_force_implicit_tls` of `global`, else
    /// only on port 465.
    package var forceImplicitTLS: Bool?

    func inheriting(from global: GlobalSettings) -> SMTPSettings {
        var smtp: SMTPSettings = self
        if tls == nil { smtp.tls = global[SMTPGlobal.tls] }
        smtp.smarthost = smarthost ?? global[SMTPGlobal.smarthost]
        if hello.isEmpty { smtp.hello = global[SMTPGlobal.hello] }
        if authUsername.isEmpty { smtp.authUsername = global[SMTPGlobal.authUsername] }
        global.supply(
            &smtp.authPassword, file: &smtp.authPasswordFile, from: SMTPGlobal.authPassword,
            SMTPGlobal.authPasswordFile)
        global.supply(
            &smtp.authSecret, file: &smtp.authSecretFile, from: SMTPGlobal.authSecret,
            SMTPGlobal.authSecretFile)
        if authIdentity.isEmpty { smtp.authIdentity = global[SMTPGlobal.authIdentity] }
        // A password or secret in the entry takes precedence over the XOAUTH2 settings in `global`.
        let hasOwnLogin: Bool =
            !authPassword.isEmpty || !authPasswordFile.isEmpty || !authSecret.isEmpty
            || !authSecretFile.isEmpty || authXOAuth2 != nil
        if !hasOwnLogin, let login = global[SMTPGlobal.authXOAuth2] { smtp.authXOAuth2 = login }
        smtp.requireTLS = requireTLS ?? global[SMTPGlobal.requireTLS]
        smtp.forceImplicitTLS = forceImplicitTLS ?? global[SMTPGlobal.forceImplicitTLS]
        return smtp
    }
}

/// The keys of `global` for email.
enum SMTPGlobal {
    static let from = GlobalKey("smtp_from", .string)
    static let hello = GlobalKey("smtp_hello", .string, default: "localhost")
    static let smarthost = GlobalKey("smtp_smarthost", .hostPort)
    static let authUsername = GlobalKey("smtp_auth_username", .string)
    static let authPassword = GlobalKey("smtp_auth_password", .secret)
    static let authPasswordFile = GlobalKey("smtp_auth_password_file", .string)
    static let authSecret = GlobalKey("smtp_auth_secret", .secret)
    static let authSecretFile = GlobalKey("smtp_auth_secret_file", .string)
    static let authIdentity = GlobalKey("smtp_auth_identity", .string)
    static let authXOAuth2 = GlobalKey("smtp_auth_xoauth2", .deferred(.optional(OAuth2Settings.section.type)))
    static let requireTLS = GlobalKey("smtp_require_tls", .bool, default: true)
    static let tls = GlobalKey(
        "smtp_tls_config", .optional(TLSClientSettings.section.type), default: TLSClientSettings())
    static let forceImplicitTLS = GlobalKey("smtp_force_implicit_tls", .optional(.bool))

    static let fields = [
        Field(from), Field(hello), Field(smarthost), Field(authUsername), Field(authPassword),
        Field(authPasswordFile), Field(authSecret), Field(authSecretFile), Field(authIdentity),
        Field(authXOAuth2).own(), Field(requireTLS, print: .always), Field(tls), Field(forceImplicitTLS),
    ]
}
