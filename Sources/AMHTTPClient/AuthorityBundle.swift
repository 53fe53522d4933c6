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

    let system: SystemRoots
    private var descriptor: Int32 = -1
    /// Nil until they have been read.
    private(set) var form: Form?

    /// `environment` names the places to read; see `SystemRoots`.
    init(environment: [String: String]) { system = SystemRoots(environment: environment) }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// Takes what another thread has read. Shape: PEM.
    func adopt(_ text: [UInt8]) { form = make(text) }

    private func make(_ text: [UInt8]) -> Form {
        // libcurl refuses a file without certificates.
        if text.isEmpty { return .text([]) }
        descriptor = am_memory_file("authorities")
        let path = "/proc/self/fd/\(descriptor)"
        let isWritten = descriptor >= 0 && Descriptor.write(text, on: descriptor)
        return isWritten && access(path, R_OK) == 0 ? .file(path) : .text(text)
    }
}
