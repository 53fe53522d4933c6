package import AMBytes
package import AMModel
package import AMText

/// An integration's access to the outside: HTTP, email, files, the log and the clock. These are closures, so
/// that tests and dry runs can replace them.
package struct IntegrationContext: Sendable {
    /// Sends a request and waits for the response.
    package var http: @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>
    /// Reads a file. A read that hangs times out. Errors have Go's error messages.
    package var readFile: @Sendable (String) async -> Result<[UInt8], TextFailure>
    /// The server's URL for users, `--web.external-url`.
    package var externalURL: String
    /// The base URL of the links that acknowledge alerts: `--web.ack-url`, or else `externalURL`.
    package var ackBaseURL: String
    /// `Alertmanager/VERSION`.
    package var userAgent: String
    /// The time that is left for this attempt, in milliseconds.
    package var millisecondsLeft: @Sendable (Notification) -> Int
    package var log: @Sendable (LogLine) -> Void
    /// The server's time zone, for templates.
    @Indirect package var localZone = Zone.utc
    /// Reports that the template of a field failed. The message is still sent, with a fallback or without the
    /// field.
    package var reportTemplateFailure: @Sendable (Notification, TemplateFailure) -> Void = { _, _ in }
    /// Reports a recipient that the SMTP server rejected, and the server's reply, when others got the email.
    package var reportRejectedRecipient: @Sendable (Notification, String, String) -> Void = { _, _, _ in }
    /// Registers a secret that was obtained during the attempt, so that logs and dry runs redact it.
    package var recordSecret: @Sendable (String) -> Void = { _ in }
    @Indirect package var machine: Machine

    /// What a few integrations need from the machine that the server runs on.
    package struct Machine: Sendable {
        /// The time by the wall clock.
        package var now: @Sendable () -> Timestamp
        /// An environment variable, or nil if it is not set.
        package var variable: @Sendable (String) -> String?
        /// Random bits that cannot be predicted.
        package var randomSource: @Sendable () -> UInt64
        /// Sleeps for a number of milliseconds. Returns early if the notification is cancelled.
        package var pause: @Sendable (Int) async -> Void
        /// The home directory that the user database has for the server's user, or nil if it is not known.
        package var userHome: @Sendable () async -> String? = { nil }

        package init(
            now: @escaping @Sendable () -> Timestamp, variable: @escaping @Sendable (String) -> String?,
            randomSource: @escaping @Sendable () -> UInt64, pause: @escaping @Sendable (Int) async -> Void
        ) {
            self.now = now
            self.variable = variable
            self.randomSource = randomSource
            self.pause = pause
        }

        /// For integrations that need nothing from the machine: no time passes, and no variable is set.
        package static let still = Machine(
            now: { .zero }, variable: { _ in nil }, randomSource: { 0 }, pause: { _ in })
    }

    @Indirect package var mail = MailConnector.closed
    package init(
        http: @escaping @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>,
        readFile: @escaping @Sendable (String) async -> Result<[UInt8], TextFailure>,
        externalURL: String, userAgent: String, millisecondsLeft: @escaping @Sendable (Notification) -> Int,
        log: @escaping @Sendable (LogLine) -> Void = { _ in }, machine: Machine = .still
    ) {
        self.http = http
        // Some editors and shells save files with a byte-order mark, or as UTF-16. Convert them to plain
        // UTF-8, so that a secret in such a file still works.
        self.readFile = { await readFile($0).map(FileText.unmarked) }
        self.externalURL = externalURL
        ackBaseURL = externalURL
        self.userAgent = userAgent
        self.millisecondsLeft = millisecondsLeft
        self.log = log
        self.machine = machine
    }
}

extension IntegrationContext {
    /// Logs a line about a delivery. Its `integration` field is the kind, such as `slack`, without the index.
    package func log(
        _ level: LogLevel, _ message: String, _ notification: Notification, _ fields: [LogField] = []
    ) {
        let kind = LogField("integration", notification.integration.kind)
        log(LogLine(level, message, component: "dispatcher", [kind] + fields))
    }
}
