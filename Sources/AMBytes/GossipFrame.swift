/// A frame of the TLS transport for gossip: a 4-byte little-endian length and a protobuf message. A frame
/// either carries one memberlist packet or starts a stream. The peer expects each frame in its own TLS
/// record.
/// Source: cluster/tls_connection.go, cluster/clusterpb/cluster.proto MemberlistMessage.
package enum GossipFrame: Sendable, Hashable {
    /// All further bytes of the connection are one stream.
    case stream
    /// A packet, and the address at which its sender listens.
    case packet(from: String, [UInt8])

    /// The only version that exists.
    static let version = "v0.1.0"
    /// The maximum size of a frame in bytes, excluding the length prefix. The limit is specific to AMServer.
    /// It is large enough, because a packet always fits in a UDP datagram.
    package static let maxLength = 1 << 17

    /// The encoded frame, including the length prefix.
    /// Fields with default values are left out, so a stream's frame is always the same 12 bytes.
    package var encoded: [UInt8] {
        var out = ProtobufWriter()
        out.text(1, Self.version)
        if case .packet(let from, let bytes) = self {
            out.uint(2, 1)
            out.text(3, from)
            out.bytes(4, bytes)
        }
        let count = UInt32(truncatingIfNeeded: out.bytes.count)
        let head = [0, 8, 16, 24].map { UInt8(truncatingIfNeeded: count >> $0) }
        return head + out.bytes
    }
}

/// Bytes that are not a valid frame. The connection cannot be used any longer.
package enum GossipFrameError: Error, Sendable, Equatable, CustomStringConvertible {
    case tooLong
    case malformed(ProtobufError)
    case unknownVersion(String)
    case unknownKind(UInt64)

    package var description: String {
        switch self {
        case .tooLong: "frame is longer than allowed"
        case .malformed(let error): error.description
        case .unknownVersion(let version): "unsupported version \(version)"
        case .unknownKind(let kind): "unsupported kind \(kind)"
        }
    }
}

/// Reads frames from the bytes of a connection, which arrive in pieces of any size.
package struct GossipFrameReader: Sendable {
    private var bytes: [UInt8] = []
    private var at = 0

    package init() {}

    package mutating func add(_ piece: some Collection<UInt8>) {
        if at > 0 {
            bytes.removeFirst(at)
            at = 0
        }
        bytes.append(contentsOf: piece)
    }

    /// The buffered bytes that `next` has not consumed. After a `.stream` frame, they are the start of the
    /// stream.
    package var rest: ArraySlice<UInt8> { bytes[at...] }

    /// Returns the next frame, or nil if it is not complete yet.
    /// - Throws: `GossipFrameError` if the frame is invalid or has more than `GossipFrame.maxLength` bytes.
    package mutating func next() throws(GossipFrameError) -> GossipFrame? {
        guard bytes.count - at >= 4 else { return nil }
        let count = (0..<4).reduce(0) { $0 | Int(bytes[at + $1]) << (8 * $1) }
        guard count <= GossipFrame.maxLength else { throw .tooLong }
        guard bytes.count - at >= 4 + count else { return nil }
        let body = bytes[at + 4..<at + 4 + count]
        at += 4 + count
        return try Self.frame(body)
    }

    private static func frame(_ body: ArraySlice<UInt8>) throws(GossipFrameError) -> GossipFrame {
        var version = ""
        var kind: UInt64 = 0
        var from = ""
        var packet: [UInt8] = []
        do throws(ProtobufError) {
            var reader = ProtobufReader(body)
            while let field = try reader.next() {
                switch (field.number, field.value) {
                case (1, .bytes): version = try field.text() ?? ""
                case (2, .varint(let value)): kind = value
                case (3, .bytes): from = try field.text() ?? ""
                case (4, .bytes(let bytes)): packet = Array(bytes)
                default: break
                }
            }
        } catch {
            throw .malformed(error)
        }
        guard version == GossipFrame.version else { throw .unknownVersion(version) }
        switch kind {
        case 0: return .stream
        case 1: return .packet(from: from, packet)
        default: throw .unknownKind(kind)
        }
    }
}
