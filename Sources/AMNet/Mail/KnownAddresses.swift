import AMBytes
import NIOCore
import NIOPosix

/// A resolver that returns addresses that were looked up before. SwiftNIO's default resolver looks up one
/// name at a time, so one hanging lookup would delay the connections to all mail servers.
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
