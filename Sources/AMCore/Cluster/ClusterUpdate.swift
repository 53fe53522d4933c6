/// A change made on this node, for all nodes.
enum ClusterUpdate: Sendable {
    /// A silence was created or changed.
    case silence(Silence)
    /// A notification was sent.
    case entry(LogEntry)

    /// The kinds of records that nodes exchange.
    enum Kind: Sendable, CaseIterable {
        case silences, entries

        /// The key that marks records of this kind in cluster messages.
        var key: String { self == .silences ? ClusterCodec.silencesKey : ClusterCodec.logKey }
    }

    var kind: Kind {
        switch self {
        case .silence: .silences
        case .entry: .entries
        }
    }

    /// Identifies the record. A newer version replaces an older one with the same subject.
    var subject: String {
        switch self {
        case .silence(let silence): silence.id
        case .entry(let entry): entry.key.text
        }
    }

    var encoded: [UInt8] {
        switch self {
        case .silence(let silence): ClusterCodec.encode([silence])
        case .entry(let entry): ClusterCodec.encode([entry])
        }
    }
}
