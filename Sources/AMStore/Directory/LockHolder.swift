import AMSystem
import Glibc

/// The content of the lock file: the holder's process ID on the first line, and its host name on the second.
/// The second line may be missing.
enum LockHolder {
    static var thisProcess: [UInt8] { Array("\(getpid())\n\(HostName.current())\n".utf8) }

    /// Returns `pid 7 on host NAME` or `pid 7`, or nil if the file names no process.
    static func description(in file: CInt) -> String? {
        var bytes = [UInt8](repeating: 0, count: 300)
        let count: Int = pread(file, &bytes, bytes.count, 0)
        // Only printable ASCII goes into the log.
        let fields: [String] = bytes.prefix(max(0, count)).split { $0 <= 0x20 || $0 >= 0x7F }
            .map { String(decoding: $0, as: UTF8.self) }
        guard let process = fields.first.flatMap({ UInt($0) }) else { return nil }
        return fields.count > 1 ? "pid \(process) on host \(fields[1])" : "pid \(process)"
    }
}
