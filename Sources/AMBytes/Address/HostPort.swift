/// A network address `host:port`.
package struct HostPort: Sendable, Hashable {
    package struct Malformed: Error {
        package let text: String
    }

    /// The host, without the brackets of an IPv6 address; may be empty.
    package let host: String
    /// A number or a name; may be empty.
    package let port: String

    /// Splits an address at its last colon.
    /// Source: Go net.SplitHostPort.
    /// - Throws: `address X: missing port in address` and the like.
    package init(_ address: String) throws(Malformed) {
        func addressError(_ reason: String) -> Malformed { Malformed(text: "address \(address): \(reason)") }
        let bytes = Array(address.utf8)
        guard let colon = bytes.lastIndex(of: UInt8(ascii: ":")) else {
            throw addressError("missing port in address")
        }
        var name = bytes[..<colon]
        var searchedForOpening = bytes[...]
        var searchedForClosing = bytes[...]
        if bytes[0] == UInt8(ascii: "[") {
            guard let end = bytes.firstIndex(of: UInt8(ascii: "]")) else {
                throw addressError("missing ']' in address")
            }
            guard end + 1 == colon else {
                let hasColonBehind = end + 1 < bytes.count && bytes[end + 1] == UInt8(ascii: ":")
                throw addressError(hasColonBehind ? "too many colons in address" : "missing port in address")
            }
            name = bytes[1..<end]
            searchedForOpening = bytes[1...]
            searchedForClosing = bytes[(end + 1)...]
        } else if name.contains(UInt8(ascii: ":")) {
            throw addressError("too many colons in address")
        }
        if searchedForOpening.contains(UInt8(ascii: "[")) { throw addressError("unexpected '[' in address") }
        if searchedForClosing.contains(UInt8(ascii: "]")) { throw addressError("unexpected ']' in address") }
        host = String(decoding: name, as: UTF8.self)
        port = String(decoding: bytes[(colon + 1)...], as: UTF8.self)
    }
}

extension HostPort: CustomStringConvertible {
    package var description: String {
        host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}
