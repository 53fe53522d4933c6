package import AMBytes

/// The error of bytes that are not a valid packet or stream of memberlist, or that belong to another cluster.
package enum WireError: Error, Sendable, Equatable, CustomStringConvertible {
    /// A body that cannot be read.
    case malformed(MessagePackError)
    /// A compressed message that cannot be decompressed.
    case packed(LZWError)
    /// A message without even a type.
    case empty
    /// Fewer bytes than a header says.
    case truncated
    /// A type that does not exist, or that is not allowed here.
    case unknownType(UInt8)
    /// An unknown compression algorithm.
    case unknownAlgorithm(UInt64)
    /// A wrong checksum.
    case badChecksum
    /// A label that is truncated or empty.
    case badLabel
    /// The label of another cluster, or none where one is needed.
    case otherLabel
    /// An encrypted message. No node with Alertmanager's options sends one.
    case encrypted
    /// More than a limit allows.
    case tooLong
    /// Too many levels of nested messages.
    case tooDeep

    /// Whether the message may be valid, but is longer than a limit.
    var isTooLong: Bool {
        switch self {
        case .tooLong, .packed(.tooLong): true
        case .malformed(let error): error.reason == .tooLong
        default: false
        }
    }

    /// The error message for the log and for the peer.
    package var description: String {
        switch self {
        case .malformed(let error): error.description
        case .packed(let error): error.description
        case .empty: "missing message type byte"
        case .truncated: "message is truncated"
        case .unknownType(let type): "message type \(type) is not supported here"
        case .unknownAlgorithm(let number): "cannot decompress unknown algorithm \(number)"
        case .badChecksum: "checksum does not match"
        case .badLabel: "label header is broken"
        case .otherLabel: "label is not acceptable"
        case .encrypted: "remote state is encrypted and encryption is not configured"
        case .tooLong: "message is longer than allowed"
        case .tooDeep: "messages are nested too deep"
        }
    }
}
