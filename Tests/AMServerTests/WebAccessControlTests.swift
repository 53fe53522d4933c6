import AMNet
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// The file of `--web.config.file` while the server runs.
@Suite(.exclusive) struct WebAccessControlTests {
    @Test(
        arguments: [
            ("''", .noClientCert), ("NoClientCert", .noClientCert), ("RequestClientCert", .requestClientCert),
            ("RequireAnyClientCert", .requireAnyClientCert), ("RequireClientCert", .requireAnyClientCert),
            ("VerifyClientCertIfGiven", .verifyClientCertIfGiven),
            ("RequireAndVerifyClientCert", .requireAndVerifyClientCert),
        ] as [(String, ServerTLS.ClientAuth)])
    func `each client_auth_type selects its policy`(name: String, policy: ServerTLS.ClientAuth) throws {
        let directory = TestDirectory()
        directory.write("web.yml", "tls_server_config: {cert: c, key: k, client_auth_type: \(name)}")
        let accessControl = try WebAccessControl(path: directory.path + "/web.yml") { _ in }
        #expect(try accessControl.tls().get().clientAuth == policy)
    }

    @Test func `each change of the TLS settings applies to the next connection`() throws {
        let directory = TestDirectory()
        let names = "client_auth_type: RequireAnyClientCert, client_allowed_sans: "
        let changes = [
            "", "\(names)[a, b]", "\(names)[b, b]", "\(names)[]", "client_auth_type: RequestClientCert",
            "min_version: TLS13", "max_version: TLS12", "curve_preferences: [CurveP256]",
            "cipher_suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]", "",
        ]
        let path = directory.path + "/web.yml"
        func write(_ change: String) {
            let text = "tls_server_config: {cert: c, key: k, \(change)}"
            // The file is changed in place, as some editors and scripts do: within one tick of the file
            // system's clock, and with the same size.
            let bytes = Array(text.utf8) + [UInt8](repeating: 0x20, count: 200 - text.utf8.count)
            let file = open(path, O_WRONLY | O_CREAT, 0o644)
            _ = Glibc.write(file, bytes, bytes.count)
            close(file)
        }
        write("")
        let accessControl = try WebAccessControl(path: path) { _ in }
        let found = try changes.map { change in
            write(change)
            let tls = try accessControl.tls().get()
            return [
                tls.allowedSANs.map { "\($0)" } ?? "any", "\(tls.clientAuth)", tls.minVersion, tls.maxVersion,
                tls.curves.joined(), tls.cipherSuites.joined(),
            ].joined(separator: " ").trimmingSpaces
        }
        #expect(
            found == [
                "any noClientCert TLS12 TLS13", "[\"a\", \"b\"] requireAnyClientCert TLS12 TLS13",
                "[\"b\", \"b\"] requireAnyClientCert TLS12 TLS13", "[] requireAnyClientCert TLS12 TLS13",
                "any requestClientCert TLS12 TLS13", "any noClientCert TLS13 TLS13",
                "any noClientCert TLS12 TLS12", "any noClientCert TLS12 TLS13 CurveP256",
                "any noClientCert TLS12 TLS13  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "any noClientCert TLS12 TLS13",
            ])
    }
}

extension String {
    fileprivate var trimmingSpaces: String {
        var text = self
        while text.last == " " { text.removeLast() }
        return text
    }
}
