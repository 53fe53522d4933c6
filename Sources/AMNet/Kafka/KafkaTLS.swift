import AMBytes
import AMHTTPClient
import AMSystem
import CCurl
import Glibc
import NIOSSL

/// TLS settings in librdkafka's terms. It has nothing for `maxVersion`.
final class KafkaTLS {
    private(set) var properties = ["security.protocol": "ssl"]
    /// What a certificate must be valid for, in place of the broker's own name; nil: librdkafka decides.
    let serverName: String?
    /// The files that the properties name, as they were before librdkafka read them.
    private var files: [(path: String, content: [UInt8]?)] = []
    /// A file in memory with an inline certificate; negative: none.
    private var certificateFile: Int32 = -1

    /// `environment` names the places of the system's authorities; see `SystemRoots`.
    init(_ tls: HTTPClientOptions.TLS, environment: [String: String]) throws(KafkaFailure) {
        let verifies = !tls.insecureSkipVerify
        serverName = verifies && !tls.serverName.isEmpty ? tls.serverName : nil
        properties["enable.ssl.certificate.verification"] = String(verifies)
        properties["ssl.endpoint.identification.algorithm"] = verifies && serverName == nil ? "https" : "none"
        // The list applies up to TLS 1.2, and a client without a pre-shared key offers none of these.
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

    /// librdkafka reads its files only once.
    var haveFilesChanged: Bool { files.contains { Self.content(of: $0.path) != $0.content } }

    /// Whether a certificate, in DER, is valid for `serverName`.
    func isNamed(in certificate: [UInt8]) -> Bool {
        guard let serverName, let parsed = try? NIOSSLCertificate(bytes: certificate, format: .der) else {
            return false
        }
        return CertificateNames(parsed).cover(serverName)
    }

    /// nil: it cannot be read, which librdkafka reports.
    private static func content(of path: String) -> [UInt8]? { try? SystemFile.read(path, limit: 4 << 20) }

    /// librdkafka itself would look only into OpenSSL's folder, which a container may lack.
    private static func systemAuthorities(_ environment: [String: String]) throws(KafkaFailure) -> String {
        let certificates = SystemRoots(environment: environment).certificates()
        guard !certificates.isEmpty else {
            throw KafkaFailure(
                text: "the system has no certificate authorities: set ca_file, or install ca-certificates")
        }
        return String(decoding: PEMCertificates.text(certificates), as: UTF8.self)
    }

    /// librdkafka 2.0 takes a chain from a file, but only the first certificate from a text. Without /proc
    /// the text stays.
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
