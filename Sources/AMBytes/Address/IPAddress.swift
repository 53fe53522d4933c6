/// An IP address. An IPv4 address and its IPv6-mapped form are equal.
package struct IPAddress: Hashable, Sendable, CustomStringConvertible {
    /// The upper and lower 8 bytes of the IPv6 form. An IPv4 address is stored as `::ffff:a.b.c.d`.
    private let high: UInt64
    private let low: UInt64

    private static let mapped: UInt64 = 0xFFFF

    /// An address of 4 or 16 bytes; nil for any other number.
    package init?(_ bytes: some Collection<UInt8>) {
        switch bytes.count {
        case 4:
            high = 0
            low = Self.mapped << 32 | bytes.reduce(0) { $0 << 8 | UInt64($1) }
        case 16:
            high = bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
            low = bytes.dropFirst(8).reduce(0) { $0 << 8 | UInt64($1) }
        default: return nil
        }
    }

    package var isIPv4: Bool { high == 0 && low >> 32 == Self.mapped }

    /// Whether this is `0.0.0.0` or `::`, which stand for all addresses of a machine.
    package var isUnspecified: Bool { bytes.allSatisfy { $0 == 0 } }

    package var isLoopback: Bool { isIPv4 ? bytes[0] == 127 : high == 0 && low == 1 }

    /// Whether both addresses have the same family and the same prefix of `bits` bits.
    package func shares(bits: Int, with other: IPAddress) -> Bool {
        let ignored = (isIPv4 ? 32 : 128) - bits
        guard isIPv4 == other.isIPv4, ignored >= 0 else { return false }
        return (low ^ other.low) >> ignored == 0 && (high ^ other.high) >> max(ignored - 64, 0) == 0
    }

    /// The address in network byte order: 4 bytes for IPv4, 16 for IPv6.
    package var bytes: [UInt8] {
        var all: [UInt8] = []
        for word in [high, low] {
            for shift: UInt64 in stride(from: 56, through: 0, by: -8) {
                all.append(UInt8(truncatingIfNeeded: word >> shift))
            }
        }
        return isIPv4 ? Array(all.suffix(4)) : all
    }

    /// The address in dotted decimal for IPv4, or in the format of RFC 5952 for IPv6.
    package var description: String {
        if isIPv4 { return bytes.map { String($0) }.joined(separator: ".") }
        let bytes = bytes
        let groups = stride(from: 0, to: 16, by: 2).map { UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]) }
        // Finds the zero groups to replace with `::`: the longest run of at least two, or the first in a tie.
        var best = 0..<0
        var start = 0
        for i in 0...8 where i == 8 || groups[i] != 0 {
            if i - start > max(best.count, 1) { best = start..<i }
            start = i + 1
        }
        let text = groups.map { String($0, radix: 16) }
        if best.isEmpty { return text.joined(separator: ":") }
        let head = text[..<best.lowerBound].joined(separator: ":")
        return head + "::" + text[best.upperBound...].joined(separator: ":")
    }
}
