import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// The files, HTTP services and SMTP server of one attempt. They accept everything, except at one step. Each
/// failure repeats what the client has sent, as a careless service does.
final class FailingServices: Sendable {
    /// One access to the outside.
    enum Step: Sendable {
        case file, request
        /// The request for the token of an SMTP login.
        case token
        /// Connecting to the SMTP server, writing to it, or starting TLS.
        case mail
        case mailReply
    }

    enum Fault: Sendable, Equatable {
        case slowFile
        case transport(TransportFailure.Kind)
        /// A response with a plain body.
        case status(Int)
        /// A response with an error in each JSON member in which some service reports one.
        case rejection(Int)
        /// Status 200, and then the connection breaks.
        case brokenBody
        case smtp(Int)

        func applies(to step: Step) -> Bool {
            switch self {
            case .slowFile: step == .file
            case .transport: step != .file
            case .status, .rejection, .brokenBody: step == .request
            case .smtp: step == .mailReply
            }
        }
    }

    /// What an attempt did.
    struct Run: Sendable {
        var steps: [Step] = []
        var requests: [OutgoingRequest] = []
        var hasMailArrived = false
        /// The log lines, and the reports of failed templates and rejected recipients.
        var output: [String] = []
        var ending = DeliveryAttempt.Ending(result: .delivered(keep: nil), retryAfter: .zero)
    }

    /// An entry and one of its notifications.
    struct Flow: Sendable, CustomStringConvertible {
        let entry: SampleEntry
        fileprivate let configuration: Configuration<any Integration>
        fileprivate let redactor: LazyValue<SecretRedactor>
        /// What the group's first notification has stored, or nil for the first notification.
        fileprivate var kept: [LogEntry.ReceiverPair]?

        init(_ entry: SampleEntry) throws {
            self.entry = entry
            configuration = try entry.load()
            redactor = LazyValue { [all = configuration.maskedValues] in SecretRedactor(tracesOf: all.value) }
        }

        var description: String { "\(kept == nil ? "firing" : "resolved") to \(entry)" }

        /// Makes one attempt with a new integration, which has cached nothing.
        /// - Parameter index: The step that fails.
        func run(_ fault: Fault? = nil, at index: Int = 0) async throws -> Run {
            let files = FileAccess(read: { Array(SampleEntry.content(of: $0).utf8) }, glob: { _ in [] })
            let ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
            var notification = OneAttempt.notification(ready.reference, isResolved: kept != nil)
            notification.receiverValues = kept ?? []
            if kept != nil { notification.reason = .allAlertsResolved }
            notification.ackToken = "MARKtokenOfTheLink"
            notification.ackURL = "http://am/ack/" + notification.ackToken
            let services = FailingServices(fault, at: index)
            let ending = await DeliveryAttempt.make(
                notification, by: ready.integration, over: services.context, hiding: redactor)
            var run = services.run.withLock { $0 }
            run.ending = ending
            return run
        }
    }

    /// Entries whose attempts have steps that those of the examples lack.
    static func longerEntries() throws -> [SampleEntry] {
        let mail = "to: a@x.test, from: c@x.test, html: '', text: t, auth_username: me"
        let slack = "app_url: 'http://far/', app_token: MARK-app-token, channel: c"
        let rows = [
            ("email", "\(mail), smarthost: 'login:465', auth_password: MARK-password"),
            ("email", "\(mail), smarthost: 'cram-md5:25', auth_secret_file: /secret, require_tls: false"),
            (
                "email",
                """
                \(mail), smarthost: 'xoauth2:465',
                auth_xoauth2: {client_id: me, client_secret: MARK-client, token_url: 'http://far/token'}
                """
            ),
            ("ntfy", "server_url: 'http://far', topic: MARK-topic, ack_button: true"),
            ("opsgenie", "api_key: MARK-key, update_alerts: true"),
            ("slack", "\(slack), update_message: true"),
            ("slack", "\(slack), post_updates_to_thread: true"),
            ("slack", "\(slack), blocks: [{type: divider}]"),
            ("sns", "topic_arn: t, sigv4: {region: r, role_arn: role}"),
            ("telegram", "bot_token: MARK-token, chat_id_file: /chat"),
            (
                "twilio",
                """
                account_sid: AC1, auth_token: MARK-token, from: '+12125550100', to: '+12125550101', call: true,
                ack_button: true
                """
            ),
            ("webhook", "url_file: /url, success_pattern: issues, body: '{{ .AckURL }}'"),
        ]
        return try rows.map { try SampleEntry($0, "{\($1)}") }
    }

    /// Makes an attempt for each fault at each step of each entry. If an integration stores something for the
    /// group's next notification, the steps of that notification fail too.
    /// - Returns: The texts that `check` has returned, each with its case.
    static func findings(
        in entries: [SampleEntry], _ faults: [Fault], check: (Flow, Fault, Run) -> String?
    ) async throws -> [String] {
        var found: [String] = []
        var flows = try entries.map(Flow.init)
        while var flow = flows.popLast() {
            let clean = try await flow.run()
            guard case .delivered(let keep) = clean.ending.result, !clean.steps.isEmpty else {
                found.append("without a fault: \(clean.ending.summary); \(flow)")
                continue
            }
            for (index, step) in clean.steps.enumerated() {
                for fault in faults where fault.applies(to: step) {
                    guard let text = check(flow, fault, try await flow.run(fault, at: index)) else {
                        continue
                    }
                    found.append("\(fault) at step \(index), \(step): \(text); \(flow)")
                }
            }
            if flow.kept == nil, let keep {
                flow.kept = keep
                flows.append(flow)
            }
        }
        return found
    }

    private let fault: Fault?
    private let index: Int
    private let run = Mutex(Run())

    private init(_ fault: Fault?, at index: Int) { (self.fault, self.index) = (fault, index) }

    /// Counts a step, and returns its fault. Requests keep failing, because SNS repeats them by itself.
    private func begin(_ step: Step) -> Fault? {
        run.withLock { run in
            defer { run.steps.append(step) }
            let isDue = step == .request ? run.steps.count >= index : run.steps.count == index
            return isDue && fault?.applies(to: step) == true ? fault : nil
        }
    }

    private var context: IntegrationContext {
        let show: @Sendable (String) -> Void = { [self] text in run.withLock { $0.output.append(text) } }
        var context = IntegrationContext(
            http: { [self] in respond(to: $0) },
            readFile: { [self] path in
                guard begin(.file) == nil else { return .failure(TextFailure("late", isTimeout: true)) }
                return .success(Array((path == "/chat" ? "1" : SampleEntry.content(of: path)).utf8))
            }, externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            log: { show("\($0.message) \($0.fields)") })
        context.reportTemplateFailure = { show($1.description) }
        context.reportRejectedRecipient = { show("\($1): \($2)") }
        context.machine.variable = {
            ["HOME": "/home", "AWS_WEB_IDENTITY_TOKEN_FILE": "/identity", "AWS_ROLE_ARN": "role"][$0]
        }
        context.mail = MailConnector(hostname: "h", zone: .utc) { [self] server in
            if case .transport(let kind) = begin(.mail) { return .failure(TransportFailure(kind, "lost")) }
            return .success(Session(self, server))
        }
        context.mail.token = { [self] _, _, _ in
            if case .transport(let kind) = begin(.token) { return .failure(TransportFailure(kind, "lost")) }
            return .success(LoginToken(authorization: "Bearer MARK-login-token") {})
        }
        return context
    }

    private func respond(to request: OutgoingRequest) -> Result<IncomingResponse, TransportFailure> {
        run.withLock { $0.requests.append(request) }
        guard let fault = begin(.request) else { return Attempts.response(200, Self.acceptance(of: request)) }
        let echo = SecretEchoTests.echo(request)
        func failure(_ kind: TransportFailure.Kind) -> TransportFailure {
            TransportFailure(kind, operation: "Post", url: request.url, cause: echo)
        }
        switch fault {
        case .transport(let kind): return .failure(failure(kind))
        case .status(let status): return Attempts.response(status, "<Message>\(echo)</Message>")
        case .rejection(let status):
            var body = JSONObject()
            for key in ["ok", "success"] { body.bool(key, false) }
            for key in ["code", "errcode", "error_code"] { body.integer(key, 7) }
            for key in ["description", "errmsg", "error", "info", "message", "msg"] { body.text(key, echo) }
            body.text("result", "failure")
            body.map("errors", [("priority", echo)])
            return Attempts.response(status, String(decoding: body.body(), as: UTF8.self))
        case .brokenBody:
            return Attempts.response(200, #"{"ok":tr"#).map {
                IncomingResponse(
                    status: 200, headers: $0.headers, body: $0.body, bodyFailure: failure(.connection))
            }
        case .slowFile, .smtp: preconditionFailure("This fault does not apply to a request.")
        }
    }

    /// A body that each integration takes for a success.
    private static func acceptance(of request: OutgoingRequest) -> String {
        if request.text.contains("Action=AssumeRole") {
            return """
                <AccessKeyId>id</AccessKeyId><SecretAccessKey>MARK-role-key</SecretAccessKey>\
                <SessionToken>MARK-role-token</SessionToken>
                """
        }
        let thread = request.text.contains("thread_ts") ? "1.1" : ""
        return """
            {"ok":true,"success":true,"errcode":0,"code":0,"access_token":"MARK-access","id":"1","event_id":"1",\
            "sid":"1","result":{"message_id":1},"channel":"c","ts":"1.1","message":{"thread_ts":"\(thread)"},\
            "issues":[],"key":"OPS-1","fields":{"status":{"statusCategory":{"key":"new"}}},\
            "transitions":[{"id":"1","name":"Done"}]}
            """
    }

    /// An SMTP session. A host that is named after a mechanism offers that one, and any other host PLAIN.
    private final class Session: MailConnection {
        private struct State {
            var isEncrypted: Bool
            var command = ""
            /// All commands so far.
            var commands = ""
            var lastCode = 0
            /// Why the connection is broken, or nil if it works.
            var failure: TransportFailure?
        }

        private let services: FailingServices
        private let mechanism: String
        private let state: Mutex<State>

        init(_ services: FailingServices, _ server: MailServer) {
            self.services = services
            let name = server.host.uppercased()
            mechanism = ["LOGIN", "CRAM-MD5", "XOAUTH2"].contains(name) ? name : "PLAIN"
            state = Mutex(State(isEncrypted: server.isImplicitTLS))
        }

        var isEncrypted: Bool { state.withLock { $0.isEncrypted } }
        func setTimeout(milliseconds: Int) {}
        func close() {}

        @discardableResult
        private func begin(_ step: Step) throws(TransportFailure) -> Fault? {
            let fault = services.begin(step)
            if case .transport(let kind) = fault {
                state.withLock { $0.failure = TransportFailure(kind, $0.commands) }
            }
            if let failure = state.withLock({ $0.failure }) { throw failure }
            return fault
        }

        func startTLS() async throws(TransportFailure) {
            try begin(.mail)
            state.withLock { $0.isEncrypted = true }
        }

        func send(_ bytes: [UInt8]) async throws(TransportFailure) {
            try begin(.mail)
            state.withLock { state in
                guard state.lastCode != 354 else { return }
                state.command = String(decoding: bytes.dropLast(2), as: UTF8.self)
                state.commands += state.command + " "
            }
        }

        func reply() async throws(TransportFailure) -> MailReply {
            let (fault, before) = (try begin(.mailReply), state.withLock { $0 })
            var reply = usualReply(before)
            if case .smtp(let code) = fault { reply = MailReply(code: code, lines: [before.commands]) }
            if before.lastCode == 354, reply.code == 250 {
                services.run.withLock { $0.hasMailArrived = true }
            }
            state.withLock { [reply] in $0.lastCode = reply.code }
            return reply
        }

        private func usualReply(_ state: State) -> MailReply {
            func reply(_ code: Int, _ lines: String...) -> MailReply { MailReply(code: code, lines: lines) }
            if state.lastCode == 354 { return reply(250, "") }
            if state.lastCode == 334 { return reply(235, "") }
            switch state.command.prefix(4) {
            case "", "STAR": return reply(220, "")
            case "EHLO": return reply(250, "far", "STARTTLS", "AUTH \(mechanism)")
            case "AUTH" where state.command == "AUTH \(mechanism)":
                return reply(334, Base64.standard.encode(Array("Password:".utf8)))
            case "AUTH": return reply(235, "")
            case "DATA": return reply(354, "")
            case "QUIT": return reply(221, "")
            default: return reply(250, "")
            }
        }
    }
}
