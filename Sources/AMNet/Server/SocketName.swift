// Do not remove `import CCurl`. Both CCurl and Glibc include the C socket headers, and Swift treats the
// socket types as part of whichever module it loads first.
import CCurl
import Glibc

/// A socket address: an IP address with a port, or a vsock port (for a server in a virtual machine).
struct SocketName {
    var storage = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)

    /// An empty address, to be filled by a system call.
    init() {}

    /// Resolves an IP address or a host name. Like Go, it prefers the first IPv4 address.
    /// - Throws: `listen tcp: lookup NAME: no such host`.
    static func resolve(_ host: String, port: UInt16) throws(HTTPServerError) -> SocketName {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_PASSIVE
        var list: UnsafeMutablePointer<addrinfo>?
        let status = getaddrinfo(host, "\(port)", &hints, &list)
        defer { if let list { freeaddrinfo(list) } }
        var found: SocketName?
        var next = status == 0 ? list : nil
        while let entry = next {
            if let address = entry.pointee.ai_addr, found == nil || entry.pointee.ai_family == AF_INET {
                found = SocketName(raw: UnsafeRawPointer(address), length: entry.pointee.ai_addrlen)
                if entry.pointee.ai_family == AF_INET { break }
            }
            next = entry.pointee.ai_next
        }
        guard let found else {
            throw HTTPServerError(.address, "listen tcp: lookup \(host): no such host")
        }
        return found
    }

    /// Parses `vsock://:PORT`. A server in a virtual machine listens there for connections from the host.
    init(vsock text: String) throws(HTTPServerError) {
        guard let port = text.split(separator: ":").last.flatMap({ UInt32($0) }) else {
            throw HTTPServerError(.address, "listen vsock: address \(text): invalid port")
        }
        // Source: vsock(7), `struct sockaddr_vm`. The maximum value is the wildcard for both context ID and
        // port.
        let address = (sa_family_t(AF_VSOCK), UInt16(0), port == 0 ? .max : port, UInt32.max, UInt32(0))
        self = withUnsafePointer(to: address) { SocketName(raw: $0, length: 16) }
    }

    /// Copies a socket address. Fails for families other than IPv4 and IPv6.
    init?(_ address: UnsafeMutablePointer<sockaddr>) {
        // Read the family from raw memory instead of using the field `sa_family`. Swift treats that field as
        // part of whichever C module it loads first, so it may not be visible in this file.
        switch CInt(UnsafeRawPointer(address).loadUnaligned(as: sa_family_t.self)) {
        case AF_INET: self.init(raw: address, length: socklen_t(MemoryLayout<sockaddr_in>.size))
        case AF_INET6: self.init(raw: address, length: socklen_t(MemoryLayout<sockaddr_in6>.size))
        default: return nil
        }
    }

    /// The address that a socket is bound to.
    init?(boundTo descriptor: CInt) {
        let done = withUnsafeMutableBytes(of: &storage) { bytes in
            bytes.withMemoryRebound(to: sockaddr.self) { getsockname(descriptor, $0.baseAddress, &length) }
        }
        guard done == 0 else { return nil }
    }

    private init(raw: UnsafeRawPointer, length: socklen_t) {
        let count = min(Int(length), MemoryLayout<sockaddr_storage>.size)
        withUnsafeMutableBytes(of: &storage) { $0.copyMemory(from: .init(start: raw, count: count)) }
        self.length = socklen_t(count)
    }

    var family: CInt { CInt(storage.ss_family) }

    /// Whether this means all addresses of both families.
    var isAnyV6: Bool { family == AF_INET6 && hostText == "::" }

    /// Binds a socket to this address. Returns false and sets `errno` on failure.
    func bind(_ descriptor: CInt) -> Bool {
        withUnsafeBytes(of: storage) { bytes in
            bytes.withMemoryRebound(to: sockaddr.self) { Glibc.bind(descriptor, $0.baseAddress, length) == 0 }
        }
    }

    /// The address as Go prints it: `127.0.0.1:80`, `[::1]:80`, `[fe80::1%eth0]:80`.
    var text: String {
        if family == AF_VSOCK {
            return withUnsafeBytes(of: storage) {
                "vsock://:\($0.loadUnaligned(fromByteOffset: 4, as: UInt32.self))"
            }
        }
        let host = hostText
        return host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    var port: UInt16 {
        // The port has the same offset in both families.
        withUnsafeBytes(of: storage) { $0.loadUnaligned(fromByteOffset: 2, as: UInt16.self).bigEndian }
    }

    private var hostText: String {
        var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let count = socklen_t(name.count)
        let status = withUnsafeBytes(of: storage) { bytes in
            bytes.withMemoryRebound(to: sockaddr.self) {
                getnameinfo($0.baseAddress, length, &name, count, nil, 0, NI_NUMERICHOST)
            }
        }
        guard status == 0 else { return "" }
        let host = String(
            decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        return host.hasPrefix("::ffff:") && host.contains(".") ? String(host.dropFirst(7)) : host
    }
}
