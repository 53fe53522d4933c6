import AMNotify
import AMSystem
import AMText
import Glibc

/// Writes events as lines of JSON to a file or to the standard output.
final class FileEventOutput: EventOutput {
    let hasRoom = true
    /// Nil for standard output.
    private let path: String?
    /// The file is open only while events keep coming, so that it can be renamed or removed at any time.
    private var descriptor: Int32?
    /// Whether a failed write may have left a part of a line.
    private var hasFailed = false

    init(path: String?) throws(TextFailure) {
        self.path = path
        _ = try opened()
    }

    deinit { closeFile() }

    func send(_ event: RecordedEvent) throws(TextFailure) -> Int {
        let line = (hasFailed ? [0x0A] : []) + event.json + [0x0A]
        hasFailed = !Descriptor.write(line, on: try opened())
        if hasFailed { throw TextFailure("write \(path ?? "stdout"): \(SystemError.text(errno))") }
        return line.count
    }

    func poll(at now: SteadyTime) -> SteadyTime? {
        var status = stat()
        // Keep a named pipe open: its reader would see end of file.
        if let descriptor, fstat(descriptor, &status) != 0 || status.st_mode & S_IFMT != S_IFIFO {
            closeFile()
        }
        return nil
    }

    func finish() -> Bool { true }

    func abandon() -> Int { 0 }

    private func opened() throws(TextFailure) -> Int32 {
        guard let path else { return STDOUT_FILENO }
        if let descriptor { return descriptor }
        let file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o644)
        guard file >= 0 else { throw TextFailure("open \(path): \(SystemError.text(errno))") }
        descriptor = file
        return file
    }

    private func closeFile() { if let file = descriptor.take() { close(file) } }
}
