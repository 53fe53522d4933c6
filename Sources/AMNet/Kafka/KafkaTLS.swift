import AMBytes
import NIOSSL

/// TLS settings in librdkafka's terms. It has nothing for `maxVersion`.
struct KafkaTLS {
    private(set) var properties = ["security.protocol": "ssl"]
    /// What a certificate must be valid for, in place of the broker's own name; nil: librdkafka decides.
    let serverName: String?

    init(_ tls: HTTPClientOptions.TLS) {
        let verifies = !tls.insecureSkipVerify
        serverName = verifies && !tls.serverName.isEmpty ? tls.serverName : nil
        properties["enable.ssl.certificate.verification"] = String(verifies)
        properties["ssl.endpoint.identification.algorithm"] = verifies && serverName == nil ? "https" : "none"
        // The list applies up to TLS 1.2, and a client without a pre-shared key offers none of these.
        if tls.minVersion == "TLS13" { properties["ssl.cipher.suites"] = "kPSK" }
        for (name, pem) in [("ca", tls.ca), ("certificate", tls.certificate), ("key", tls.key)] {
            switch pem {
            case .inline(let text): properties["ssl.\(name).pem"] = text
            case .file(let path): properties["ssl.\(name).location"] = path
            case nil: break
            }
        }
    }

    /// Whether a certificate, in DER, is valid for `serverName`.
    func isNamed(in certificate: [UInt8]) -> Bool {
        guard let serverName, let parsed = try? NIOSSLCertificate(bytes: certificate, format: .der) else {
            return false
        }
        return CertificateNames(parsed).cover(serverName)
    }
}
