import AMBytes
import AMHTTPClient
import NIOCore
import NIOSSL

/// TLS settings, prepared for handshakes.
struct ServerTLSContext {
    let context: NIOSSLContext
    /// A client certificate must have one of these names. Nil allows any name.
    let allowedSANs: [String]?
    /// Whether a client must have a certificate.
    let requiresCertificate: Bool
    /// Verifies client certificates. Nil if they are accepted without verification.
    let verification: PeerVerification?

    /// Validates the settings and builds the context.
    /// Source: exporter-toolkit web/tls_config.go `ConfigToTLSConfig`.
    /// - Throws: Alertmanager's error messages.
    init(_ settings: ServerTLS) throws(HTTPServerError) {
        let chain = try PEMPair.certificates(settings.certificate)
        let key = try PEMPair.key(settings.key)
        var tls = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        tls.acceptAllKindsOfKey()
        // RFC 9155 forbids SHA-1 signatures in a TLS 1.2 handshake. Older versions do not use these lists.
        tls.verifySignatureAlgorithms?.removeAll { $0 == .rsaPkcs1Sha1 }
        tls.signingSignatureAlgorithms = tls.verifySignatureAlgorithms
        tls.applicationProtocols = settings.offersHTTP2 ? ["h2", "http/1.1"] : ["http/1.1"]
        tls.shutdownTimeout = .milliseconds(500)
        tls.minimumTLSVersion = try Self.version(settings.minVersion, otherwise: .tlsv12)
        tls.maximumTLSVersion = try Self.version(settings.maxVersion, otherwise: .tlsv13)
        // The library's default has RSA key exchange, which lacks forward secrecy.
        tls.cipherSuiteValues = Self.configurable(Self.suiteNumbers.values.sorted())
        if !settings.cipherSuites.isEmpty {
            let listed: [NIOTLSCipher] = Self.configurable(try settings.cipherSuites.map(Self.suiteNumber))
            // If the operator listed only TLS 1.3 suites, allow only TLS 1.3.
            if listed.isEmpty { tls.minimumTLSVersion = .tlsv13 } else { tls.cipherSuiteValues = listed }
        }
        if !settings.curves.isEmpty { tls.curves = try settings.curves.map(Self.curve) }
        try Self.setClientAuth(of: &tls, settings)
        do {
            context = try NIOSSLContext(configuration: tls)
        } catch {
            // BoringSSL also rejects an EC certificate that may not sign.
            throw PEMPair.unusable(
                "tls: private key does not match public key, or the certificate's keyUsage lacks "
                    + "digitalSignature")
        }
        allowedSANs = settings.allowedSANs
        requiresCertificate = settings.requiresCertificate
        switch settings.clientAuth {
        case .noClientCert, .requestClientCert, .requireAnyClientCert: verification = nil
        case .verifyClientCertIfGiven, .requireAndVerifyClientCert:
            let own = settings.clientCA.map { CertificateAuthorities(PEMCertificates.der(in: $0)) }
            verification = PeerVerification(
                authorities: own ?? SystemRoots(environment: settings.environment).authorities, role: .client)
        }
    }

    /// The TLS handler of one connection.
    /// - Parameter report: Is told why a certificate fails verification, which the library's error omits.
    func layer(report: @escaping (ClientRejection) -> Void) -> NIOSSLServerHandler {
        let check: NIOSSLCustomVerificationCallback = { [verification] chain, promise in
            guard let problem = verification?.problem(with: chain, expecting: nil) else {
                return promise.succeed(.certificateVerified)
            }
            report(.unverified(problem))
            // Fail the handshake instead of closing the connection, so that the client gets a TLS alert.
            promise.succeed(.failed)
        }
        return NIOSSLServerHandler(context: context, customVerificationCallback: check)
    }

    private static func setClientAuth(
        of tls: inout TLSConfiguration, _ settings: ServerTLS
    ) throws(HTTPServerError) {
        // These CAs are only announced to clients in the handshake. `PeerVerification` verifies the
        // certificates.
        var roots: [NIOSSLCertificate] = []
        if let bundle = settings.clientCA {
            guard settings.clientAuth != .noClientCert else {
                let text = "client CA's have been configured without a Client Auth Policy"
                throw HTTPServerError(.tls, text)
            }
            do {
                roots = try PEMCertificates.der(in: bundle).map {
                    try NIOSSLCertificate(bytes: $0, format: .der)
                }
            } catch {
                throw HTTPServerError(.tls, "failed to load client CA: \(error)")
            }
            guard !roots.isEmpty else {
                throw HTTPServerError(.tls, "failed to load client CA: no usable certificate in it")
            }
        }
        tls.certificateVerification =
            switch settings.clientAuth {
            case .noClientCert: .none
            case .requestClientCert, .verifyClientCertIfGiven: .optionalVerification
            case .requireAnyClientCert, .requireAndVerifyClientCert: .noHostnameVerification
            }
        tls.trustRoots = .certificates(roots)
        tls.sendCANameList = !roots.isEmpty
    }

    private static func version(_ name: String, otherwise: TLSVersion) throws(HTTPServerError) -> TLSVersion {
        switch name {
        case "": otherwise
        case "TLS10": .tlsv1
        case "TLS11": .tlsv11
        case "TLS12": .tlsv12
        case "TLS13": .tlsv13
        default: throw HTTPServerError(.tls, "unknown TLS version: \(name)")
        }
    }

    /// Source: Go crypto/tls `CipherSuites`, the names that Alertmanager accepts. They are also its default.
    private static let suiteNumbers: [String: UInt16] = [
        "TLS_AES_128_GCM_SHA256": 0x1301, "TLS_AES_256_GCM_SHA384": 0x1302,
        "TLS_CHACHA20_POLY1305_SHA256": 0x1303, "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA": 0xC009,
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA": 0xC00A, "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA": 0xC013,
        "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA": 0xC014, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256": 0xC02B,
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384": 0xC02C,
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256": 0xC02F,
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384": 0xC030,
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256": 0xCCA8,
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256": 0xCCA9,
    ]

    private static func suiteNumber(_ name: String) throws(HTTPServerError) -> UInt16 {
        guard let number = suiteNumbers[name] else { throw HTTPServerError(.tls, "unknown cipher: \(name)") }
        return number
    }

    /// The suites without those of TLS 1.3, which cannot be configured.
    private static func configurable(_ numbers: [UInt16]) -> [NIOTLSCipher] {
        numbers.filter { $0 >> 8 != 0x13 }.map { NIOTLSCipher(rawValue: $0) }
    }

    private static func curve(_ name: String) throws(HTTPServerError) -> NIOTLSCurve {
        switch name {
        case "CurveP256": .secp256r1
        case "CurveP384": .secp384r1
        case "CurveP521": .secp521r1
        case "X25519": .x25519
        case "X25519MLKEM768": .x25519_MLKEM768
        default: throw HTTPServerError(.tls, "unknown curve: \(name)")
        }
    }
}

/// Reads a certificate and its key from PEM data, with Go's error messages.
/// Source: Go crypto/tls `X509KeyPair`.
enum PEMPair {
    /// Parses the certificates. The result has at least one.
    static func certificates(_ text: [UInt8]) throws(HTTPServerError) -> [NIOSSLCertificate] {
        let kinds = blockKinds(text)
        guard !kinds.isEmpty else { throw unusable("tls: failed to find any PEM data in certificate input") }
        guard kinds.contains("CERTIFICATE") else {
            if kinds.count == 1, kinds[0].hasSuffix("PRIVATE KEY") {
                throw unusable(
                    "tls: failed to find certificate PEM data in certificate input, but did find a private key; "
                        + "PEM inputs may have been switched")
            }
            throw unusable(
                "tls: failed to find \"CERTIFICATE\" PEM block in certificate input after skipping PEM blocks "
                    + "of the following types: [\(kinds.joined(separator: " "))]")
        }
        do {
            return try NIOSSLCertificate.fromPEMBytes(text)
        } catch {
            throw unusable("x509: malformed certificate")
        }
    }

    static func key(_ text: [UInt8]) throws(HTTPServerError) -> NIOSSLPrivateKey {
        let kinds = blockKinds(text)
        guard !kinds.isEmpty else { throw unusable("tls: failed to find any PEM data in key input") }
        guard kinds.contains(where: { $0 == "PRIVATE KEY" || $0.hasSuffix(" PRIVATE KEY") }) else {
            if kinds == ["CERTIFICATE"] {
                throw unusable("tls: found a certificate rather than a key in the PEM for the private key")
            }
            throw unusable(
                "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input after skipping "
                    + "PEM blocks of the following types: [\(kinds.joined(separator: " "))]")
        }
        do {
            return try NIOSSLPrivateKey(bytes: text, format: .pem)
        } catch {
            throw unusable("tls: failed to parse private key")
        }
    }

    static func unusable(_ what: String) -> HTTPServerError {
        HTTPServerError(.tls, "failed to load X509KeyPair: \(what)")
    }

    /// The types of the PEM blocks, in order.
    private static func blockKinds(_ text: [UInt8]) -> [String] {
        let dashes = Array("-----".utf8)
        let begin = Array("-----BEGIN ".utf8)
        return text.split(separator: 0x0A).compactMap { line in
            guard line.starts(with: begin) else { return nil }
            let trimmed = line.dropFirst(begin.count).reversed().drop { $0 <= 0x20 }
            guard trimmed.starts(with: dashes) else { return nil }
            return String(decoding: trimmed.dropFirst(dashes.count).reversed(), as: UTF8.self)
        }
    }
}

/// The TLS settings of new connections, prepared again only after a change. Belongs to one event loop.
final class ServerTLSSource {
    private let read: @Sendable () -> Result<ServerTLS, HTTPServerError>
    private var settings: ServerTLS?
    private var ready: ServerTLSContext?

    /// `read` is called for each connection.
    init(_ read: @escaping @Sendable () -> Result<ServerTLS, HTTPServerError>) { self.read = read }

    func current() throws(HTTPServerError) -> ServerTLSContext {
        let latest = try read().get()
        if let ready, latest == settings { return ready }
        let context = try ServerTLSContext(latest)
        settings = latest
        ready = context
        return context
    }
}
