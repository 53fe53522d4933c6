package import AMText

/// What `--shadow` gives the engine.
package struct ShadowOptions: Sendable {
    /// The names of shadows begin with it, so that they sort after those of the peers.
    package static let namePrefix = "~"

    /// For how long nothing is judged after the peers were found.
    package var warmUp: GoDuration
    /// The result of earlier runs; nil: the trial begins now.
    package var earlier: ShadowResult?

    package init(warmUp: GoDuration, earlier: ShadowResult? = nil) {
        self.warmUp = warmUp
        self.earlier = earlier
    }
}

/// A notification in which a shadow and the peers differ.
package struct ShadowDifference: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case onlyTheirs = "only-theirs"
        case onlyOurs = "only-ours"
        case otherAlerts = "other-alerts"
        case wouldFail = "would-fail"
    }

    /// Limit: longer texts are cut. Unit: bytes.
    private static let longestText = 2_000

    package let kind: Kind
    /// When the notification was sent, or would have been.
    package let time: Timestamp
    package let receiver: String
    /// Shape: `KIND[INDEX]`.
    package let integration: String
    package let groupKey: String
    /// What the shadow's pipeline decided.
    package let reason: String

    package init(
        _ kind: Kind, at time: Timestamp, receiver: String, integration: String, groupKey: String,
        reason: String
    ) {
        func cut(_ text: String) -> String { Truncate.bytes(text, Self.longestText).text }
        (self.kind, self.time) = (kind, time)
        (self.receiver, self.integration) = (cut(receiver), cut(integration))
        (self.groupKey, self.reason) = (cut(groupKey), cut(reason))
    }
}

/// What a shadow has found since its first start.
package struct ShadowResult: Sendable, Equatable {
    /// Limit: the differences of one kind that are listed. Older ones are only counted.
    package static let mostOfKind = 250

    package var since: Timestamp
    /// How many notifications of the shadow the peers have sent too.
    package var same = 0
    package var counts: [ShadowDifference.Kind: Int] = [:]
    /// Shape: the oldest first.
    package private(set) var differences: [ShadowDifference] = []

    package init(since: Timestamp) { self.since = since }

    package mutating func add(_ difference: ShadowDifference) {
        let kind = difference.kind
        counts[kind, default: 0] += 1
        differences.insert(
            difference, at: differences.lastIndex { $0.time <= difference.time }?.advanced(by: 1) ?? 0)
        if differences.count(where: { $0.kind == kind }) > Self.mostOfKind,
            let oldest = differences.firstIndex(where: { $0.kind == kind })
        {
            differences.remove(at: oldest)
        }
    }
}

/// A shadow as readers see it.
package struct ShadowView: Sendable {
    package var result: ShadowResult
    /// How many notifications wait for the other side.
    package var pending: Int
    /// The names of the live peers. Other shadows are none. Shape: sorted.
    package var peers: [String]
    /// When the warm-up ends or has ended; nil: the shadow does not have the state of a peer.
    package var judgesAfter: Timestamp?

    /// For the status.
    package var warnings: [String] {
        peers.isEmpty ? ["this shadow reaches no peer, so it compares nothing"] : []
    }
}
