import AMBytes
import AMMessages
import AMTesting
import Glibc
import Testing

@testable import AMHTTPClient
@testable import AMNet

/// Which CAs are trusted, for both ways of verifying certificates.
@Suite(.exclusive) struct TrustTests {
    /// A root CA, an intermediate CA, and a certificate for server and client that the latter issued.
    private struct Chain {
        let directory = TestDirectory()

        init() {
            make("root", "CA:true", [])
            make("lower", "CA:true", signedBy("root"))
            let names = ["-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"]
            make("leaf", "CA:false", signedBy("lower") + names)
        }

        func path(_ name: String) -> String { "\(directory.path)/\(name)" }

        var identity: OpenSSLServer.Identity {
            OpenSSLServer.Identity(certificate: path("leaf.pem"), key: path("leaf.key"))
        }

        private func signedBy(_ name: String) -> [String] {
            ["-CA", path("\(name).pem"), "-CAkey", path("\(name).key")]
        }

        private func make(_ name: String, _ constraints: String, _ more: [String]) {
            OpenSSLServer.run(
                [
                    "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days",
                    "2", "-subj", "/CN=\(name)", "-addext", "basicConstraints=critical,\(constraints)",
                    "-keyout", path("\(name).key"), "-out", path("\(name).pem"),
                ] + more)
        }
    }

    /// The status of the response, or the cause of the failure.
    private static func get(
        _ port: UInt16, _ environment: [String: String], _ tls: HTTPClientOptions.TLS = .init()
    ) async -> String {
        // A debug build takes long to read the system's CAs.
        var limits = ClientLimits()
        limits.fileMilliseconds = 120_000
        let client = HTTPClient(limits: limits, environment: environment)
        defer { client.stop(graceMilliseconds: 0) }
        var options = HTTPClientOptions()
        options.tls = tls
        do throws(TransportFailure) {
            let url = "https://127.0.0.1:\(port)/"
            return
                "\(try await client.send(OutgoingRequest(method: "GET", url: url, options: options)).status)"
        } catch {
            return error.cause
        }
    }

    /// `trusted`, or the cause of the failure.
    private static func mail(
        _ port: UInt16, _ environment: [String: String], _ tls: HTTPClientOptions.TLS = .init()
    ) async -> String {
        let client = MailClient(environment: environment)
        defer { client.stop() }
        let server = MailServer(
            host: "127.0.0.1", port: String(port), isImplicitTLS: true, tls: tls, timeoutMilliseconds: 20_000)
        do throws(TransportFailure) {
            try await client.connect(server).close()
            return "trusted"
        } catch {
            return error.text
        }
    }

    private static let unknown =
        "tls: failed to verify certificate: x509: certificate signed by unknown authority"

    @Test func `the environment names a bundle and directories, whose files need no hashed links`()
        async throws
    {
        let chain = Chain()
        let server = try #require(OpenSSLServer(chain.identity))
        let (full, empty, odd) = (TestDirectory(), TestDirectory(), TestDirectory())
        let authority = TestFile.read(chain.path("lower.pem"))
        TestFile.write(authority, to: "\(full.path)/company-authority.crt")
        // Files that cannot be read or hold no certificate do not affect the others.
        TestFile.write("no certificate", to: "\(odd.path)/a")
        TestFile.write(
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n\(authority)", to: "\(odd.path)/b")
        mkdir("\(odd.path)/c", 0o755)
        defer { rmdir("\(odd.path)/c") }
        mkfifo("\(odd.path)/d", 0o600)
        symlink("nowhere", "\(odd.path)/e")
        let table: [(file: String, directories: String, isTrusted: Bool)] = [
            ("/none", full.path, true), ("/none", "\(empty.path):/none:\(full.path)", true),
            (chain.path("lower.pem"), empty.path, true), ("/none", odd.path, true),
            ("/none", empty.path, false), (chain.path("root.key"), empty.path, false),
        ]
        var found: [[String]] = []
        for row in table {
            let environment = ["SSL_CERT_FILE": row.file, "SSL_CERT_DIR": row.directories]
            found.append([
                await Self.get(server.port, environment), await Self.mail(server.port, environment),
            ])
        }
        #expect(found == table.map { $0.isTrusted ? ["200", "trusted"] : [Self.unknown, Self.unknown] })
        server.stop()
    }

    @Test func `a mail without TLS does not read the system's authorities`() async throws {
        let chain = Chain()
        let server = try #require(OpenSSLServer(chain.identity))
        defer { server.stop() }
        let client = MailClient(environment: [
            "SSL_CERT_FILE": chain.path("later.pem"), "SSL_CERT_DIR": "/none",
        ])
        defer { client.stop() }
        let connection = try await client.connect(
            MailServer(
                host: "127.0.0.1", port: String(server.port), isImplicitTLS: false, tls: .init(),
                timeoutMilliseconds: 20_000))
        // They are read once, so the handshake fails if that has happened by now.
        TestFile.write(TestFile.read(chain.path("lower.pem")), to: chain.path("later.pem"))
        try await connection.startTLS()
        #expect(connection.isEncrypted)
        connection.close()
    }

    @Test func `an intermediate authority can be a trust anchor`() async throws {
        let chain = Chain()
        let server = try #require(OpenSSLServer(chain.identity))
        var found: [[String]] = []
        for name in ["lower", "leaf", "root"] {
            var tls = HTTPClientOptions.TLS()
            tls.ca = .file(chain.path("\(name).pem"))
            found.append([await Self.get(server.port, [:], tls), await Self.mail(server.port, [:], tls)])
        }
        // The server sends only its own certificate, so there is no path to the root.
        let trusted = ["200", "trusted"]
        #expect(found == [trusted, trusted, [Self.unknown, Self.unknown]])
        server.stop()
    }

    @Test func `an intermediate authority can be a trust anchor for client certificates`() throws {
        let chain = Chain()
        var settings = ServerTLS(
            certificate: Command.contents(chain.path("leaf.pem")),
            key: Command.contents(chain.path("leaf.key")))
        settings.clientAuth = .requireAndVerifyClientCert
        let served = try ["lower", "root"].map { name in
            settings.clientCA = Command.contents(chain.path("\(name).pem"))
            let current = settings
            let server = try ServerUnderTest(
                change: { $0.tls = { .success(current) } }, ServerUnderTest.echo)
            let arguments = [
                "timeout", "60", "openssl", "s_client", "-connect", "127.0.0.1:\(server.port)", "-quiet",
                "-cert", chain.path("leaf.pem"), "-key", chain.path("leaf.key"),
            ]
            let request = "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"
            return Command.run(arguments, input: request).output.contains("HTTP/1.1 200 OK")
        }
        #expect(served == [true, false])
    }

    @Test func `an authority is found among others of its name, and beside damaged ones`() async throws {
        let (chain, namesake) = (Chain(), Chain())
        let server = try #require(OpenSSLServer(chain.identity))
        let (right, wrong) = (
            TestFile.read(chain.path("lower.pem")), TestFile.read(namesake.path("lower.pem"))
        )
        let der = try #require(PEMCertificates.der(in: Array(right.utf8)).first)
        let parts = (0..<der.count).map { Array(der.prefix($0)) } + [der + [0]]
        let damaged = String(decoding: PEMCertificates.text(parts), as: UTF8.self)
        var found: [String] = []
        for text in [wrong + right, right + wrong, damaged + right, damaged + wrong, damaged] {
            var tls = HTTPClientOptions.TLS()
            tls.ca = .inline(text)
            // The system's CAs are ignored if a receiver has its own.
            found.append(await Self.get(server.port, ["SSL_CERT_FILE": chain.path("lower.pem")], tls))
        }
        #expect(found == ["200", "200", "200", Self.unknown, "unable to use specified CA cert inline"])
        server.stop()
    }

    @Test func `a server with a small key is accepted`() async throws {
        let directory = TestDirectory()
        let small = OpenSSLServer.Identity(
            certificate: "\(directory.path)/small.pem", key: "\(directory.path)/small.key")
        OpenSSLServer.run([
            "req", "-x509", "-newkey", "rsa:1024", "-nodes", "-days", "2", "-subj", "/CN=x", "-addext",
            "subjectAltName=IP:127.0.0.1", "-keyout", small.key, "-out", small.certificate,
        ])
        var tls = HTTPClientOptions.TLS()
        tls.ca = .file(small.certificate)
        let server = try #require(OpenSSLServer(small, ["-cipher", "DEFAULT:@SECLEVEL=0"]))
        #expect(await Self.get(server.port, [:], tls) == "200")
        #expect(await Self.mail(server.port, [:], tls) == "trusted")
        server.stop()
    }

    @Test(arguments: [
        ("", "localhost", "certificate relies on legacy Common Name field, use SANs instead"),
        ("", "127.0.0.1", "cannot validate certificate for 127.0.0.1 because it doesn't contain any IP SANs"),
        (
            "email:a@localhost", "localhost",
            "certificate is not valid for any names, but wanted to match localhost"
        ),
        ("email:a@localhost,DNS:localhost", "localhost", ""), ("IP:127.0.0.1", "127.0.0.1", ""),
    ])
    func `a common name does not name a server`(names: String, host: String, cause: String) async throws {
        let directory = TestDirectory()
        let identity = OpenSSLServer.Identity(
            certificate: directory.path + "/own.pem", key: directory.path + "/own.key")
        OpenSSLServer.run(
            [
                "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                "/CN=\(host)", "-keyout", identity.key, "-out", identity.certificate,
            ] + (names.isEmpty ? [] : ["-addext", "subjectAltName=\(names)"]))
        let server = try #require(OpenSSLServer(identity))
        defer { server.stop() }
        var tls = HTTPClientOptions.TLS()
        (tls.ca, tls.serverName) = (.file(identity.certificate), host)
        let expected = cause.isEmpty ? "200" : "tls: failed to verify certificate: x509: " + cause
        #expect(await Self.get(server.port, [:], tls) == expected)
        tls.insecureSkipVerify = true
        #expect(await Self.get(server.port, [:], tls) == "200")
    }

    @Test func `a weak certificate is rejected, even if old versions of TLS are allowed`() async throws {
        let chain = Chain()
        let table: [(options: [String], isTrusted: Bool)] = [
            (["-newkey", "rsa:1024"], true), (["-newkey", "rsa:768"], false),
            (["-newkey", "rsa:1024", "-sha1"], false),
        ]
        for row in table {
            let identity = OpenSSLServer.Identity(
                certificate: chain.path("weak.pem"), key: chain.path("weak.key"))
            OpenSSLServer.run(
                [
                    "req", "-x509", "-nodes", "-days", "2", "-subj", "/CN=x", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-CA", chain.path("root.pem"), "-CAkey",
                    chain.path("root.key"), "-keyout", identity.key, "-out", identity.certificate,
                ] + row.options)
            let server = try #require(OpenSSLServer(identity, ["-cipher", "DEFAULT:@SECLEVEL=0", "-tls1_2"]))
            defer { server.stop() }
            for version in ["", "TLS10"] {
                var tls = HTTPClientOptions.TLS()
                (tls.ca, tls.minVersion) = (.file(chain.path("root.pem")), version)
                let found = [await Self.get(server.port, [:], tls), await Self.mail(server.port, [:], tls)]
                var expected = row.isTrusted ? ["200", "trusted"] : [Self.unknown, Self.unknown]
                // The system's OpenSSL judges certificates over HTTPS, and rejects SHA-1 only from version 3 on.
                let libraries = String(decoding: Command.contents("/proc/self/maps"), as: UTF8.self)
                if row.options.contains("-sha1"), libraries.contains("/libssl.so.1.1") { expected[0] = "200" }
                #expect(found == expected, "\(row.options) \(version)")
            }
        }
    }

    @Test func `an HTTPS server with TLS 1.1 needs min_version`() async throws {
        let chain = Chain()
        let server = try #require(
            OpenSSLServer(chain.identity, ["-cipher", "DEFAULT:@SECLEVEL=0", "-tls1_1"]))
        defer { server.stop() }
        var tls = HTTPClientOptions.TLS()
        tls.ca = .file(chain.path("lower.pem"))
        #expect(await Self.get(server.port, [:], tls) == "remote error: tls: protocol version not supported")
        tls.minVersion = "TLS10"
        #expect(await Self.get(server.port, [:], tls) == "200")
    }

    @Test func `a server without secure renegotiation is accepted`() async {
        // A TLS 1.2 ServerHello without extensions, then the end of the connection.
        let hello: [UInt8] =
            [0x16, 3, 3, 0, 42, 2, 0, 0, 38, 3, 3] + [UInt8](repeating: 7, count: 32) + [0, 0, 0x2F, 0]
        let text = String(decoding: hello, as: UTF8.self)
        let server = LoopbackServer { _ in .bytes(text) }
        // The client accepted the ServerHello and waited for the certificate.
        #expect(await Self.get(server.port, [:]) == "EOF")
        server.stop()
    }
}
