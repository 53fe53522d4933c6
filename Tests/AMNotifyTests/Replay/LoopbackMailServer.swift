import AMBytes
import AMMessages
import AMNotify
import AMText
import Synchronization

/// A mail server that follows the script of a captured case, and records every session.
final class LoopbackMailServer: Sendable {
    /// One session, in the form of the captures.
    struct Session: Sendable, Equatable {
        var listener: String
        var tls: String?
        var dialog: [String] = []
        var recipients: [String] = []
        var message: String?
        var isAccepted = false
        var end = "eof"
        /// Seconds of the simulated time.
        var at = 0.0
    }

    private struct State {
        var sessions: [Session] = []
        /// How often each verb was used.
        var used: [String: Int] = [:]
    }

    private let script: JSONValue?
    private let state = Mutex(State())

    init(_ script: JSONValue?) { self.script = script }

    var sessions: [Session] { state.withLock { $0.sessions } }

    /// A connection, or why there is none.
    func connect(_ server: MailServer, at seconds: Double) -> Result<any MailConnection, TransportFailure> {
        let address = "\(server.host):\(server.port)"
        if address == "127.0.0.1:1" {
            return .failure(
                TransportFailure(.connection, "dial tcp \(address): connect: connection refused"))
        }
        let isPlain = address == ReplayTokens.smtp || address.hasSuffix(":33333")
        let index = state.withLock { state in
            state.sessions.append(
                Session(
                    listener: isPlain ? "smtp" : "smtps", tls: server.isImplicitTLS ? "implicit" : nil,
                    at: seconds))
            return state.sessions.count - 1
        }
        let isTrusted = server.tls.ca != nil || server.tls.insecureSkipVerify
        return .success(
            LoopbackMailConnection(self, index, isTrusted: isTrusted, isEncrypted: server.isImplicitTLS))
    }

    func change<Value>(_ index: Int, _ change: (inout Session) -> Value) -> Value {
        state.withLock { change(&$0.sessions[index]) }
    }

    /// The scripted reply to the next use of a verb, or nil for the default reply.
    func scripted(_ verb: String) -> String? {
        let number = state.withLock { state in
            defer { state.used[verb, default: 0] += 1 }
            return state.used[verb, default: 0]
        }
        if verb == "connect" { return script?["connect"]?[number]?.string }
        return script?["replies"]?[verb]?[number]?.string
    }

    func text(_ key: String) -> String? { script?[key]?.string }

    /// The extensions offered after EHLO.
    func offers(isEncrypted: Bool) -> [String] {
        let plain = script?["ehlo"]?.array?.compactMap(\.string) ?? ["8BITMIME"]
        guard isEncrypted else { return plain }
        return script?["ehlo_tls"]?.array?.compactMap(\.string) ?? plain.filter { $0 != "STARTTLS" }
    }

    /// Whether these are the credentials of a user.
    func knows(_ user: String, _ isRight: (String) -> Bool) -> Bool {
        guard let users = script?["users"] else { return true }
        return users[user]?.string.map(isRight) ?? false
    }
}

/// One session with the server.
final class LoopbackMailConnection: MailConnection {
    private let server: LoopbackMailServer
    private let index: Int
    private let isTrusted: Bool
    private let state: Mutex<State>

    /// The state of the session.
    private struct State {
        var isEncrypted: Bool
        var hasGreeted = false
        var isOver = false
        var replies: [MailReply] = []
        var data: [UInt8]?
        var login: [String]?
        var isChallenged = false
    }

    init(_ server: LoopbackMailServer, _ index: Int, isTrusted: Bool, isEncrypted: Bool) {
        self.server = server
        self.index = index
        self.isTrusted = isTrusted
        state = Mutex(State(isEncrypted: isEncrypted))
    }

    var isEncrypted: Bool { state.withLock { $0.isEncrypted } }

    func setTimeout(milliseconds: Int) {}
    func close() {}

    func reply() async throws(TransportFailure) -> MailReply {
        let reply: MailReply? = state.withLock { state in
            if !state.hasGreeted {
                state.hasGreeted = true
                let first = server.scripted("connect")
                if first == "drop" {
                    end(&state, "drop")
                } else {
                    respond(first ?? server.text("greeting") ?? "220 sink ESMTP", &state)
                }
            }
            return state.replies.isEmpty ? nil : state.replies.removeFirst()
        }
        guard let reply else { throw TransportFailure(.connection, "EOF") }
        return reply
    }

    func startTLS() async throws(TransportFailure) {
        guard isTrusted else {
            let message = "tls: failed to verify certificate: x509: certificate signed by unknown authority"
            state.withLock { end(&$0, "error: SSLError") }
            throw TransportFailure(.connection, message)
        }
        state.withLock { $0.isEncrypted = true }
        server.change(index) { $0.tls = "starttls" }
    }

    func send(_ bytes: [UInt8]) async throws(TransportFailure) {
        let isOver = state.withLock { state in
            if state.isOver { return true }
            if state.data != nil {
                receive(bytes, &state)
            } else {
                handle(String(decoding: bytes.dropLast(2), as: UTF8.self), &state)
            }
            return false
        }
        if isOver { throw TransportFailure(.connection, "write: broken pipe") }
    }

    private func end(_ state: inout State, _ how: String) {
        state.isOver = true
        server.change(index) { $0.end = how }
    }

    private func respond(_ text: String, _ state: inout State) {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        server.change(index) { $0.dialog += lines.map { "S: " + $0 } }
        state.replies.append(
            MailReply(code: Int(text.prefix(3)) ?? 0, lines: lines.map { String($0.dropFirst(4)) }))
    }

    /// Replies with the script's text for a verb, or with the usual one. Returns the code.
    @discardableResult
    private func respond(to verb: String, _ usual: String, _ state: inout State) -> Int {
        let text = server.scripted(verb) ?? usual
        if text == "drop" {
            end(&state, "drop")
            return 0
        }
        respond(text, &state)
        return Int(text.prefix(3)) ?? 0
    }

    private func receive(_ bytes: [UInt8], _ state: inout State) {
        var lines = String(decoding: bytes, as: UTF8.self).components(by: "\r\n")
        precondition(lines.suffix(2) == [".", ""], "a message ends with a dot alone")
        lines.removeLast(2)
        let message = lines.map { ($0.hasPrefix(".") ? String($0.dropFirst()) : $0) + "\r\n" }.joined()
        server.change(index) {
            $0.message = message
            $0.dialog += ["C: (message)", "C: ."]
        }
        state.data = nil
        let code = respond(to: "EOD", "250 queued", &state)
        server.change(index) { $0.isAccepted = code / 100 == 2 }
    }

    private func handle(_ line: String, _ state: inout State) {
        server.change(index) { $0.dialog.append("C: " + line) }
        if state.login != nil {
            handleLogin(line, &state)
            return
        }
        let verb = line.prefix { $0 != " " }.uppercased()
        switch verb {
        case "EHLO", "HELO":
            let offers = verb == "EHLO" ? server.offers(isEncrypted: state.isEncrypted) : []
            let lines = ["sink greets you"] + offers
            let shown = lines.enumerated().map { i, line in "250\(i + 1 < lines.count ? "-" : " ")\(line)" }
            respond(to: verb, shown.joined(separator: "\n"), &state)
        case "STARTTLS": respond(to: verb, "220 go ahead", &state)
        case "AUTH": authenticate(line, &state)
        case "MAIL": respond(to: verb, "250 ok", &state)
        case "RCPT":
            if respond(to: verb, "250 ok", &state) / 100 == 2 {
                server.change(index) { $0.recipients.append(line) }
            }
        case "DATA": if respond(to: verb, "354 end with a dot", &state) == 354 { state.data = [] }
        case "QUIT":
            server.change(index) { $0.end = "quit" }
            respond(to: verb, "221 bye", &state)
            state.isOver = true
        default: respond("500 unknown command", &state)
        }
    }

    private func authenticate(_ line: String, _ state: inout State) {
        let fields = line.split(separator: " ").map(String.init)
        if let scripted = server.scripted("AUTH") {
            if scripted == "drop" { end(&state, "drop") } else { respond(scripted, &state) }
            return
        }
        switch fields.count > 1 ? fields[1] : "" {
        case "PLAIN":
            let parts = Self.decoded(fields.last ?? "").components(by: "\0")
            finish(parts.count == 3 && server.knows(parts[1]) { $0 == parts[2] }, &state)
        case "LOGIN":
            state.login = ["LOGIN"]
            respond("334 " + Self.encoded(server.text("login_user") ?? "Username:"), &state)
        case "CRAM-MD5":
            state.login = ["CRAM-MD5"]
            respond("334 " + Self.encoded(challenge), &state)
        default: respond("504 unrecognized authentication type", &state)
        }
    }

    private var challenge: String { server.text("challenge") ?? "<1896.697170952@sink>" }

    private func handleLogin(_ line: String, _ state: inout State) {
        guard let login = state.login else { return }
        if line == "*" {
            state.login = nil
            respond("501 cancelled", &state)
            return
        }
        let text = Self.decoded(line)
        if login == ["LOGIN"] {
            state.login = ["LOGIN", text]
            respond("334 " + Self.encoded(server.text("login_pass") ?? "Password:"), &state)
            return
        }
        state.login = nil
        if login.count == 2 {
            finish(server.knows(login[1]) { $0 == text }, &state)
        } else {
            let parts = text.split(separator: " ").map(String.init)
            let challenge = challenge
            let isRight = server.knows(parts.first ?? "") { secret in
                parts.last
                    == Hex.encode(Digest.hmacMD5(key: Array(secret.utf8), message: Array(challenge.utf8)))
            }
            finish(isRight, &state)
        }
    }

    private func finish(_ isRight: Bool, _ state: inout State) {
        respond(isRight ? "235 welcome" : "535 5.7.8 authentication failed", &state)
    }

    private static func decoded(_ text: String) -> String {
        String(decoding: (try? Base64.standard.decode(text)) ?? [], as: UTF8.self)
    }

    private static func encoded(_ text: String) -> String { Base64.standard.encode(Array(text.utf8)) }
}

extension String {
    /// The parts between the separators, including empty ones.
    func components(by separator: String) -> [String] {
        split(separator: separator, omittingEmptySubsequences: false).map(String.init)
    }
}
