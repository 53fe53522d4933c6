import AMBytes
import NIOCore
import NIOPosix

/// A resolver that returns addresses that were looked up before. SwiftNIO's default resolver looks up one
/// name at a time, so one hanging lookup would delay the connections to all mail servers.
///
/// All addresses are returned for the AAAA query, which SwiftNIO dials first and in order. Split by family,
/// they would lose the system's order.
struct KnownAddresses: Resolver, Sendable {
    let addresses: [IPAddress]
    let loop: any EventLoop

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[NIOCore.SocketAddress]> {
        loop.makeSucceededFuture([])
    }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[NIOCore.SocketAddress]> {
        loop.makeCompletedFuture {
            try addresses.map { try NIOCore.SocketAddress(ipAddress: $0.description, port: port) }
        }
    }

    func cancelQueries() {}
}
