package import AMBytes
import AMSystem
import Glibc
import Synchronization

/// The CAs that the system trusts: those in the first bundle file that can be read, and those in all files of
/// the certificate directories. They are read once, when the first connection needs them.
/// Source: Go crypto/x509 root_unix.go (loadSystemRoots), root_linux.go.
package final class SystemRoots: Sendable {
    /// Where to look for CAs.
    private struct SearchPaths: Sendable {
        /// Only the first bundle that can be read is used.
        var bundles = [
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/pki/tls/cacert.pem",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/ssl/cert.pem",
        ]
        /// All directories are used.
        var directories = ["/etc/ssl/certs", "/etc/pki/tls/certs"]

        init(_ environment: [String: String]) {
            if let named = environment["SSL_CERT_FILE"], !named.isEmpty { bundles = [named] }
            if let named = environment["SSL_CERT_DIR"], !named.isEmpty {
                directories = named.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
            }
        }
    }

    private let searchPaths: SearchPaths
    private let ready = Mutex<CertificateAuthorities?>(nil)

    /// - Parameter environment: May override the default locations: SSL_CERT_FILE names one bundle file, and
    ///   SSL_CERT_DIR a list of directories separated by `:`.
    package init(environment: [String: String]) { searchPaths = SearchPaths(environment) }

    /// The CAs, prepared to verify certificates. The first call reads them, and may block.
    package var authorities: CertificateAuthorities {
        ready.withLock { ready in
            let authorities = ready ?? CertificateAuthorities(blocks())
            ready = authorities
            return authorities
        }
    }

    /// The error message if reading the CAs times out.
    package var timeoutMessage: String {
        let paths = (searchPaths.bundles.prefix(1) + searchPaths.directories).joined(separator: ", ")
        return
            "unable to read the system's certificate authorities: \(SecretFiles.Unreadable.late(paths).text)"
    }

    /// Reads the CA certificates, in DER format.
    package func certificates() -> [[UInt8]] { blocks().filter(PEMCertificates.isCertificate) }

    /// Returns the decoded PEM blocks. Unlike `certificates`, it does not check that each is a valid
    /// certificate.
    func blocks() -> [[UInt8]] {
        var seen: Set<[UInt8]> = []
        var found: [[UInt8]] = []
        func take(_ text: [UInt8]) {
            for der in PEMCertificates.blocks(in: text) where seen.insert(der).inserted { found.append(der) }
        }
        for path in searchPaths.bundles {
            guard let text = Self.content(of: path) else { continue }
            take(text)
            break
        }
        for directory in searchPaths.directories {
            for name in Self.names(in: directory) { Self.content(of: "\(directory)/\(name)").map(take) }
        }
        return found
    }

    /// The content of a file, or nil if it cannot be read or is not a regular file: opening a pipe would wait
    /// for its writer.
    private static func content(of path: String) -> [UInt8]? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        return try? SecretFiles.readNow(path).get()
    }

    /// Returns the sorted file names in a directory. Symbolic links to other files in the same directory are
    /// skipped, so that those files are not read twice.
    private static func names(in directory: String) -> [String] {
        SystemFile.names(in: directory).filter { !isLinkToNeighbour("\(directory)/\($0)") }
            .sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    private static func isLinkToNeighbour(_ path: String) -> Bool {
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(path, &target, target.count)
        return count > 0 && !target.prefix(count).contains(CChar(UInt8(ascii: "/")))
    }
}
