import AMBytes
import AMConfig
import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMNotify

/// Sessions with mail servers that reject recipients, and logins with a token.
@Suite struct MailConversationTests {
    private struct Session {
        var dialog: [String]
        var refused: [String]
        var deferred: [String]
        /// The error, or nil if the email was accepted.
        var failure: String?
    }

    private static func transport() -> EmailTransport {
        EmailTransport(
            smarthost: "h:25", host: "h", hello: "", requiresTLS: false, username: "", identity: "",
            password: { .success("") }, secret: { .success("") })
    }

    /// Sends a mail.
    /// - Parameter script: The server's replies, as JSON.
    private static func session(
        _ script: String, from: String = "am@a.test", to recipients: [String], isEncrypted: Bool = false,
        _ transport: EmailTransport = transport()
    ) async throws -> Session {
        let mailServer = LoopbackMailServer(try JSONValue(parsing: Array(script.utf8)))
        let server = MailServer(
            host: "h", port: "25", isImplicitTLS: isEncrypted, tls: .init(), timeoutMilliseconds: 9_000)
        var conversation = MailConversation(try mailServer.connect(server, at: 0).get(), transport)
        var failure: String?
        do throws(MailConversation.Failure) {
            _ = try await conversation.deliver(
                MailConversation.Envelope(
                    from: .success(from), recipients: .success(recipients),
                    message: LazyValue { Array("x\r\n".utf8) }))
        } catch {
            failure = error.text
        }
        let dialog = mailServer.sessions[0].dialog.filter { $0.hasPrefix("C: ") }.map {
            String($0.dropFirst(3))
        }
        return Session(
            dialog: dialog, refused: conversation.refused.map { "\($0.address) \($0.reply)" },
            deferred: conversation.refused.filter(\.isDeferred).map(\.address), failure: failure)
    }

    @Test func `a refused recipient does not keep the mail from the others`() async throws {
        let session = try await Self.session(
            #"{"replies": {"RCPT": ["550 no such user"]}}"#, to: ["gone@a.test", "b@a.test"])
        #expect(session.failure == nil && session.refused == [#"gone@a.test 550 "no such user""#])
        #expect(session.dialog.filter { $0 == "(message)" }.count == 1)
    }

    @Test func `a mail that no recipient gets is a failure, with the first reason`() async throws {
        let session = try await Self.session(
            #"{"replies": {"RCPT": ["450 later", "550 never"]}}"#, to: ["a@a.test", "b@a.test"])
        #expect(session.failure == #"send RCPT command: 450 "later""#)
        #expect(session.dialog.last == "QUIT" && !session.dialog.contains("DATA"))
    }

    @Test(arguments: [
        (
            #""EHLO": ["421 try later"], "HELO": ["drop"]"#,
            #"send EHLO command: EOF; the server's last response was 421 "try later""#
        ),
        (
            #""RCPT": ["421 closing", "drop"]"#,
            #"send RCPT command: EOF; the server's last response was 421 "closing""#
        ),
        (#""RCPT": ["550 unknown"], "DATA": ["drop"]"#, "send DATA command: EOF"),
    ])
    func `a closed connection is reported with the error response before it`(replies: String, failure: String)
        async throws
    {
        let session = try await Self.session(#"{"replies": {\#(replies)}}"#, to: ["a@a.test", "b@a.test"])
        #expect(session.failure == failure)
    }

    /// A server that has responded and closed the connection before the client writes.
    private final class ClosedConnection: MailConnection {
        private let replies = Mutex([MailReply(code: 421, lines: ["bye"]), MailReply(code: 220, lines: [""])])

        var isEncrypted: Bool { false }
        func setTimeout(milliseconds: Int) {}
        func close() {}
        func startTLS() async throws(TransportFailure) { throw TransportFailure(.connection, "broken pipe") }
        func send(_ bytes: [UInt8]) async throws(TransportFailure) {
            throw TransportFailure(.connection, "broken pipe")
        }
        func reply() async throws(TransportFailure) -> MailReply {
            guard let reply = replies.withLock({ $0.popLast() }) else {
                throw TransportFailure(.connection, "EOF")
            }
            return reply
        }
    }

    @Test func `a failed write is reported with the response that was still unread`() async {
        var conversation = MailConversation(ClosedConnection(), Self.transport())
        let envelope = MailConversation.Envelope(
            from: .success("a@a.test"), recipients: .success(["b@a.test"]), message: LazyValue { [] })
        let failure = await #expect(throws: MailConversation.Failure.self) {
            try await conversation.deliver(envelope)
        }
        #expect(failure?.text == #"send EHLO command: broken pipe; the server's last response was 421 "bye""#)
    }

    @Test func `recipients beyond the server's limit get a mail of their own`() async throws {
        let script =
            #"{"replies": {"RCPT": ["250 ok", "452 too many", "552 too many", "250 ok", "452 too many"]}}"#
        let session = try await Self.session(script, to: ["a@a.test", "b@a.test", "c@a.test"])
        let recipients = session.dialog.filter { $0.hasPrefix("RCPT") }.map { $0.dropFirst(9).prefix(1) }
        #expect(
            recipients == ["a", "b", "c", "b", "c", "c"] && session.refused == [] && session.failure == nil)
        #expect(session.dialog.filter { $0 == "(message)" }.count == 3)
    }

    @Test(
        arguments: [
            (
                #""MAIL": ["250 ok", "421 one mail only"], "RCPT": ["250 ok", "552 no", "552 no"]"#,
                ["b", "c"]
            ),
            (#""MAIL": ["250 ok", "421 one mail only"], "RCPT": ["250 ok", "452 no", "550 no"]"#, ["b"]),
            (#""DATA": ["451 later"], "RCPT": ["250 ok", "250 ok", "552 no"]"#, ["c"]),
            (#""RCPT": ["250 ok", "552 no", "552 no", "552 no", "552 no"]"#, ["c"]),
            (#""RCPT": ["250 ok", "250 ok", "552 no", "552 no"]"#, []),
        ] as [(String, [String])])
    func `a recipient that may be one too many is deferred until it is refused alone`(
        replies: String, deferred: [String]
    ) async throws {
        let session = try await Self.session(
            #"{"replies": {\#(replies)}}"#, to: ["a@a.test", "b@a.test", "c@a.test"])
        #expect(session.deferred == deferred.map { $0 + "@a.test" })
    }

    @Test func `SMTPUTF8 is used only if an address needs it`() async throws {
        let script = #"{"ehlo": ["SMTPUTF8"]}"#
        let plain = try await Self.session(script, to: ["a@a.test"])
        let wide = try await Self.session(script, to: ["a@a.test", "jörg@a.test"])
        let isAsked = [plain, wide].map { session in
            session.dialog.contains { $0.hasPrefix("MAIL") && $0.hasSuffix(" SMTPUTF8") }
        }
        #expect(isAsked == [false, true])
    }

    @Test func `a token wins over passwords, and is forgotten when it is refused`() async throws {
        let forgotten = Mutex(0)
        var transport = Self.transport()
        transport.username = "am@a.test"
        transport.password = { .success("secret") }
        let token = LoginToken(authorization: "Bearer T") { forgotten.withLock { $0 += 1 } }
        transport.token = { .success(token) }
        let credentials = Base64.standard.encode(Array("user=am@a.test\u{1}auth=Bearer T\u{1}\u{1}".utf8))
        var results: [String] = []
        for reply in ["235 welcome", "535 5.7.3 unsuccessful"] {
            let script = #"{"ehlo": ["AUTH LOGIN XOAUTH2"], "replies": {"AUTH": ["\#(reply)"]}}"#
            let session = try await Self.session(script, to: ["a@a.test"], isEncrypted: true, transport)
            #expect(session.dialog.contains("AUTH XOAUTH2 \(credentials)"))
            results.append(session.failure ?? "delivered")
        }
        #expect(results == ["delivered", #"XOAUTH2 auth: 535 "5.7.3 unsuccessful""#])
        #expect(forgotten.withLock { $0 } == 1)
        let open = try await Self.session(#"{"ehlo": ["AUTH XOAUTH2"]}"#, to: ["a@a.test"], transport)
        #expect(open.failure == "XOAUTH2 auth: unencrypted connection")
    }
}
