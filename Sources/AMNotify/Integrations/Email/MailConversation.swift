internal import AMBytes
internal import AMConfig
internal import AMMessages
internal import AMText

/// One SMTP session. The errors of each step have Alertmanager's text.
///
/// libcurl is not used, since its commands and errors differ: the parameters of MAIL, the order in which
/// authentication mechanisms are tried, and which step failed with which reply.
/// Source: notify/email/email.go; Go net/smtp; RFC 5321, RFC 4954.
struct MailConversation {
    struct Failure: Error {
        /// The step that failed, with the server's reply.
        var text: String
        var mayRetry: Bool
        var isTimeout = false
        var isFromTemplate: Bool = false
    }

    /// The email to send. If an address could not be rendered or parsed, it holds the error, which is thrown
    /// when the session reaches the command that needs the address.
    struct Envelope {
        var from: Result<String, Failure>
        var recipients: Result<[String], Failure>
        var message: LazyValue<[UInt8]>
        /// Whether an earlier attempt has failed.
        var isRetry: Bool = false
        /// Further recipients, which are added to the first transaction if the server accepts one of `recipients`.
        var copies: [String] = []
    }

    private let connection: any MailConnection
    private let settings: EmailTransport
    /// Returns how long the attempt may still take.
    var millisecondsLeft: @Sendable () -> Int = { 2 * Self.copiesMilliseconds }
    /// The extensions that the server offers, with their parameters.
    private var offers: [String: String] = [:]
    /// The recipients for whom the server accepted the email, even if the session failed later.
    private(set) var accepted: [String] = []
    /// The recipients that the server rejected, temporarily or permanently, with its last reply.
    private(set) var refused: [RejectedRecipient] = []
    /// The copies that the server rejected, temporarily or permanently.
    private(set) var failedCopies: [MailCopies.Failure] = []
    /// Whether the session broke at a copy's address, or the server rejected a message with copies
    /// permanently or at a retry.
    private(set) var mayHaveFailedForCopies: Bool = false
    /// The server's last reply if it was an error, or nil. If the connection then breaks, this reply is added
    /// to the error message, because it probably gives the reason.
    private var lastRejection: MailReply?

    struct RejectedRecipient: Sendable, Equatable {
        var address: String
        var code: Int
        /// The server's reply, including the code.
        var reply: String
        /// Whether the server rejected all recipients of a transaction, and this was the first of them. Code
        /// 552 can mean "too many recipients", which is temporary. It cannot mean that for the first
        /// recipient, so that rejection is permanent.
        var wasFirstOfAllRejected = false

        /// Whether a later attempt may succeed. Source: RFC 5321 §4.2.1, §4.5.3.1.10.
        var isDeferred: Bool { code / 100 == 4 || (code == 552 && !wasFirstOfAllRejected) }
        /// Whether the reason may be the number of recipients. Source: RFC 5321 §4.5.3.1.10.
        var mayExceedRecipientLimit: Bool { code / 100 == 4 || code == 552 }
    }

    /// The maximum size of a command with its line ending, in bytes. Source: RFC 5321 §4.5.3.1.4.
    private static let maxCommandBytes = 512
    /// How long the server may take to accept or reject all copies. The email must then still leave within the 15
    /// seconds after which the next node of a cluster repeats it.
    private static let copiesMilliseconds: Int = 8_000
    /// How long to wait for the reply to QUIT, which cannot change the outcome of the session.
    private static let quitMilliseconds: Int = 1_000

    /// - Parameter connection: A new connection, on which nothing was read yet.
    init(_ connection: any MailConnection, _ settings: EmailTransport) {
        self.connection = connection
        self.settings = settings
    }

    /// Sends an email.
    /// - Returns: The error of QUIT after the email was accepted, or nil if the session ended cleanly.
    mutating func deliver(_ envelope: Envelope) async throws(Failure) -> String? {
        do throws(Failure) {
            try await greet()
        } catch {
            connection.close()
            throw error
        }
        do throws(Failure) {
            try await prepare()
            try await transmit(envelope)
        } catch {
            // End the session cleanly if the server still responds. The reply is ignored.
            _ = await quit()
            connection.close()
            throw error
        }
        let complaint = await quit()
        connection.close()
        return complaint
    }

    private func greet() async throws(Failure) {
        let name = "create SMTP client"
        let reply: MailReply = try await step(name) { (connection) throws(TransportFailure) in
            try await connection.reply()
        }
        try expect(reply, 220, name)
    }

    private mutating func prepare() async throws(Failure) {
        try await introduce()
        if settings.requiresTLS && !connection.isEncrypted {
            guard offers["STARTTLS"] != nil else {
                let host = Quote.quote(settings.smarthost)
                throw Failure(
                    text: """
                        'require_tls' is true (default) but \(host) does not advertise the STARTTLS extension
                        """,
                    mayRetry: true)
            }
            try expect(try await command("STARTTLS", "send STARTTLS command"), 220, "send STARTTLS command")
            try await step("send STARTTLS command") { (connection) throws(TransportFailure) in
                try await connection.startTLS()
            }
            try await introduce()
        }
        if let mechanisms = offers["AUTH"], !settings.username.isEmpty { try await authenticate(mechanisms) }
    }

    /// Sends EHLO, or HELO to old servers, which offer no extensions.
    private mutating func introduce() async throws(Failure) {
        let step = "send EHLO command"
        let hello = settings.hello.isEmpty ? "localhost" : settings.hello
        offers = [:]
        let reply = try await command("EHLO \(hello)", step)
        guard reply.code == 250 else {
            try expect(try await command("HELO \(hello)", step), 250, step)
            return
        }
        for offer in reply.lines.dropFirst() {
            let parts = offer.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
            offers[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
        }
    }

    /// Sends the email to all recipients that the server accepts. Deferred recipients are retried in another
    /// transaction, because many servers limit a transaction to about 100 recipients.
    /// Source: RFC 5321 §3.3, §4.5.3.1.10.
    private mutating func transmit(_ envelope: Envelope) async throws(Failure) {
        var envelope = envelope
        while true {
            try await transact(envelope)
            let later = refused.filter(\.mayExceedRecipientLimit).map(\.address)
            if later.isEmpty { return }
            envelope.recipients = .success(later)
            envelope.copies = []
        }
    }

    /// Runs one SMTP transaction.
    /// - Throws: `Failure` if a command fails or the server accepts none of the recipients.
    private mutating func transact(_ envelope: Envelope) async throws(Failure) {
        let recipients = envelope.recipients
        let from = try envelope.from.get()
        var mail = "MAIL FROM:<\(from)>"
        if offers["8BITMIME"] != nil { mail += " BODY=8BITMIME" }
        // The server may relay the email to one that lacks SMTPUTF8. So request it only if an address is not
        // ASCII.
        let addresses = [from] + ((try? recipients.get()) ?? []) + envelope.copies
        let isPlain = addresses.allSatisfy { $0.utf8.allSatisfy { $0 < 0x80 } }
        if offers["SMTPUTF8"] != nil && !isPlain { mail += " SMTPUTF8" }
        try expect(try await command(mail, "send MAIL command"), 250, "send MAIL command")
        var taken: [String] = []
        var rejections: [RejectedRecipient] = []
        for recipient in try recipients.get() {
            let reply = try await command("RCPT TO:<\(recipient)>", "send RCPT command")
            if reply.code / 10 == 25 {
                taken.append(recipient)
            } else {
                rejections.append(
                    RejectedRecipient(address: recipient, code: reply.code, reply: Self.shown(reply)))
            }
        }
        if taken.isEmpty, !rejections.isEmpty { rejections[0].wasFirstOfAllRejected = true }
        // This transaction has retried these recipients, so their earlier rejections are obsolete.
        refused.removeAll(where: \.mayExceedRecipientLimit)
        refused += rejections
        if let first = rejections.first, taken.isEmpty {
            throw Failure(text: "send RCPT command: \(first.reply)", mayRetry: true)
        }
        try await add(copies: envelope.copies)
        do throws(Failure) {
            try await transmit(envelope.message.value)
        } catch {
            // After a first temporary error, as from greylisting, the copies go with the retry. If that is deferred
            // too, a copy's full mailbox may be the reason. And 421 says that the server has closed the connection,
            // as it may after a bad address. Without a reply, the server may have the email.
            let code: Int = lastRejection?.code ?? 0
            let isSuspect: Bool =
                code / 100 == 5 || code / 100 == 4 && envelope.isRetry || code == 421 && !failedCopies.isEmpty
            mayHaveFailedForCopies = !envelope.copies.isEmpty && isSuspect
            throw error
        }
        accepted += taken
    }

    private mutating func add(copies: [String]) async throws(Failure) {
        guard !copies.isEmpty else { return }
        mayHaveFailedForCopies = true
        // A relay may hang while it verifies an address, so leave time to send the email without copies.
        connection.setTimeout(milliseconds: min(Self.copiesMilliseconds, millisecondsLeft() / 2))
        for address in copies {
            let reply: MailReply = try await command("RCPT TO:<\(address)>", "send RCPT command")
            if reply.code / 10 != 25 {
                failedCopies.append(MailCopies.Failure(address: address, reason: Self.shown(reply)))
            }
        }
        connection.setTimeout(milliseconds: millisecondsLeft())
        mayHaveFailedForCopies = false
    }

    private mutating func transmit(_ message: [UInt8]) async throws(Failure) {
        try expect(try await command("DATA", "send DATA command"), 354, "send DATA command")
        let stuffed = Self.stuffed(message)
        let reply = try await exchange(stuffed, "delivery failure")
        try expect(reply, 250, "delivery failure")
    }

    /// Ends the session. Returns the error message, or nil if it succeeded or the server is only slow.
    private mutating func quit() async -> String? {
        connection.setTimeout(milliseconds: Self.quitMilliseconds)
        do throws(Failure) {
            let reply = try await command("QUIT", "")
            return reply.code == 221 ? nil : Self.shown(reply)
        } catch {
            return error.isTimeout ? nil : error.text
        }
    }
}

extension MailConversation {
    /// Whether a string can be part of a command.
    static func isOneLine(_ text: String) -> Bool { !text.utf8.contains { $0 == 0x0A || $0 == 0x0D } }

    private mutating func command(_ line: String, _ name: String) async throws(Failure) -> MailReply {
        guard Self.isOneLine(line) else {
            throw Failure(text: "\(name): smtp: A line must not contain CR or LF", mayRetry: true)
        }
        return try await exchange(Array("\(line)\r\n".utf8), name)
    }

    /// Sends bytes and waits for the response.
    private mutating func exchange(_ bytes: [UInt8], _ name: String) async throws(Failure) -> MailReply {
        do throws(TransportFailure) {
            try await connection.send(bytes)
        } catch {
            // A server that rejects a large message midway responds and hangs up before the write completes.
            if error.kind == .connection, let reply = try? await connection.reply() { record(reply) }
            throw failure(error, name)
        }
        let reply = try await step(name) { (connection) throws(TransportFailure) in
            try await connection.reply()
        }
        record(reply)
        return reply
    }

    private mutating func record(_ reply: MailReply) { lastRejection = reply.code >= 400 ? reply : nil }

    private func failure(_ error: TransportFailure, _ name: String) -> Failure {
        var text = name.isEmpty ? error.text : "\(name): \(error.text)"
        if let lastRejection { text += "; the server's last response was \(Self.shown(lastRejection))" }
        return Failure(text: text, mayRetry: error.kind != .cancelled, isTimeout: error.kind == .timeout)
    }

    private func step<Value>(
        _ name: String, _ act: (any MailConnection) async throws(TransportFailure) -> Value
    ) async throws(Failure) -> Value {
        do throws(TransportFailure) {
            return try await act(connection)
        } catch {
            throw failure(error, name)
        }
    }

    private func expect(_ reply: MailReply, _ code: Int, _ name: String) throws(Failure) {
        guard reply.code == code else { throw Self.refused(reply, name) }
    }

    private static func refused(_ reply: MailReply, _ name: String) -> Failure {
        Failure(text: "\(name): \(shown(reply))", mayRetry: true)
    }

    private static func shown(_ reply: MailReply) -> String {
        "\(reply.code) \(Quote.quote(reply.lines.joined(separator: "\n")))"
    }

    /// A message as SMTP transfers it: dots at the beginning of lines are doubled, and a line with one dot
    /// ends it.
    static func stuffed(_ message: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(message.count + 64)
        var isAtStart = true
        for byte in message {
            if isAtStart && byte == UInt8(ascii: ".") { out.append(byte) }
            out.append(byte)
            isAtStart = byte == 0x0A
        }
        if !isAtStart { out += [0x0D, 0x0A] }
        return out + [UInt8(ascii: "."), 0x0D, 0x0A]
    }
}

extension MailConversation {
    /// A way to authenticate.
    private struct Mechanism {
        /// The name in error messages.
        var name: String
        var command: String
        /// The client's initial response in Base64, or nil if the client waits for a challenge.
        var initialResponse: String?
        /// Returns the response to a challenge, or nil if the challenge is not understood.
        var respond: (_ challenge: [UInt8]) -> [UInt8]?
    }

    /// Uses the first mechanism that the server offers and for which a secret is configured.
    private mutating func authenticate(_ offered: String) async throws(Failure) {
        if let fetch = settings.token, offered.split(separator: " ").contains("XOAUTH2") {
            try await authenticate(with: await fetch())
            return
        }
        var problems: [String] = []
        for name in offered.split(separator: " ", omittingEmptySubsequences: false) {
            switch mechanism(String(name)) {
            case .success(let mechanism):
                try await authenticate(by: mechanism)
                return
            case .failure(let problem): problems.append(problem.text)
            }
        }
        throw Failure(text: "find auth mechanism: \(problems.joined(separator: "\n"))", mayRetry: true)
    }

    private func mechanism(_ name: String) -> Result<Mechanism, TextFailure> {
        switch name {
        case "CRAM-MD5":
            return secret(settings.secret, missing: "secret", name).map { secret in
                Mechanism(name: "*smtp.cramMD5Auth", command: "AUTH CRAM-MD5") { challenge in
                    let digest = Digest.hmacMD5(key: Array(secret.utf8), message: challenge)
                    return Array("\(settings.username) \(Hex.encode(digest))".utf8)
                }
            }
        case "PLAIN":
            return secret(settings.password, missing: "password", name).map { password in
                let credentials = Array("\(settings.identity)\0\(settings.username)\0\(password)".utf8)
                let first = Base64.standard.encode(credentials)
                return Mechanism(name: "*smtp.plainAuth", command: "AUTH PLAIN", initialResponse: first) {
                    _ in nil
                }
            }
        case "LOGIN":
            return secret(settings.password, missing: "password", name).map { password in
                Mechanism(name: "*email.loginAuth", command: "AUTH LOGIN") { challenge in
                    switch String(decoding: challenge, as: UTF8.self).lowercased() {
                    case "username:": Array(settings.username.utf8)
                    case "password:": Array(password.utf8)
                    default: nil
                    }
                }
            }
        default: return .failure(TextFailure("unknown auth mechanism: \(name)"))
        }
    }

    private mutating func authenticate(with fetched: Result<LoginToken, TextFailure>) async throws(Failure) {
        switch fetched {
        case .success(let token):
            do throws(Failure) {
                try await authenticate(by: xoauth2(token.authorization))
            } catch {
                token.forget()
                throw error
            }
        case .failure(let problem): throw Failure(text: "XOAUTH2 auth: \(problem.text)", mayRetry: true)
        }
    }

    /// Authenticates with a token. If the token is wrong, the server's challenge describes the error, and the
    /// server rejects the login after an empty response.
    /// Source: Google and Microsoft, "The SASL XOAUTH2 mechanism".
    private func xoauth2(_ token: String) -> Mechanism {
        let credentials = "user=\(settings.username)\u{1}auth=\(token)\u{1}\u{1}"
        return Mechanism(
            name: "XOAUTH2", command: "AUTH XOAUTH2",
            initialResponse: Base64.standard.encode(Array(credentials.utf8))
        ) { _ in [] }
    }

    private func secret(
        _ given: EmailTransport.Secret, missing what: String, _ name: String
    ) -> Result<String, TextFailure> {
        given().flatMap { secret in
            secret.isEmpty
                ? .failure(TextFailure("missing \(what) for \(name) auth mechanism")) : .success(secret)
        }
    }

    private mutating func authenticate(by mechanism: Mechanism) async throws(Failure) {
        let step = "\(mechanism.name) auth"
        // PLAIN and XOAUTH2 send their secret in the initial response. They require an encrypted connection,
        // unless the server is on this machine. LOGIN has no initial response and is not checked, so it sends
        // the password even without encryption, as in Alertmanager.
        if mechanism.initialResponse != nil, !connection.isEncrypted,
            !["localhost", "127.0.0.1", "::1"].contains(settings.host)
        {
            throw Failure(text: "\(step): unencrypted connection", mayRetry: true)
        }
        var reply = try await begin(mechanism, step)
        var challenges = 0
        while reply.code == 334 {
            let challenge = try? Base64.standard.decode(reply.lines.joined(separator: "\n"))
            guard let challenge, challenges < 8, let response = mechanism.respond(challenge) else {
                try? await giveUp()
                let cause = challenge == nil ? "illegal base64 data" : "unexpected server challenge"
                throw Failure(text: "\(step): \(cause)", mayRetry: true)
            }
            challenges += 1
            reply = try await command(Base64.standard.encode(response), step)
        }
        guard reply.code == 235 else {
            try? await giveUp()
            throw Self.refused(reply, step)
        }
    }

    /// Sends AUTH and the initial response. If the response would make the command too long, it is sent on a
    /// separate line when the server asks for it.
    /// Source: RFC 4954 §4.
    private mutating func begin(_ mechanism: Mechanism, _ step: String) async throws(Failure) -> MailReply {
        guard let response = mechanism.initialResponse else {
            return try await command(mechanism.command, step)
        }
        let line = "\(mechanism.command) \(response)"
        if line.utf8.count + 2 <= Self.maxCommandBytes { return try await command(line, step) }
        let reply = try await command(mechanism.command, step)
        return reply.code == 334 ? try await command(response, step) : reply
    }

    /// Ends an authentication that failed. Source: Go net/smtp Client.Auth.
    private mutating func giveUp() async throws(Failure) { _ = try await command("*", "") }
}
