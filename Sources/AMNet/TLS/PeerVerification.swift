import AMBytes
import AMHTTPClient
import AMMessages
import NIOCore
import NIOSSL

/// Verifies the peer's certificate during a TLS handshake.
/// Source: Go crypto/x509 Certificate.Verify, VerifyHostname.
struct PeerVerification: Sendable {
    /// The CAs that may have issued it.
    let authorities: CertificateAuthorities
    /// Whether it identifies a server or a client.
    let role: CertificateAuthorities.Role

    /// The callback for a client's TLS handler.
    /// - Parameter name: The name or address that the server's certificate must have.
    func callback(on channel: any Channel, expecting name: String) -> NIOSSLCustomVerificationCallback {
        { chain, promise in
            guard let problem = problem(with: chain, expecting: name) else {
                return promise.succeed(.certificateVerified)
            }
            let failure = TransportFailure(
                .connection, "tls: failed to verify certificate: \(problem)")
            channel.eventLoop.execute {
                // Fire this error first, because the library's own error, which follows, does not give the
                // reason.
                channel.pipeline.fireErrorCaught(failure)
                promise.succeed(.failed)
            }
        }
    }

    /// Returns why the peer's certificate is not valid, or nil if it is. `chain` has that certificate first,
    /// followed by the intermediate certificates that the peer sent.
    func problem(with chain: [NIOSSLCertificate], expecting name: String?) -> String? {
        let der: [[UInt8]]
        do {
            der = try chain.map { try $0.toDERBytes() }
        } catch {
            return "x509: malformed certificate"
        }
        if let problem = authorities.problem(with: der, of: role) { return problem }
        guard let name else { return nil }
        let names = chain.first.map(CertificateNames.init) ?? CertificateNames()
        return names.cover(name) ? nil : "x509: \(NameMismatch.message(names.text, expected: name))"
    }
}
