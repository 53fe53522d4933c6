import AMBytes
import NIOCore
import NIOPosix

/// Gives SwiftNIO addresses that were looked up before. Its own resolver looks up one name after the other,
/// so a name that hangs would delay all mail servers.
struct KnownAddresses: Resolver, Sendable {
    let addresses: [IPAddress]
    let loop: any EventLoop

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[NIOCore.SocketAddress]> {
        answer(.inet, port)
    }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[NIOCore.SocketAddress]> {
        answer(.inet6, port)
    }

    func cancelQueries() {}

    private func answer(
        _ family: NIOBSDSocket.ProtocolFamily, _ port: Int
    ) -> EventLoopFuture<[NIOCore.SocketAddress]> {
        loop.makeCompletedFuture {
            try addresses.map { try NIOCore.SocketAddress(ipAddress: $0.description, port: port) }
                .filter { $0.protocol == family }
        }
    }
}
