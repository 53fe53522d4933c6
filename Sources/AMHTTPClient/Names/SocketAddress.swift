import AMBytes
import CCurl  // Swift attributes <sys/socket.h> to this module if it is loaded before Glibc.
import Glibc

enum SocketAddress {
    /// The remote address of a socket, or nil if it is not connected.
    static func peer(of fd: Int32) -> IPAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return withUnsafeMutablePointer(to: &storage) { pointer in
            let found = pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getpeername(fd, $0, &length)
            }
            return found == 0 ? ip(UnsafeRawBufferPointer(start: pointer, count: Int(length))) : nil
        }
    }

    /// The address in a sockaddr_in or sockaddr_in6, or nil for other families.
    static func ip(_ raw: UnsafeRawBufferPointer) -> IPAddress? {
        guard raw.count >= MemoryLayout<sockaddr_in>.size else { return nil }
        switch Int32(raw.loadUnaligned(as: sa_family_t.self)) {
        case AF_INET: return IPAddress(raw[4..<8])
        case AF_INET6 where raw.count >= MemoryLayout<sockaddr_in6>.size: return IPAddress(raw[8..<24])
        default: return nil
        }
    }

    /// Formats the bytes of a sockaddr_in or sockaddr_in6 as `1.2.3.4:80` or `[::1]:80`. Returns an empty
    /// string for other families.
    static func text(_ bytes: [UInt8]) -> String {
        guard let address = bytes.withUnsafeBytes({ ip($0) }) else { return "" }
        return Endpoint(address, UInt16(bytes[2]) << 8 | UInt16(bytes[3])).description
    }
}
