import AMMessages
import AMNet
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

/// Connections with mail servers: replies, TLS from the first byte, and failures.
@Suite(.exclusive) struct MailClientTests {
    /// No CAs. Reading the system's CAs has a timeout, which a debug build can exceed on a busy machine.
    private static let withoutAuthorities = ["SSL_CERT_FILE": "/missing", "SSL_CERT_DIR": "/missing"]

    /// A server that sends the first text, then one more after each line it receives, then closes the
    /// connection.
    private static func server(_ replies: [String], hangsUp: Bool = true) -> UInt16 {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let port = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 4)
        LoopbackServer.thread {
            let fd = accept(listener, nil, nil)
            var byte: UInt8 = 0
            for (index, text) in replies.enumerated() {
                if index > 0 { while read(fd, &byte, 1) == 1, byte != 0x0A {} }
                // Byte by byte, because a reply may arrive in any pieces.
                for piece in Array(text.utf8) {
                    send(fd, [piece], 1, Int32(MSG_NOSIGNAL))
                }
            }
            // Sends nothing more and waits for the client to disconnect.
            if !hangsUp { while read(fd, &byte, 1) == 1 {} }
            close(fd)
            close(listener)
        }
        return port
    }

    private static func settings(
        _ port: UInt16, host: String = "127.0.0.1", isTLS: Bool = false, milliseconds: Int = 600_000,
        _ tls: HTTPClientOptions.TLS = .init()
    ) -> MailServer {
        MailServer(
            host: host, port: String(port), isImplicitTLS: isTLS, tls: tls, timeoutMilliseconds: milliseconds)
    }

    @Test func `replies of one and of several lines are read`() async throws {
        let client = MailClient(environment: Self.withoutAuthorities)
        let port = Self.server(["220 here\r\n", "250-first\r\n250 AUTH PLAIN\r\n", "221\r\n"])
        let connection = try await client.connect(Self.settings(port))
        var replies = [try await connection.reply()]
        for line in ["EHLO me\r\n", "QUIT\r\n"] {
            try await connection.send(Array(line.utf8))
            replies.append(try await connection.reply())
        }
        #expect(
            replies == [
                MailReply(code: 220, lines: ["here"]), MailReply(code: 250, lines: ["first", "AUTH PLAIN"]),
                MailReply(code: 221, lines: [""]),
            ])
        #expect(!connection.isEncrypted)
        let end = await #expect(throws: TransportFailure.self) { try await connection.reply() }
        #expect(end?.text == "EOF")
        connection.close()
        client.stop()
    }

    /// What a server sends, and the resulting error text.
    private static let faults: [(reply: String, message: String)] = [
        ("22\r\n", "short response: 22"), ("abc hello\r\n", "invalid response code: abc hello"),
        ("220-first\r\n", "unexpected EOF"),
        ("220 " + String(repeating: "x", count: 9_000), "a line of the mail server's reply is too long"),
    ]

    @Test(arguments: faults.indices)
    func `an invalid reply ends the connection`(_ index: Int) async throws {
        let fault = Self.faults[index]
        let client = MailClient(environment: Self.withoutAuthorities)
        let connection = try await client.connect(Self.settings(Self.server([fault.reply])))
        let failure = await #expect(throws: TransportFailure.self) { try await connection.reply() }
        #expect(failure?.text == fault.message)
        client.stop()
    }

    /// The limit may pass at any step, so the failure of the whole conversation is examined.
    @Test(arguments: [1, 300], [false, true])
    func `a silent server times out, whether it accepts the connection or not`(
        milliseconds: Int, accepts: Bool
    ) async {
        // The kernel does not answer while the listener's queue is full.
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let crowded = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 0)
        let queued = LoopbackServer.connect(to: crowded)
        defer { for descriptor in [queued, listener] { close(descriptor) } }

        let port = accepts ? Self.server(["220 here\r\n"], hangsUp: false) : crowded
        let client = MailClient(environment: Self.withoutAuthorities)
        let late = await #expect(throws: TransportFailure.self) {
            let connection = try await client.connect(Self.settings(port, milliseconds: milliseconds))
            for _ in 0..<2 { _ = try await connection.reply() }
        }
        #expect(late?.kind == .timeout, "\(late?.text ?? "")")
        client.stop()
    }

    /// The old mail hangs in the TLS handshake, or waits for a reply. At 1.5 s it is not yet hung when the new
    /// one looks for the first and the second time.
    @Test(
        .timeLimit(.minutes(1)), arguments: [(true, "pager", 1), (false, "team", 1), (false, "pager", 1_500)])
    func `a new mail takes the place of one that hangs`(
        isTLS: Bool, owner: String, hungAfter: Int64
    ) async throws {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(listener) }
        var tls = HTTPClientOptions.TLS()
        tls.insecureSkipVerify = true
        var old = Self.settings(LoopbackServer.bindToAnyPort(listener), isTLS: isTLS, tls)
        var new = Self.settings(Self.server(["220 here\r\n"]))
        (old.owner, new.owner) = (owner, "pager")
        listen(listener, 1)
        let client = MailClient(
            environment: Self.withoutAuthorities, connections: 1, hungAfter: .milliseconds(hungAfter))
        defer { client.stop() }
        let displaced = TransportFailure(
            .connection, "no response yet, and a newer email needs the connection")
        // Checked inside the task, so that a failure to connect is reported although nothing arrives.
        let lost = Task { [old] in
            _ = await #expect(throws: displaced) { try await client.connect(old).reply() }
        }
        var arrival = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        try await pollWhile { poll(&arrival, 1, 0) < 1 }
        #expect(try await client.connect(new).reply().code == 220)
        await lost.value
    }

    @Test func `a closed port refuses the connection`() async {
        let client = MailClient(environment: Self.withoutAuthorities)
        let refused = await #expect(throws: TransportFailure.self) {
            try await client.connect(Self.settings(1))
        }
        #expect(refused?.text == "dial tcp 127.0.0.1:1: connect: connection refused")
        client.stop()
    }

    @Test func `a server that does not greet is given up at the limit for the greeting`() async throws {
        let client = MailClient(environment: Self.withoutAuthorities)
        var settings = Self.settings(Self.server([], hangsUp: false))
        settings.greetingMilliseconds = 1
        let connection = try await client.connect(settings)
        let late = await #expect(throws: TransportFailure.self) { try await connection.reply() }
        let text =
            "i/o timeout: no greeting came from 127.0.0.1:\(settings.port); "
            + "if the server starts with TLS, set force_implicit_tls: true"
        #expect(late == TransportFailure(.timeout, text))
        client.stop()
    }

    @Test func `TLS from the first byte requires a trusted certificate with the server's name`() async throws
    {
        let directory = TestDirectory()
        let identity = OpenSSLServer.identity(in: directory, "mail", names: "DNS:localhost")
        // This server answers each line with its reverse.
        let server = try #require(OpenSSLServer(identity, mode: "-rev"))
        let client = MailClient(environment: Self.withoutAuthorities)
        var tls = HTTPClientOptions.TLS()
        let untrusted = await #expect(throws: TransportFailure.self) {
            try await client.connect(Self.settings(server.port, host: "localhost", isTLS: true, tls))
        }
        #expect(
            untrusted?.text
                == "tls: failed to verify certificate: x509: certificate signed by unknown authority")
        tls.ca = .file(identity.certificate)
        let connection = try await client.connect(
            Self.settings(server.port, host: "localhost", isTLS: true, tls))
        try await connection.send(Array("olleh 052\n".utf8))
        #expect(try await connection.reply() == MailReply(code: 250, lines: ["hello"]))
        #expect(connection.isEncrypted)
        connection.close()
        tls.serverName = "other.test"
        let misnamed = await #expect(throws: TransportFailure.self) {
            try await client.connect(Self.settings(server.port, host: "localhost", isTLS: true, tls))
        }
        #expect(misnamed?.text.hasPrefix("tls: failed to verify certificate: x509: ") == true)
        client.stop()
        server.stop()
    }
}
