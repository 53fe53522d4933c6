import AMConfig
import AMCore
import AMMessages
import AMText
import Synchronization

@testable import AMNotify

/// The first email integration of a configuration, and a mail server whose replies the test sets.
final class MailRig: Sendable {
    struct State {
        /// The replies to RCPT, by the part of the address before `@`; others are accepted.
        var replies: [String: MailReply] = [:]
        var greets = true
        /// The reply to a message that has this recipient, by the part of its address before `@`.
        var messageReplies: [String: Int] = [:]
        /// The recipient at whose RCPT the connection breaks.
        var fatalRecipient: String?
        /// The timeouts that the client has set on its connections, in milliseconds.
        var timeouts: [Int] = []
        var token = "Bearer T"
        /// The server's reply to AUTH, or nil for the usual one.
        var challenge: String?
        var now = Timestamp(seconds: 1_800_000_000)
        /// For each mail that the server took, its recipients without their domain.
        var mails: [String] = []
        var message = ""
        /// The lines that the client sent, except for message bodies.
        var lines: [String] = []
        var servers: [MailServer] = []
        var tokenRequests: [OAuth2Options] = []
        var reported: [String] = []
        /// The fields whose templates have failed.
        var failedFields: [String] = []
    }

    private let state = Mutex(State())
    private let connector = Mutex<MailConnector?>(nil)
    private let ready: ConfiguredReceiver<any Integration>.Ready

    init(configuration text: String) throws {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let configuration = try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(text.utf8), directory: "/")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
        var mail = MailConnector(hostname: "h", zone: .utc) { [unowned self] server in
            change { $0.servers.append(server) }
            return .success(Connection(self))
        }
        mail.token = { [unowned self] options, _, _ in
            change { $0.tokenRequests.append(options) }
            return .success(LoginToken(authorization: seen.token) {})
        }
        connector.withLock { [mail] in $0 = mail }
    }

    convenience init(_ entry: String = "to: 'a@x.test, b@x.test'") throws {
        try self.init(
            configuration: """
                route: {receiver: r}
                receivers: [{name: r, email_configs: [{from: am@x.test, smarthost: 'h:994', \(entry)}]}]
                """)
    }

    var seen: State { state.withLock { $0 } }

    @discardableResult
    func change<Value: Sendable>(_ body: (inout State) -> Value) -> Value { state.withLock { body(&$0) } }

    /// Sets the reply to a recipient; code 250 accepts it.
    func setReply(_ recipient: String, _ code: Int, _ text: String = "later") {
        change { $0.replies[recipient] = MailReply(code: code, lines: [text]) }
    }

    func wait(_ duration: GoDuration) { change { $0.now = $0.now + duration } }

    /// Returns `delivered`, `partial` or `retry` or `failed` with the text.
    @discardableResult
    func attempt(
        _ alerts: [NotifiedAlert] = [Attempts.firing], adjust: (inout Notification) -> Void = { _ in }
    ) async -> String {
        var notification = OneAttempt.notification(ready.reference, isResolved: false)
        notification.alerts = alerts
        adjust(&notification)
        var context = IntegrationContext(
            http: { Attempts.refuses($0) }, readFile: { _ in .success([]) }, externalURL: "http://am",
            userAgent: "AM/1", millisecondsLeft: { _ in 300_000 })
        context.machine.now = { [self] in seen.now }
        context.mail = connector.withLock { $0 } ?? .closed
        context.reportRejectedRecipient = { [self] _, address, _ in change { $0.reported.append(address) } }
        context.reportTemplateFailure = { [self] _, failure in
            change { $0.failedFields.append(failure.field) }
        }
        let ending = await DeliveryAttempt.make(notification, by: ready.integration, over: context)
        switch ending.result {
        case .delivered: return ending.unreached.map { "partial: \($0)" } ?? "delivered"
        case .failed(let text, let retry, _):
            return "\(retry ? "retry" : "failed")\(ending.hasReachedSome ? ", some reached" : ""): \(text)"
        }
    }

    /// One session. Like real servers, it rejects commands of more than 512 bytes.
    private final class Connection: MailConnection {
        private struct Session {
            var reply = MailReply(code: 220, lines: ["ready"])
            var recipients: [String] = []
            var isEncrypted = false
        }

        private let rig: MailRig
        private let session = Mutex(Session())

        init(_ rig: MailRig) { self.rig = rig }

        var isEncrypted: Bool { session.withLock { $0.isEncrypted } }
        func startTLS() async throws(TransportFailure) { session.withLock { $0.isEncrypted = true } }
        func setTimeout(milliseconds: Int) { rig.change { $0.timeouts.append(milliseconds) } }
        func close() {}

        func reply() async throws(TransportFailure) -> MailReply {
            guard rig.seen.greets else { throw TransportFailure(.timeout, "i/o timeout") }
            return session.withLock { $0.reply }
        }

        func send(_ bytes: [UInt8]) async throws(TransportFailure) {
            if let name = rig.seen.fatalRecipient, bytes.starts(with: "RCPT TO:<\(name)@".utf8) {
                throw TransportFailure(.setup, "broken pipe")
            }
            var next = session.withLock { $0 }
            let reply = respond(String(decoding: bytes.dropLast(2), as: UTF8.self), &next)
            next.reply = reply
            session.withLock { [next] in $0 = next }
        }

        private func respond(_ line: String, _ session: inout Session) -> MailReply {
            func code(_ number: Int) -> MailReply { MailReply(code: number, lines: [""]) }
            if session.reply.code == 354 {
                if let rejection = session.recipients.compactMap({ rig.seen.messageReplies[$0] }).first {
                    return code(rejection)
                }
                let names = session.recipients.joined(separator: " ")
                rig.change { ($0.mails, $0.message) = ($0.mails + [names], line) }
                session.recipients = []
                return code(250)
            }
            rig.change { $0.lines.append(line) }
            if line.hasPrefix("AUTH"), let challenge = rig.seen.challenge {
                return MailReply(code: 334, lines: [challenge])
            }
            if session.reply.code == 334 { return code(235) }
            if line.utf8.count > 510 { return code(500) }
            switch line.prefix(4) {
            case "EHLO": return MailReply(code: 250, lines: ["h", "STARTTLS", "AUTH PLAIN XOAUTH2"])
            case "STAR": return code(220)
            case "AUTH": return code(line.split(separator: " ").count == 2 ? 334 : 235)
            case "DATA": return code(354)
            case "QUIT": return code(221)
            case "RCPT":
                let name = String(line.dropFirst("RCPT TO:<".count).prefix { $0 != "@" })
                let reply = rig.seen.replies[name] ?? code(250)
                if reply.code == 250 { session.recipients.append(name) }
                return reply
            default: return code(250)
            }
        }
    }
}
