import AMSystem
import Glibc
import Synchronization

/// Standard output, which remembers a failed write.
final class StandardOutput: Sendable {
    private let errorNumber: Mutex<Int32?> = Mutex(nil)

    /// Writes nothing after a failure, so that the output has no hole.
    func write(_ bytes: [UInt8]) {
        errorNumber.withLock { number in
            if number == nil, !Descriptor.write(bytes, on: 1) { number = errno }
        }
    }

    /// Nil if all was written, or if the reader has left, as `head` does.
    var failure: ToolError? {
        guard let number = errorNumber.withLock({ $0 }), number != EPIPE else { return nil }
        return ToolError("write /dev/stdout: \(SystemError.text(number))")
    }
}
