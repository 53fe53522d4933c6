import AMBytes
import AMHTTPClient
import AMMessages
import AMSystem
import CCurl
import Glibc
import NIOSSL

/// Translates TLS settings into librdkafka properties. `maxVersion` is ignored, because librdkafka has no
/// equivalent.
final class KafkaTLS {
    private(set) var properties = ["security.protocol": "ssl"]
    /// The name that a certificate must be valid for instead of the broker's name, or nil to leave the check
    /// to librdkafka.
    let serverName: String?
    /// The certificate and key files with their initial contents, for `haveFilesChanged`.
    private var files: [(path: String, content: [UInt8]?)] = []
    /// The descriptor of an in-memory file with an inline certificate, or negative if there is none.
    private var certificateFile: Int32 = -1

    /// `environment` may name the locations of the system's CAs; see `SystemRoots`.
    init(_ tls: HTTPClientOptions.TLS, environment: [String: String]) throws(KafkaFailure) {
        let verifies = !tls.insecureSkipVerify
        serverName = verifies && !tls.serverName.isEmpty ? tls.serverName : nil
        properties["enable.ssl.certificate.verification"] = String(verifies)
        properties["ssl.endpoint.identification.algorithm"] = verifies && serverName == nil ? "https" : "none"
        // To require TLS 1.3, offer only cipher suites that need a pre-shared key, which the client does not
        // have. The list applies only to TLS 1.2 and older, so those versions cannot connect.
        if tls.minVersion == "TLS13" { properties["ssl.cipher.suites"] = "kPSK" }
        for (name, pem) in [("ca", tls.ca), ("certificate", tls.certificate), ("key", tls.key)] {
            switch pem {
            case .inline(let text): properties["ssl.\(name).pem"] = text
            case .file(let path):
                properties["ssl.\(name).location"] = path
                files.append((path, Self.content(of: path)))
            case nil: break
            }
        }
        if verifies, tls.ca == nil { properties["ssl.ca.pem"] = try Self.systemAuthorities(environment) }
        if case .inline(let text) = tls.certificate { passAsFile(certificate: text) }
    }

    deinit { if certificateFile >= 0 { close(certificateFile) } }

    /// Whether a certificate or key file has changed. librdkafka would not notice, because it reads them only
    /// once.
    var haveFilesChanged: Bool { files.contains { Self.content(of: $0.path) != $0.content } }

    /// Whether a certificate, in DER, is valid for `serverName`.
    func isNamed(in certificate: [UInt8]) -> Bool {
        guard let serverName, let parsed = try? NIOSSLCertificate(bytes: certificate, format: .der) else {
            return false
        }
        return CertificateNames(parsed).cover(serverName)
    }

    /// The content of a file, or nil if it cannot be read. librdkafka reports that error.
    private static func content(of path: String) -> [UInt8]? { try? SystemFile.read(path, limit: 4 << 20) }

    /// Returns the system's CAs in PEM format. librdkafka itself would look only in OpenSSL's directory,
    /// which a container may lack.
    private static func systemAuthorities(_ environment: [String: String]) throws(KafkaFailure) -> String {
        let certificates = SystemRoots(environment: environment).certificates()
        guard !certificates.isEmpty else {
            throw KafkaFailure(
                text: "the system has no certificate authorities: set ca_file, or install ca-certificates")
        }
        return String(decoding: PEMCertificates.text(certificates), as: UTF8.self)
    }

    /// Passes an inline certificate as a file, because librdkafka 2.0 reads a whole chain from a file but
    /// only the first certificate from a string. Without /proc, the string is used.
    private func passAsFile(certificate text: String) {
        certificateFile = am_memory_file("certificate")
        let path = "/proc/self/fd/\(certificateFile)"
        guard certificateFile >= 0, Descriptor.write(Array(text.utf8), on: certificateFile),
            access(path, R_OK) == 0
        else { return }
        properties["ssl.certificate.pem"] = nil
        properties["ssl.certificate.location"] = path
    }
}
