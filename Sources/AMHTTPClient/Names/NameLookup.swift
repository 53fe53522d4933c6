package import AMBytes
import AMSystem
import AMText
import CCurl  // Swift attributes <sys/socket.h> to this module if it is loaded before Glibc.
import Glibc

/// Asks the system's resolver for the addresses of a host.
package enum NameLookup {
    package enum Found: Sendable, Equatable {
        /// At least one address, in the system's order of preference (RFC 6724 and `gai.conf`).
        case addresses([IPAddress])
        /// Go's error message, such as `lookup NAME: no such host`.
        case failure(String)
    }

    /// Looks up one name; may block.
    package typealias Function = @Sendable (String) -> Found

    package static let timeoutText: String = "i/o timeout"
    static let unknownHostText: String = "no such host"
    /// A lookup that takes longer has probably waited for a name server in vain: the shortest timeout in
    /// `resolv.conf` is one second.
    static let slowAfter: GoDuration = .milliseconds(900)

    package static func system(_ host: String) -> Found {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let start: SteadyTime = SystemClock.steady()
        let status: CInt = getaddrinfo(host, nil, &hints, &list)
        let code: CInt = errno
        guard status == 0, let list else {
            return .failure("lookup \(host): \(errorText(status, code, after: SystemClock.steady() - start))")
        }
        defer { freeaddrinfo(list) }
        var seen: Set<IPAddress> = []
        let found: [IPAddress] = sequence(first: list) { $0.pointee.ai_next }.compactMap { entry in
            SocketAddress.ip(
                UnsafeRawBufferPointer(start: entry.pointee.ai_addr, count: Int(entry.pointee.ai_addrlen)))
        }
        if found.isEmpty { return .failure("lookup \(host): \(unknownHostText)") }
        return .addresses(found.filter { seen.insert($0).inserted })
    }

    /// Returns Go's message for an error of `getaddrinfo`. Source: Go net.DNSError.
    private static func errorText(_ status: CInt, _ code: CInt, after elapsed: GoDuration) -> String {
        switch status {
        // -5 is EAI_NODATA, which the Glibc module lacks.
        case EAI_NONAME, -5: unknownHostText
        // This is either a timeout or a failure of the DNS server, and only the elapsed time shows which.
        // Docker's DNS reports such a failure for a container that has not started yet.
        case EAI_AGAIN: elapsed > slowAfter ? timeoutText : "server misbehaving"
        case EAI_SYSTEM: SystemError.text(code)
        default: gai_strerror(status).map { String(cString: $0) } ?? "error \(status)"
        }
    }
}
