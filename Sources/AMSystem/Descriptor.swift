import Glibc

/// Writes to open files and streams.
package enum Descriptor {
    /// Writes all bytes, even if another process has made the stream non-blocking.
    /// - Returns: False if the reader is gone or no space is left; `errno` has the reason.
    @discardableResult
    package static func write(_ bytes: [UInt8], on descriptor: Int32) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if count < 0, errno == EAGAIN {
                waitUntilWritable(on: descriptor, milliseconds: -1)
            } else if count == 0 || errno != EINTR {
                return false
            }
        }
        return true
    }

    /// Waits until a stream can be written. Pass -1 to wait without a timeout.
    package static func waitUntilWritable(on descriptor: Int32, milliseconds: Int32) {
        var wanted = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = poll(&wanted, 1, milliseconds)
    }
}
