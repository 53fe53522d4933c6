/// The address of a mail server and how to connect to it.
package struct MailServer: Sendable {
    /// A name or an IP address without brackets.
    package var host: String
    /// A number or a name; see `portNumber(of:)`.
    package var port: String
    /// Whether to use TLS from the first byte.
    package var isImplicitTLS: Bool
    /// The TLS settings, for both implicit TLS and STARTTLS.
    package var tls: HTTPClientOptions.TLS
    /// The timeout for the whole SMTP session.
    package var timeoutMilliseconds: Int
    /// The timeout for the server's greeting, or nil if only `timeoutMilliseconds` applies. It counts from when
    /// the connection is established, and restarts whenever the server greets or confirms another session.
    package var greetingMilliseconds: Int?
    /// Who sends the email: one integration of one receiver. The client limits its concurrent connections and
    /// shares them fairly among these names, so that one hanging server does not delay the other emails.
    package var owner = ""

    /// Returns the number of a port, or nil if it is out of range or not the name of a mail port. The names
    /// are built in, because the images have no `/etc/services`.
    package static func portNumber(of port: String) -> Int? {
        switch port.lowercased() {
        case "smtp", "mail": 25
        case "submissions", "smtps", "ssmtp", "urd": 465
        case "submission": 587
        default: Int(port).flatMap { (1...65_535).contains($0) ? $0 : nil }
        }
    }

    package init(
        host: String, port: String, isImplicitTLS: Bool, tls: HTTPClientOptions.TLS, timeoutMilliseconds: Int
    ) {
        self.host = host
        self.port = port
        self.isImplicitTLS = isImplicitTLS
        self.tls = tls
        self.timeoutMilliseconds = timeoutMilliseconds
    }
}
