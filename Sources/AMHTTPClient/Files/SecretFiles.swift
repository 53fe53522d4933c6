import AMSystem
internal import AMText
import Glibc

/// Reads files with secrets and certificates, anew for each use, so that requests have the current content.
///
/// A read may hang, for example on a pipe or on a network mount whose server is down. So files are read on
/// separate threads, one read per path at a time, and only the callers that need that file wait.
package final class SecretFiles: Sendable {
    /// A file that cannot be read, with Go's error message: `open /x: no such file or directory`.
    package struct Unreadable: Error, Equatable {
        package var text: String
        /// Whether the read timed out. A later read may succeed.
        package var isLate = false
        /// Whether there is no such file.
        package var isMissing: Bool = false

        static func late(_ path: String) -> Unreadable {
            Unreadable(text: "read \(path): i/o timeout", isLate: true)
        }
    }

    /// The bytes of a file, without a byte-order mark.
    package typealias Content = Result<[UInt8], Unreadable>

    /// The maximum number of bytes of one file.
    static let maxFileBytes = 4 << 20
    /// The maximum time that a caller waits, in milliseconds. A notification may time out after as little as
    /// ten seconds. This wait ends sooner, so the operator sees an error that names the file.
    package static let maxWait = 5_000

    private let reads = BlockingCalls<Content> { SecretFiles.readNow($0) }

    package init() {}

    /// Reads a file. The wait ends after `milliseconds` or `maxWait`, or when the task is cancelled.
    package func read(_ path: String, within milliseconds: Int = SecretFiles.maxWait) async -> Content {
        let end = SystemClock.steady() + .milliseconds(Int64(min(milliseconds, Self.maxWait)))
        return await reads.result(for: path).value(until: end) ?? .failure(.late(path))
    }

    /// Reads a file, and calls a closure on any thread, if the read ever ends.
    func observe(_ path: String, _ observer: @escaping @Sendable (Content) -> Void) {
        reads.result(for: path).observe(observer)
    }

    /// Reads a file on the calling thread.
    static func readNow(_ path: String) -> Content {
        // Without O_NONBLOCK, opening a pipe that has no writer would hang forever. Later reads of the path
        // would wait for this one, even after the pipe is replaced by a regular file.
        let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard file >= 0 else { return failure("open", path) }
        defer { close(file) }
        var content: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 16_384)
        while true {
            var wanted = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
            let ready = poll(&wanted, 1, Int32(maxWait))
            if ready == 0 { return .failure(.late(path)) }
            let count = ready < 0 ? -1 : Glibc.read(file, &chunk, 16_384)
            if count == 0 { return .success(FileText.unmarked(content)) }
            if count < 0 {
                if errno == EINTR || errno == EAGAIN { continue }
                return failure("read", path)
            }
            guard content.count + count <= maxFileBytes else {
                return .failure(Unreadable(text: "read \(path): file too large"))
            }
            content += chunk[..<count]
        }
    }

    private static func failure(_ verb: String, _ path: String) -> Content {
        let code: Int32 = errno
        let text: String = "\(verb) \(path): \(SystemError.text(code))"
        return .failure(Unreadable(text: text, isMissing: code == ENOENT))
    }
}
