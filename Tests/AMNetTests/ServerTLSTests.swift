import AMHTTPClient
import AMMessages
import AMNet
import AMSystem
import AMTesting
import Glibc
import Synchronization
import Testing

/// TLS of the server: settings, client certificates, rotation.
@Suite(.exclusive) struct ServerTLSTests {
    private static func start(
        _ settings: ServerTLS, notices: BlockingQueue<HTTPServerNotice> = BlockingQueue()
    ) throws -> ServerUnderTest {
        try ServerUnderTest(
            change: {
                $0.tls = { .success(settings) }
                $0.notice = { notices.put($0) }
            }, ServerUnderTest.echo)
    }

    /// Sends one request with openssl's client. Returns the response's body, or nil if there is no response.
    private static func get(
        _ port: UInt16, _ authority: TestAuthority, _ options: [String] = []
    ) -> String? {
        let arguments = [
            "openssl", "s_client", "-connect", "127.0.0.1:\(port)", "-quiet", "-verify_return_error",
        ]
        let trust = ["-CAfile", authority.path("ca.pem"), "-verify_ip", "127.0.0.1"]
        let request = "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"
        let output = Command.run(["timeout", "60"] + arguments + trust + options, input: request).output
        guard output.contains("HTTP/1.1 200 OK"), let end = output.split(separator: "\r\n\r\n").last else {
            return nil
        }
        return String(end)
    }

    private static func identity(_ name: String, _ authority: TestAuthority) -> [String] {
        ["-cert", authority.path("\(name).pem"), "-key", authority.path("\(name).key")]
    }

    @Test func `requests are served over TLS, as HTTP 1.1 only, with the allowed versions`() throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let plain = try Self.start(settings)
        let agreed = Command.run(
            ["openssl", "s_client", "-connect", "127.0.0.1:\(plain.port)", "-alpn", "h2,http/1.1"]
        ).output
        #expect(agreed.contains("ALPN protocol: http/1.1"))
        settings.minVersion = "TLS12"
        settings.maxVersion = "TLS12"
        settings.cipherSuites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256"]
        settings.curves = ["CurveP384"]
        let narrow = try Self.start(settings)
        let bodies = [
            Self.get(plain.port, authority), Self.get(plain.port, authority, ["-tls1_2"]),
            Self.get(plain.port, authority, ["-tls1_1", "-cipher", "ALL:@SECLEVEL=0"]),
            Self.get(narrow.port, authority), Self.get(narrow.port, authority, ["-tls1_3"]),
            Self.get(narrow.port, authority, ["-cipher", "ECDHE-ECDSA-AES128-GCM-SHA256"]),
            Self.get(narrow.port, authority, ["-curves", "P-256"]),
        ]
        #expect(bodies == ["GET / ", "GET / ", nil, "GET / ", nil, nil, nil])
    }

    @Test func `large responses and streams arrive complete over TLS`() throws {
        let authority = try TestAuthority()
        let settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let server = try ServerUnderTest(change: { $0.tls = { .success(settings) } }) { request, responder in
            guard request.target == "/stream" else {
                let body = [UInt8](repeating: 2, count: 3_000_000)
                return responder.respond(HTTPResponse(status: 200, body: .bytes(body)))
            }
            let left = Mutex(100)
            let body = HTTPBody.stream {
                left.withLock { left in
                    left -= 1
                    return left < 0 ? nil : [UInt8](repeating: 3, count: 30_000)
                }
            }
            responder.respond(HTTPResponse(status: 200, body: body))
        }
        let arguments = [
            "timeout", "60", "openssl", "s_client", "-connect", "127.0.0.1:\(server.port)", "-quiet",
        ]
        let counts = ["/bytes", "/stream"].map { target in
            let request = "GET \(target) HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"
            let output = Command.run(arguments, input: request).output.utf8
            return output.count { $0 == 2 || $0 == 3 }
        }
        #expect(counts == [3_000_000, 3_000_000])
    }

    @Test func `client certificates are requested and verified according to the policy`() throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let policies: [ServerTLS.ClientAuth] = [
            .noClientCert, .requestClientCert, .requireAnyClientCert, .verifyClientCertIfGiven,
            .requireAndVerifyClientCert,
        ]
        var served: [[Bool]] = []
        for policy in policies {
            settings.clientAuth = policy
            settings.clientCA = settings.clientAuth == .noClientCert ? nil : authority.bytes("ca.pem")
            let server = try Self.start(settings)
            let clients = [[], Self.identity("stranger", authority), Self.identity("client", authority)]
            served.append(clients.map { Self.get(server.port, authority, $0) == "GET / " })
        }
        let expected = [
            [true, true, true], [true, true, true], [false, true, true], [true, false, true],
            [false, false, true],
        ]
        #expect(served == expected)
    }

    /// Go's client and browsers send only a certificate of an authority that the server has named.
    @Test(arguments: [
        ServerTLS.ClientAuth.requestClientCert, .requireAnyClientCert, .verifyClientCertIfGiven,
        .requireAndVerifyClientCert,
    ])
    func `the handshake names the client CA, and no other`(policy: ServerTLS.ClientAuth) throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        (settings.clientAuth, settings.clientCA) = (policy, authority.bytes("ca.pem"))
        let server = try Self.start(settings)
        let client = ["timeout", "60", "openssl", "s_client", "-connect", "127.0.0.1:\(server.port)"]
        let names = Command.run(client + Self.identity("client", authority)).output.split(separator: "\n")
            .drop { $0 != "Acceptable client certificate CA names" }.dropFirst()
            .prefix { !$0.contains("Signature Algorithms") }
        #expect(names.map { $0.filter { $0 != " " } } == ["CN=ca.test"])
    }

    @Test func `a request that arrives with the certificate and the end of its connection counts`() throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        let targets = BlockingQueue<String>()
        let server = try ServerUnderTest(change: { [settings] in $0.tls = { .success(settings) } }) {
            request, responder in
            targets.put(request.target)
            responder.respond(HTTPResponse(status: 200, body: .bytes([])))
        }
        try #require(
            authority.sendWithHandshake(Array("GET /x HTTP/1.1\r\nHost: h\r\n\r\n".utf8), to: server.port))
        #expect(targets.take() == "/x" && server.server.counts.acceptedConnections == 1)
    }

    @Test(arguments: ["http/1.1", "h2"], [false, true])
    func `connections that end with their handshake do not keep the server from stopping`(
        name: String, resets: Bool
    ) throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        settings.allowsHTTP2 = true
        let server = try Self.start(settings)
        try #require(
            authority.sendWithHandshake([0x50], to: server.port, speaking: name, resets: resets, times: 30))
        #expect(Self.get(server.port, authority, Self.identity("client", authority)) == "GET / ")
        let stopped = BlockingQueue<Bool>()
        SystemThread.detached {
            server.server.stop(deadlineMilliseconds: 0)
            stopped.put(true)
        }
        #expect(stopped.take() == true)
    }

    @Test func `a client certificate must have an allowed name`() throws {
        let authority = try TestAuthority()
        let notices = BlockingQueue<HTTPServerNotice>()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        let names = ["client.example", "192.0.2.7", "2001:db8::7", "spiffe://x/y", "a@b.example", "example"]
        let served = try names.map { name in
            settings.allowedSANs = ["unknown.example", name]
            let server = try Self.start(settings, notices: notices)
            return Self.get(server.port, authority, Self.identity("client", authority)) == "GET / "
        }
        #expect(served == [true, true, true, true, true, false])
        let found = "client.example 192.0.2.7 2001:db8::7 spiffe://x/y a@b.example"
        let text = "could not find allowed SANs in client cert, found: [\(found)]"
        guard case .certificateRejected(_, text, 1)? = notices.take() else {
            Issue.record("the refusal was not reported")
            return
        }
    }

    @Test
    func `a new certificate is used for the next connection, and an unusable one closes it with a notice`()
        throws
    {
        let authority = try TestAuthority()
        let notices = BlockingQueue<HTTPServerNotice>()
        let pair = { (name: String) in
            ServerTLS(certificate: authority.bytes("\(name).pem"), key: authority.bytes("\(name).key"))
        }
        let current = Mutex<Result<ServerTLS, HTTPServerError>>(.success(pair("server")))
        let server = try ServerUnderTest(
            change: {
                $0.tls = { current.withLock { $0 } }
                $0.notice = { notices.put($0) }
            }, ServerUnderTest.echo)
        // Versions of OpenSSL differ in their default format for names.
        let client = ["openssl", "s_client", "-nameopt", "RFC2253", "-connect", "127.0.0.1:\(server.port)"]
        let subject = {
            Command.run(client).output.split(separator: "\n").first { $0.hasPrefix("subject=") }.map(
                String.init)
        }
        let first = subject()
        current.withLock { $0 = .success(pair("other")) }
        let second = subject()
        current.withLock { $0 = .failure(HTTPServerError(.tls, "failed to read cert_file (x)")) }
        let third = subject()
        #expect([first, second, third] == ["subject=CN=server.test", "subject=CN=other.test", nil])
        #expect(notices.take() == .tlsUnusable(text: "failed to read cert_file (x)"))
    }

    @Test func `a removed name is refused at the next handshake, in a resumed session too`() throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        settings.allowedSANs = ["client.example"]
        let current = Mutex(settings)
        let server = try ServerUnderTest(
            change: { $0.tls = { .success(current.withLock { $0 }) } }, ServerUnderTest.echo)
        let served = [["client.example"], ["client.example"], ["other.example"], []].map { names in
            current.withLock { $0.allowedSANs = names }
            // Resumes the session of the previous request if there is one.
            let session = authority.path("session")
            let earlier = access(session, R_OK) == 0 ? ["-sess_in", session] : []
            let client = Self.identity("client", authority) + ["-sess_out", session]
            return Self.get(server.port, authority, client + earlier) == "GET / "
        }
        #expect(served == [true, true, false, false])
    }

    /// A change of the settings, and whether a client can go on with its open connection.
    private static let changes: [(change: @Sendable (inout ServerTLS, TestAuthority) -> Void, goesOn: Bool)] =
        [
            ({ settings, _ in settings.allowedSANs = ["new.example", "client.example"] }, true),
            ({ settings, _ in settings.minVersion = "TLS13" }, true),
            (
                { settings, _ in
                    settings.clientAuth = .noClientCert; settings.clientCA = nil; settings.allowedSANs = nil
                }, true
            ),
            ({ settings, _ in settings.allowedSANs = ["other.example"] }, false),
            ({ settings, authority in settings.clientCA = authority.bytes("stranger.pem") }, false),
        ]

    @Test func `an open connection ends when its client is no longer accepted`() async throws {
        let authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let open = settings
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        settings.allowedSANs = ["client.example"]
        let current = Mutex(settings)
        let server = try ServerUnderTest(change: { $0.tls = { .success(current.withLock { $0 }) } }) {
            $1.respond(HTTPResponse(status: 200, body: .bytes(Array($0.remote.utf8))))
        }
        func ask(_ client: HTTPClient, isNamed: Bool) async -> [UInt8]? {
            var options = HTTPClientOptions()
            options.tls.ca = .file(authority.path("ca.pem"))
            if isNamed {
                options.tls.certificate = .file(authority.path("client.pem"))
                options.tls.key = .file(authority.path("client.key"))
            }
            let url = "https://127.0.0.1:\(server.port)/"
            return try? await client.send(OutgoingRequest(method: "GET", url: url, options: options)).body
        }
        for (number, row) in Self.changes.enumerated() {
            current.withLock { $0 = settings }
            let client = HTTPClient()
            let before = await ask(client, isNamed: true)
            current.withLock { row.change(&$0, authority) }
            let after = await ask(client, isNamed: true)
            #expect(before != nil && after == (row.goesOn ? before : nil), "change \(number)")
            client.stop(graceMilliseconds: 0)
        }
        // A client that needed no certificate before needs one now.
        current.withLock { $0 = open }
        let client = HTTPClient()
        let before = await ask(client, isNamed: false)
        current.withLock { $0 = settings }
        let after = await ask(client, isNamed: false)
        #expect(before != nil && after == nil)
        client.stop(graceMilliseconds: 0)
    }

    @Test func `a plain request to the TLS port gets an error text, in any pieces`() throws {
        let authority = try TestAuthority()
        let server = try Self.start(
            ServerTLS(certificate: authority.bytes("server.pem"), key: authority.bytes("server.key")))
        let texts = try ["GET / HTTP/1.1\r\nHost: h\r\n\r\n", "POST /x HTTP/1.1\r\n"].map { request in
            let client = try RawClient(server.port)
            client.send(request.utf8.prefix(3))
            client.send(request.utf8.dropFirst(3))
            return client.readToEnd()
        }
        let expected = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"
        #expect(texts == [expected, expected])
    }

    @Test func `garbage and incomplete handshakes end their own connection only`()
        throws
    {
        let authority = try TestAuthority()
        let notices = BlockingQueue<HTTPServerNotice>()
        let settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        let server = try Self.start(settings, notices: notices)
        let garbage = try RawClient(server.port)
        garbage.send([UInt8](repeating: 0x2A, count: 600))
        #expect(garbage.readToEnd() != nil)
        guard case .handshakeFailed? = notices.take() else {
            Issue.record("the failure was not reported")
            return
        }
        // The time limit has a server of its own, because it would also apply to the good handshake.
        let impatient = try ServerUnderTest(
            change: {
                $0.tls = { .success(settings) }
                $0.limits.headMilliseconds = 100
            }, ServerUnderTest.echo)
        let stopped = try [server, impatient].map { try RawClient($0.port) }
        for client in stopped { client.send([0x16, 0x03, 0x01, 0x02, 0x00, 0x01]) }
        #expect(stopped[1].readToEnd() == "")
        #expect(Self.get(server.port, authority) == "GET / ")
    }

    @Test func `unusable settings are refused in Alertmanager's words`() throws {
        let authority = try TestAuthority()
        let certificate = authority.bytes("server.pem")
        let key = authority.bytes("server.key")
        let good = ServerTLS(certificate: certificate, key: key)
        let pair = "failed to load X509KeyPair: tls: "
        func changed(_ change: (inout ServerTLS) -> Void) -> ServerTLS {
            var settings = good
            change(&settings)
            return settings
        }
        let cases: [(ServerTLS, String?)] = [
            (good, nil),
            (changed { $0.certificate = [] }, "\(pair)failed to find any PEM data in certificate input"),
            (changed { $0.key = Array("junk".utf8) }, "\(pair)failed to find any PEM data in key input"),
            (
                changed { $0.key = certificate },
                "\(pair)found a certificate rather than a key in the PEM for the private key"
            ),
            (
                changed { $0.certificate = key },
                "\(pair)failed to find certificate PEM data in certificate input, but did find a private key; "
                    + "PEM inputs may have been switched"
            ),
            (
                changed { $0.key = authority.bytes("other.key") },
                "\(pair)private key does not match public key, or the certificate's keyUsage lacks "
                    + "digitalSignature"
            ),
            (changed { $0.minVersion = "TLS9" }, "unknown TLS version: TLS9"),
            (changed { $0.cipherSuites = ["ROT13"] }, "unknown cipher: ROT13"),
            (changed { $0.curves = ["Bezier"] }, "unknown curve: Bezier"),
            (
                changed { $0.clientCA = certificate },
                "client CA's have been configured without a Client Auth Policy"
            ),
            (changed { $0.cipherSuites = ["TLS_AES_128_GCM_SHA256"] }, nil),
        ]
        let texts = cases.map { settings, _ -> String? in
            do throws(HTTPServerError) { try settings.check() } catch { return error.text }
            return nil
        }
        #expect(texts == cases.map(\.1))
    }
}
