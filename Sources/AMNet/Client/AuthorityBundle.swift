import AMBytes
import AMSystem
import CCurl
import Glibc

/// The system's certificate authorities as libcurl takes them, made for the first request that needs them.
/// libcurl parses a file once for all connections but a text once for each, so they are written to a file in
/// memory. Used only on the client's thread.
final class AuthorityBundle {
    enum Form {
        case file(String)
        /// Used when no file can be made or opened by its path; empty: no authority is trusted. Shape: PEM.
        case text([UInt8])
    }

    private let roots: SystemRoots
    private var descriptor: Int32 = -1
    private(set) lazy var form = make()

    /// `environment` names the places to read; see `SystemRoots`.
    init(environment: [String: String]) { roots = SystemRoots(environment: environment) }

    deinit { if descriptor >= 0 { close(descriptor) } }

    private func make() -> Form {
        let text = PEMCertificates.text(roots.certificates())
        // libcurl refuses a file without certificates.
        if text.isEmpty { return .text([]) }
        descriptor = am_memory_file("authorities")
        let path = "/proc/self/fd/\(descriptor)"
        let isWritten = descriptor >= 0 && Descriptor.write(text, on: descriptor)
        return isWritten && access(path, R_OK) == 0 ? .file(path) : .text(text)
    }
}
