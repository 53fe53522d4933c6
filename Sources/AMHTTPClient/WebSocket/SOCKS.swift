import AMMessages
import AMText

/// The messages between a client and a SOCKS 5 proxy. Source: RFC 1928, RFC 1929.
enum SOCKS {
    /// The method that asks for a name and a password.
    static let withLogin: UInt8 = 2

    static func greeting(hasLogin: Bool) -> [UInt8] { hasLogin ? [5, 2, 0, withLogin] : [5, 1, 0] }

    static func login(_ user: GoURL.User) throws(TransportFailure) -> [UInt8] {
        [1] + (try counted(user.name)) + (try counted(user.password ?? ""))
    }

    /// Returns a CONNECT request. The proxy resolves the host name, as for all other requests.
    static func connect(to target: TargetURL) throws(TransportFailure) -> [UInt8] {
        let port = UInt16(target.effectivePort) ?? 0
        return [5, 1, 0, 3] + (try counted(target.host)) + [UInt8(port >> 8), UInt8(port & 0xFF)]
    }

    /// Consumes a reply and returns its method or status, or nil if the reply is incomplete.
    /// - Parameter hasAddress: Whether this is the reply to `connect`.
    static func takeReply(from bytes: inout [UInt8], hasAddress: Bool) throws(TransportFailure) -> UInt8? {
        guard bytes.count >= 2 else { return nil }
        let malformed = TransportFailure(.connection, "the proxy does not speak SOCKS 5")
        guard bytes[0] == 5 || bytes[0] == 1 else { throw malformed }
        var length = 2
        if hasAddress, bytes[1] == 0 {
            guard bytes.count >= 5 else { return nil }
            guard let address = [1: 4, 3: 1 + Int(bytes[4]), 4: 16][bytes[3]] else { throw malformed }
            length = 4 + address + 2
        }
        guard bytes.count >= length else { return nil }
        guard bytes.count == length || bytes[1] != 0 else {
            throw TransportFailure(.connection, "unexpected data from the proxy")
        }
        defer { bytes = [] }
        return bytes[1]
    }

    private static func counted(_ text: String) throws(TransportFailure) -> [UInt8] {
        guard let count = UInt8(exactly: text.utf8.count) else {
            throw TransportFailure(.setup, "SOCKS 5 takes names and passwords of at most 255 bytes")
        }
        return [count] + text.utf8
    }
}
