internal import AMBytes
package import AMMessages
package import AMModel
package import AMText

/// An integration's access to the outside: HTTP, email, files, the log and the clock. These are closures, so
/// that tests and dry runs can replace them. Like `Notification`, it is a single reference, to keep async frames
/// small.
package struct IntegrationContext: Sendable {
    private struct Fields: Sendable {
        var http: @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>
        var readFile: @Sendable (String) async -> Result<[UInt8], TextFailure>
        var externalURL: String
        var ackBaseURL: String
        var userAgent: String
        var millisecondsLeft: @Sendable (Notification) -> Int
        var log: @Sendable (LogLine) -> Void
        @Indirect var localZone: Zone = .utc
        var reportTemplateFailure: @Sendable (Notification, TemplateFailure) -> Void = { _, _ in }
        var reportRejectedRecipient: @Sendable (Notification, String, String) -> Void = { _, _, _ in }
        var recordSecret: @Sendable (String) -> Void = { _ in }
        @Indirect var machine: Machine
        @Indirect var mail: MailConnector = .closed
    }

    @Indirect private var fields: Fields

    /// Sends a request and waits for the response.
    package var http: @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure> {
        get { fields.http }
        set { fields.http = newValue }
    }
    /// Reads a file. A read that hangs times out. Errors have Go's error messages.
    package var readFile: @Sendable (String) async -> Result<[UInt8], TextFailure> {
        get { fields.readFile }
        set { fields.readFile = newValue }
    }
    /// The server's URL for users, `--web.external-url`.
    package var externalURL: String {
        get { fields.externalURL }
        set { fields.externalURL = newValue }
    }
    /// The base URL of the links that acknowledge alerts: `--web.ack-url`, or else `externalURL`.
    package var ackBaseURL: String {
        get { fields.ackBaseURL }
        set { fields.ackBaseURL = newValue }
    }
    /// `Alertmanager/VERSION`.
    package var userAgent: String {
        get { fields.userAgent }
        set { fields.userAgent = newValue }
    }
    /// The time that is left for this attempt, in milliseconds.
    package var millisecondsLeft: @Sendable (Notification) -> Int {
        get { fields.millisecondsLeft }
        set { fields.millisecondsLeft = newValue }
    }
    package var log: @Sendable (LogLine) -> Void {
        get { fields.log }
        set { fields.log = newValue }
    }
    /// The server's time zone, for templates.
    package var localZone: Zone {
        get { fields.localZone }
        set { fields.localZone = newValue }
    }
    /// Reports that the template of a field failed. The message is still sent, with a fallback or without the
    /// field.
    package var reportTemplateFailure: @Sendable (Notification, TemplateFailure) -> Void {
        get { fields.reportTemplateFailure }
        set { fields.reportTemplateFailure = newValue }
    }
    /// Reports a recipient that the SMTP server rejected, and the server's reply, when others got the email.
    package var reportRejectedRecipient: @Sendable (Notification, String, String) -> Void {
        get { fields.reportRejectedRecipient }
        set { fields.reportRejectedRecipient = newValue }
    }
    /// Registers a secret that was obtained during the attempt, so that logs and dry runs redact it.
    package var recordSecret: @Sendable (String) -> Void {
        get { fields.recordSecret }
        set { fields.recordSecret = newValue }
    }
    package var machine: Machine {
        get { fields.machine }
        set { fields.machine = newValue }
    }
    package var mail: MailConnector {
        get { fields.mail }
        set { fields.mail = newValue }
    }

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

    package init(
        http: @escaping @Sendable (OutgoingRequest) async -> Result<IncomingResponse, TransportFailure>,
        readFile: @escaping @Sendable (String) async -> Result<[UInt8], TextFailure>,
        externalURL: String, userAgent: String, millisecondsLeft: @escaping @Sendable (Notification) -> Int,
        log: @escaping @Sendable (LogLine) -> Void = { _ in }, machine: Machine = .still
    ) {
        // Some editors and shells save files with a byte-order mark, or as UTF-16. Convert them to plain
        // UTF-8, so that a secret in such a file still works.
        fields = Fields(
            http: http, readFile: { await readFile($0).map(FileText.unmarked) }, externalURL: externalURL,
            ackBaseURL: externalURL, userAgent: userAgent, millisecondsLeft: millisecondsLeft, log: log,
            machine: machine)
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
