// Do not remove `import CCurl`. Both CCurl and Glibc include the C socket headers, and Swift treats the
// socket types as part of whichever module it loads first.
import AMSystem
import CCurl
import Glibc

/// A bound, listening socket, opened as Go's net.Listen does.
struct ListeningSocket {
    let descriptor: CInt

    /// The length of the queue of connections that wait to be accepted; the kernel reduces it to its limit.
    static let backlog: CInt = 4_096

    /// Opens, binds and listens. If the host is empty, `0.0.0.0` or `::`, one socket accepts both IPv4 and
    /// IPv6. On a machine without IPv6, it accepts only IPv4.
    /// Source: Go net `favoriteAddrFamily`, `listenTCP`.
    /// - Throws: Go's error message, for example `listen tcp 127.0.0.1:9093: bind: address already in use`.
    init(_ address: ListenAddress) throws(HTTPServerError) {
        let port = try Self.port(of: address)
        guard !["", "0.0.0.0", "::"].contains(address.host) else {
            let shown = address.host == "::" ? "[::]:\(port)" : "\(address.host):\(port)"
            let both = try SocketName.resolve("::", port: port)
            let old = try SocketName.resolve("0.0.0.0", port: port)
            do throws(SocketCallError) {
                descriptor = try Self.open(both)
            } catch {
                guard error.code == EAFNOSUPPORT || error.code == EADDRNOTAVAIL else {
                    throw error.shown(shown)
                }
                do throws(SocketCallError) { descriptor = try Self.open(old) } catch {
                    throw error.shown(shown)
                }
            }
            return
        }
        let target = try SocketName.resolve(address.host, port: port)
        do throws(SocketCallError) { descriptor = try Self.open(target) } catch {
            throw error.shown(target.text)
        }
    }

    /// Listens at `vsock://:PORT`.
    init(vsock text: String) throws(HTTPServerError) {
        let name = try SocketName(vsock: text)
        do throws(SocketCallError) { descriptor = try Self.open(name) } catch {
            throw error.shown(text, network: "vsock")
        }
    }

    /// Takes ownership of a socket from the service manager.
    /// - Throws: If it is not a listening socket.
    init(adopting descriptor: CInt) throws(HTTPServerError) {
        var listening: CInt = 0
        var size = socklen_t(MemoryLayout<CInt>.size)
        guard getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &listening, &size) == 0, listening != 0 else {
            throw HTTPServerError(.bind, "file descriptor \(descriptor) is not a listening socket")
        }
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        self.descriptor = descriptor
    }

    /// The bound address as Go prints it: `[::]:9093`, `127.0.0.1:9093`.
    var boundAddress: String { SocketName(boundTo: descriptor)?.text ?? "" }

    var isTCP: Bool { [AF_INET, AF_INET6].contains(SocketName(boundTo: descriptor)?.family) }

    func close() { _ = Glibc.close(descriptor) }

    private static func port(of address: ListenAddress) throws(HTTPServerError) -> UInt16 {
        if let number = try address.number() { return number }
        guard let service = getservbyname(address.port, "tcp") else {
            throw HTTPServerError(.address, "listen tcp: lookup tcp/\(address.port): unknown port")
        }
        return UInt16(truncatingIfNeeded: service.pointee.s_port).byteSwapped
    }

    /// A socket that is bound to this address and, for streams, listens.
    static func open(_ name: SocketName, isStream: Bool = true) throws(SocketCallError) -> CInt {
        let form = isStream ? SOCK_STREAM : SOCK_DGRAM
        let kind = CInt(form.rawValue) | CInt(SOCK_CLOEXEC.rawValue) | CInt(SOCK_NONBLOCK.rawValue)
        let descriptor = am_socket(name.family, kind, 0)
        guard descriptor >= 0 else { throw SocketCallError(call: "socket", code: errno) }
        var on: CInt = 1
        var off: CInt = 0
        let size = socklen_t(MemoryLayout<CInt>.size)
        // Set SO_REUSEADDR only for TCP. For UDP it would let two programs bind the same port.
        if isStream { _ = setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, size) }
        if name.isAnyV6 { _ = setsockopt(descriptor, CInt(IPPROTO_IPV6), IPV6_V6ONLY, &off, size) }
        var fault: SocketCallError?
        if !name.bind(descriptor) {
            fault = SocketCallError(call: "bind", code: errno)
        } else if isStream, listen(descriptor, backlog) != 0 {
            fault = SocketCallError(call: "listen", code: errno)
        }
        if let fault {
            _ = Glibc.close(descriptor)
            throw fault
        }
        return descriptor
    }
}

/// A failed system call on a socket.
struct SocketCallError: Error {
    let call: String
    let code: CInt

    /// The error as Go writes it.
    func shown(_ address: String, network: String = "tcp") -> HTTPServerError {
        HTTPServerError(.bind, "listen \(network) \(address): \(call): \(SystemError.text(code))")
    }
}
