package import AMMessages
package import AMText

/// An OAuth 2.0 token for logging in at an SMTP server.
package struct LoginToken: Sendable {
    /// `Bearer TOKEN`.
    package var authorization: String
    /// To be called when the server rejects the token, so that the next attempt fetches a new one.
    package var forget: @Sendable () -> Void

    package init(authorization: String, forget: @escaping @Sendable () -> Void) {
        self.authorization = authorization
        self.forget = forget
    }
}

/// Connects to SMTP servers, and provides the host name and time zone for email headers.
package struct MailConnector: Sendable {
    package var connect: @Sendable (MailServer) async -> Result<any MailConnection, TransportFailure>
    /// Returns a cached or new token. The arguments are the settings, user agent and timeout in milliseconds.
    package var token: @Sendable (OAuth2Options, String, Int) async -> Result<LoginToken, TransportFailure> =
        {
            _, _, _ in .failure(TransportFailure(.setup, "tokens cannot be fetched from here"))
        }
    /// This machine's name, for message ids.
    package var hostname: String
    /// The time zone of the `Date` header.
    package var zone: Zone
    /// The emails that have not reached all recipients yet. They survive a reload.
    let unfinished = UnfinishedMails()

    package init(
        hostname: String, zone: Zone,
        connect: @escaping @Sendable (MailServer) async -> Result<any MailConnection, TransportFailure>
    ) {
        self.hostname = hostname
        self.zone = zone
        self.connect = connect
    }

    /// Rejects every connection, for callers that send no email.
    package static let closed = MailConnector(
        hostname: "localhost", zone: .utc,
        connect: { _ in .failure(TransportFailure(.setup, "mail cannot be sent from here")) })
}
