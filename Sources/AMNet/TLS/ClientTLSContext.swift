import AMBytes
import AMHTTPClient
import AMMessages
import AMSystem
import NIOCore
import NIOSSL

/// TLS settings of a client, prepared for handshakes on event loops.
struct ClientTLSContext: Sendable {
    private enum Trust {
        case anyCertificate
        case named(CertificateAuthorities)
        /// The system's CAs. They are not read until a handshake needs them, because an email may turn out to
        /// be sent without TLS.
        case system(SystemRoots)
    }

    private let context: NIOSSLContext
    private let trust: Trust

    var needsSystemRoots: Bool { if case .system = trust { true } else { false } }

    /// `roots` are trusted if the settings name no CAs.
    /// - Throws: Alertmanager's error message if the settings cannot be used.
    init(
        _ tls: HTTPClientOptions.TLS, material: TLSMaterial, roots: SystemRoots
    ) throws(TransportFailure) {
        var settings = TLSConfiguration.makeClientConfiguration()
        settings.acceptAllKindsOfKey()
        settings.minimumTLSVersion = Self.version(tls.minVersion) ?? .tlsv12
        settings.maximumTLSVersion = Self.version(tls.maxVersion)
        // Give the library no CAs, and let `PeerVerification` check certificates instead, because the library
        // accepts only self-signed CAs as trust anchors.
        settings.certificateVerification = tls.insecureSkipVerify ? .none : .noHostnameVerification
        settings.trustRoots = .certificates([])
        // A peer that does not send its closing TLS alert is not waited for.
        settings.shutdownTimeout = .milliseconds(500)
        let authorities = material.ca.map { CertificateAuthorities(PEMCertificates.der(in: $0)) }
        do {
            if let certificate = material.certificate, let key = material.key {
                settings.certificateChain = try NIOSSLCertificate.fromPEMBytes(certificate).map {
                    .certificate($0)
                }
                settings.privateKey = .privateKey(try NIOSSLPrivateKey(bytes: key, format: .pem))
            }
            context = try NIOSSLContext(configuration: settings)
        } catch {
            throw TransportFailure(.setup, "parse TLS configuration: \(error)")
        }
        trust = tls.insecureSkipVerify ? .anyCertificate : authorities.map(Trust.named) ?? .system(roots)
    }

    /// The TLS handler of one connection.
    /// - Parameter name: The name or address that the server's certificate must have.
    func layer(on channel: any Channel, expecting name: String) throws -> NIOSSLClientHandler {
        // SNI allows neither an IP address nor a final dot (RFC 6066, section 3).
        let bare: String = name.hasSuffix(".") ? String(name.dropLast()) : name
        let sent = IPAddress(bare) == nil && !bare.isEmpty ? bare : nil
        let authorities: CertificateAuthorities
        switch trust {
        case .anyCertificate: return try NIOSSLClientHandler(context: context, serverHostname: sent)
        case .named(let named): authorities = named
        case .system(let roots): authorities = roots.authorities
        }
        let verification = PeerVerification(authorities: authorities, role: .server)
        return try NIOSSLClientHandler(
            context: context, serverHostname: sent,
            customVerificationCallback: verification.callback(on: channel, expecting: name))
    }

    private static func version(_ name: String) -> TLSVersion? {
        switch name {
        case "TLS10": .tlsv1
        case "TLS11": .tlsv11
        case "TLS12": .tlsv12
        case "TLS13": .tlsv13
        default: nil
        }
    }
}

/// The TLS settings of new connections, prepared again only after a file has changed. Belongs to one event
/// loop.
final class ClientTLSSource {
    private let tls: HTTPClientOptions.TLS
    private let roots: SystemRoots
    private var ready: (material: TLSMaterial, context: ClientTLSContext)?

    /// `environment` has the environment variables: SSL_CERT_FILE and SSL_CERT_DIR name the CAs to trust.
    init(_ tls: HTTPClientOptions.TLS, environment: [String: String]) {
        self.tls = tls
        roots = SystemRoots(environment: environment)
    }

    func current() throws(TransportFailure) -> ClientTLSContext {
        let material: TLSMaterial
        do throws(SecretFiles.Unreadable) {
            material = try TLSMaterial.load(tls, from: FileContents(readingNow: tls.paths))
        } catch {
            throw TransportFailure(.setup, error.text)
        }
        if let ready, ready.material == material { return ready.context }
        let context = try ClientTLSContext(tls, material: material, roots: roots)
        ready = (material, context)
        return context
    }
}
