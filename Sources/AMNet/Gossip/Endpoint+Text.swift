import AMBytes
import AMGossip
import AMSystem
import Glibc
import NIOCore

extension Endpoint {
    /// Parses `127.0.0.1:9094` or `[::1]:9094`. Fails for host names.
    init?(literal text: String) {
        guard let parts = try? ListenAddress(text), let address = IPAddress(literal: parts.host),
            let port = UInt16(parts.port)
        else { return nil }
        self.init(address, port)
    }

    /// The address of one end of a channel.
    init?(_ address: NIOCore.SocketAddress) {
        guard let port = address.port.flatMap(UInt16.init(exactly:)) else { return nil }
        let bytes: [UInt8]
        switch address {
        case .v4(let inner):
            bytes = withUnsafeBytes(of: inner.address) { Array($0[4..<8]) }
        case .v6(let inner):
            bytes = withUnsafeBytes(of: inner.address) { Array($0[8..<24]) }
        default: return nil
        }
        guard let address = IPAddress(bytes) else { return nil }
        self.init(address, port)
    }
}
