// Do not remove `import CCurl`. Both CCurl and Glibc include the C socket headers, and Swift treats the
// socket types as part of whichever module it loads first.
import AMBytes
import AMGossip
import AMMessages
import CCurl
import Glibc

extension HTTPServerConfiguration.Listen {
    /// Whether no other machine can connect: the socket is on loopback, or is no IP socket at all, such as a
    /// Unix socket. A host name is resolved as it is for listening.
    package var isLocal: Bool {
        let name: SocketName?
        switch self {
        case .address(let text) where text.hasPrefix("vsock://"): name = try? SocketName(vsock: text)
        case .address(let text):
            // An invalid address needs no error here, because the server then fails to start.
            guard let host = (try? ListenAddress(text))?.host, !host.isEmpty else { return false }
            name = try? SocketName.resolve(host, port: 0)
        case .descriptor(let descriptor): name = SocketName(boundTo: descriptor)
        }
        guard let name else { return false }
        return name.endpoint?.address.isLoopback ?? true
    }
}
