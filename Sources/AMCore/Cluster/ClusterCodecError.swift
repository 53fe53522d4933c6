package import AMBytes

/// Why bytes from a peer or a file are not a state of silences or of the notification log.
package enum ClusterCodecError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The bytes are not valid protobuf.
    case malformed(ProtobufError)
    /// A record has no silence.
    case noSilence
    /// A record has no entry, or its entry names no receiver.
    case noReceiver

    package var description: String {
        switch self {
        case .malformed(let error): error.description
        case .noSilence, .noReceiver: "invalid state"
        }
    }
}
