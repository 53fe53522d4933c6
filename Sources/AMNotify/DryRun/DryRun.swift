internal import AMBytes
internal import AMConfig
internal import AMMessages
internal import AMText
internal import Synchronization

/// Records what an integration would send, and sends nothing. Every request gets a canned response.
package final class DryRun: Sendable {
    private enum Step: Sendable {
        case request(OutgoingRequest)
        case mail(DryRunMailServer)
    }

    private struct State {
        var steps: [Step] = []
        var secrets: [Secret]
    }

    private let state: Mutex<State>
    private let known: DryRunSecrets

    /// - Parameter known: What must not be shown. Secrets from files and secret templates are added.
    package init(hiding known: DryRunSecrets) {
        self.known = known
        state = Mutex(State(secrets: []))
    }

    /// The usual response. Every integration that inspects the body treats it as a success.
    private static let accepted = IncomingResponse(
        status: 200, headers: HTTPFields([HTTPFields.Field("Content-Type", "application/json")]),
        body: Array(
            #"""
            {"ok":true,"success":true,"errcode":0,"code":0,"access_token":"made-up","id":"made-up",\#
            "event_id":"made-up","sid":"madeup","receipt":"madeup","issues":[],"result":{"message_id":1}}
            """#.utf8))

    /// Slack's response also identifies the message, so that later notifications update it or reply to it.
    private static func response(to request: OutgoingRequest) -> IncomingResponse {
        guard request.dialer == SlackSection.kind, let sent = try? JSONValue(parsing: request.body),
            let channel = sent["channel"]?.string
        else { return accepted }
        var body = JSONObject()
        body.bool("ok", true)
        body.text("channel", channel)
        body.text("ts", "1.000001")
        body.map("message", [("thread_ts", sent["thread_ts"]?.string ?? "")])
        return IncomingResponse(status: 200, headers: accepted.headers, body: body.body())
    }

    /// The number of requests and emails.
    package var count: Int { state.withLock { $0.steps.count } }

    /// A copy of a context that records requests and emails instead of sending them.
    package func recordingContext(in context: IntegrationContext) -> IntegrationContext {
        var copy = context
        copy.http = { [self] request in
            state.withLock { $0.steps.append(.request(request)) }
            return .success(Self.response(to: request))
        }
        copy.mail = MailConnector(hostname: context.mail.hostname, zone: context.mail.zone) { [self] server in
            let mail = DryRunMailServer(server)
            state.withLock { $0.steps.append(.mail(mail)) }
            return .success(mail)
        }
        copy.mail.token = { _, _, _ in .success(LoginToken(authorization: "Bearer made-up") {}) }
        // Redact the contents of every file that an integration reads, because such files hold keys, tokens
        // and secret URLs.
        copy.readFile = { [self] path in
            let content = await context.readFile(path)
            if case .success(let bytes) = content { hide(String(decoding: bytes, as: UTF8.self)) }
            return content
        }
        copy.machine.variable = { [self] name in
            let value = context.machine.variable(name)
            let isSecret = ["SECRET", "TOKEN", "PASSWORD"].contains { name.contains($0) }
            if isSecret, let value { hide(value) }
            return value
        }
        copy.recordSecret = { [self] in hide($0) }
        return copy
    }

    private func hide(_ text: String) { state.withLock { $0.secrets.append(Secret(text)) } }

    /// Everything that would have been sent, as text with the secrets hidden.
    package var script: [UInt8] {
        let (steps, secrets) = state.withLock { ($0.steps, $0.secrets) }
        let redactor = known.all.hiding(secrets)
        var out: [UInt8] = []
        for (index, step) in steps.enumerated() {
            if index > 0 { out += Array("\n".utf8) }
            switch step {
            case .request(let request): Self.show(request, redactor, to: &out)
            case .mail(let mail): Self.show(mail, redactor, to: &out)
            }
        }
        return out
    }

    /// Everything that would have been sent, with each request and email split into fields.
    package var messages: [DryRunMessage] {
        let (steps, secrets) = state.withLock { ($0.steps, $0.secrets) }
        let hidden: DryRunSecrets = known.adding(secrets)
        return steps.map { step in
            switch step {
            case .request(let request): DryRunMessage(request, hidden)
            case .mail(let mail): DryRunMessage(mail, hidden)
            }
        }
    }

    /// Redacts the secrets of this dry run in a string.
    package func redacted(_ text: String) -> String {
        known.all.hiding(state.withLock { $0.secrets }).hide(text)
    }
}

extension DryRun {
    private static func show(_ request: OutgoingRequest, _ redactor: SecretRedactor, to out: inout [UInt8]) {
        out += Array("\(request.method) \(address(request.url, redactor))\n".utf8)
        for header in request.headers.all {
            let value = isSecret(header.name) ? masked(header.value) : redactor.hide(header.value)
            out += Array("\(header.name): \(value)\n".utf8)
        }
        if let credentials = authorization(request.options.authorization) {
            out += Array("Authorization: \(credentials)\n".utf8)
        }
        for setting in request.options.headers {
            for value in setting.values {
                var text = Secret.mask
                if case .inline(let given) = value, !isSecret(setting.name) { text = redactor.hide(given) }
                out += Array("\(setting.name): \(text)\n".utf8)
            }
        }
        append(request.body, redactor, to: &out)
        guard request.headers["Content-Type"]?.hasPrefix("application/x-www-form-urlencoded") == true else {
            return
        }
        let fields = URLQuery.parse(String(decoding: request.body, as: UTF8.self)).parameters
        let decoded = fields.map { "  \($0): \($1)\n" }.joined()
        if !fields.isEmpty { append(Array("The fields of this form:\n\(decoded)".utf8), redactor, to: &out) }
    }

    private static func show(_ mail: DryRunMailServer, _ redactor: SecretRedactor, to out: inout [UInt8]) {
        let talk = mail.session
        let encryption =
            mail.server.isImplicitTLS ? "over TLS" : talk.isEncrypted ? "with STARTTLS" : "without encryption"
        out += Array("Mail through \(mail.server.host):\(mail.server.port), \(encryption)\n".utf8)
        for command in talk.envelope { out += redactor.hide(Array("\(command)\n".utf8)) }
        append(talk.message.filter { $0 != 0x0D }, redactor, to: &out)
    }

    /// A URL without its password.
    private static func address(_ text: String, _ redactor: SecretRedactor) -> String {
        let shown = redactor.hide(text)
        // An invalid URL is never requested, and is shown as it is.
        guard let url = try? GoURL(parsing: shown), url.user?.password != nil else { return shown }
        return url.redacted
    }

    private static func append(_ body: [UInt8], _ redactor: SecretRedactor, to out: inout [UInt8]) {
        guard !body.isEmpty else { return }
        out.append(0x0A)
        out += redactor.hide(body)
        if body.last != 0x0A { out.append(0x0A) }
    }

    /// Returns the masked value of the `Authorization` header that the HTTP client would add, or nil if it
    /// adds none.
    private static func authorization(_ given: HTTPClientOptions.Authorization) -> String? {
        switch given {
        case .none: nil
        case .basic: "Basic \(Secret.mask)"
        case .credentials(let type, _): "\(type) \(Secret.mask)"
        case .oauth2: "Bearer \(Secret.mask)"
        }
    }

    /// Whether the value of a header authenticates the sender.
    private static func isSecret(_ name: String) -> Bool {
        ["Authorization", "Proxy-Authorization", "Cookie", "X-Amz-Security-Token", "X-Auth-Token"].contains {
            $0.equalsIgnoringASCIICase(name)
        }
    }

    /// The scheme of an authorization, with the credentials masked.
    private static func masked(_ value: String) -> String {
        let parts = value.split(separator: " ", maxSplits: 1)
        return parts.count > 1 ? "\(parts[0]) \(Secret.mask)" : Secret.mask
    }
}
