/// The settings that an SMTP session needs.
struct EmailTransport: Sendable {
    /// A secret, given inline or read from its file at each delivery.
    typealias Secret = @Sendable () -> Result<String, TextFailure>

    /// As it is configured: `HOST:PORT`.
    var smarthost: String
    var host: String
    /// The host name for EHLO. If empty, `localhost` is used.
    var hello: String
    /// Whether the session fails if the connection cannot be encrypted.
    var requiresTLS: Bool
    /// If empty, the client does not log in.
    var username: String
    var identity: String
    var password: Secret
    var secret: Secret
    /// Fetches a token for XOAUTH2. Nil if XOAUTH2 is not used.
    var token: (@Sendable () async -> Result<LoginToken, TextFailure>)?
}
