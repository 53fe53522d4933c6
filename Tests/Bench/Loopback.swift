import Glibc

/// Sockets on 127.0.0.1. The benchmarks connect to no other address.
enum Loopback {
    /// A listening socket on a free port.
    static func listen() throws(BenchError) -> (socket: Int32, port: UInt16) {
        let listener = try open()
        var address = self.address(0)
        let bound = withAddress(&address) { bind(listener, $0, $1) }
        guard bound == 0, Glibc.listen(listener, 4096) == 0 else {
            close(listener)
            throw BenchError("cannot listen on 127.0.0.1: \(LastError.text())")
        }
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        _ = withAddress(&address) { pointer, _ in getsockname(listener, pointer, &length) }
        return (listener, UInt16(bigEndian: address.sin_port))
    }

    /// A port that is free at the moment.
    static func freePort() throws(BenchError) -> UInt16 {
        let found = try listen()
        close(found.socket)
        return found.port
    }

    /// A connected, non-blocking socket, or nil if the connection was refused.
    static func connect(port: UInt16) throws(BenchError) -> Int32? {
        let descriptor = try open()
        var address = self.address(port)
        let connected = withAddress(&address) { Glibc.connect(descriptor, $0, $1) }
        guard connected == 0 else {
            close(descriptor)
            return nil
        }
        prepare(descriptor)
        return descriptor
    }

    /// Makes a socket non-blocking, and disables the delay of small packets.
    static func prepare(_ descriptor: Int32) {
        _ = fcntl(descriptor, F_SETFL, O_NONBLOCK)
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        var yes: Int32 = 1
        setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &yes, socklen_t(MemoryLayout<Int32>.size))
    }

    private static func open() throws(BenchError) -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | closeOnExec, 0)
        guard descriptor >= 0 else { throw BenchError("cannot open a socket: \(LastError.text())") }
        return descriptor
    }

    private static var closeOnExec: Int32 { Int32(SOCK_CLOEXEC.rawValue) }

    private static func address(_ port: UInt16) -> sockaddr_in {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return address
    }

    private static func withAddress<Result>(
        _ address: inout sockaddr_in, _ body: (UnsafeMutablePointer<sockaddr>, socklen_t) -> Result
    ) -> Result {
        withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { rebound in
                body(rebound, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }
}
