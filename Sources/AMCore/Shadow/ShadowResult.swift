package import AMText

/// The engine's options for `--shadow`.
package struct ShadowOptions: Sendable {
    /// The prefix of the names of shadows, which makes them sort after the names of the peers.
    package static let namePrefix = "~"

    /// How long to wait after finding the peers before comparing notifications.
    package var warmUp: GoDuration
    /// The result of earlier runs, or nil if the trial begins now.
    package var earlier: ShadowResult?

    package init(warmUp: GoDuration, earlier: ShadowResult? = nil) {
        self.warmUp = warmUp
        self.earlier = earlier
    }
}

/// What a shadow has found since its first run.
package struct ShadowResult: Sendable, Equatable {
    /// The numbers of compared notifications to one receiver: the peers' (`theirs`) and the shadow's
    /// (`ours`).
    package struct Totals: Sendable, Equatable {
        package var theirs = 0
        package var ours = 0
        /// Notifications of either side that the other side did not send, but that do not count as
        /// differences: duplicates, and effects of timers that began at different moments.
        package var excused = 0

        package init(theirs: Int = 0, ours: Int = 0, excused: Int = 0) {
            (self.theirs, self.ours, self.excused) = (theirs, ours, excused)
        }
    }

    /// The maximum number of differences of each kind that are listed. The expected differences (`apart`)
    /// share one such limit. Older ones are only counted.
    package static let maxPerKind = 250
    /// Receivers beyond this number are counted together, under the empty name.
    package static let maxReceivers = 5_000

    package var since: Timestamp
    /// For how long the shadow has compared notifications: the time in which it had peers and was past its
    /// warm-up.
    package var comparedFor = GoDuration.zero
    package var hasAlerts = false
    /// How many notifications of the shadow the peers have sent too.
    package var same = 0
    /// The number of differences by kind, without the expected ones in `apart`.
    package var counts: [ShadowDifference.Kind: Int] = [:]
    package var causes: [ShadowDifference.Cause: Int] = [:]
    package private(set) var receivers: [String: Totals] = [:]
    /// The listed differences, oldest first. The expected ones (`Cause.standsApart`) are in `apart` instead.
    package private(set) var differences: [ShadowDifference] = []
    package private(set) var apart: [ShadowDifference] = []

    package init(since: Timestamp) { self.since = since }

    /// Sorted by name.
    package var sortedReceivers: [(key: String, value: Totals)] {
        receivers.sorted { $0.key.precedesByBytes($1.key) }
    }

    /// The name under which a receiver is counted.
    func row(of receiver: String) -> String {
        receivers[receiver] != nil || receivers.count < Self.maxReceivers ? receiver : ""
    }

    package mutating func add(_ more: Totals, to receiver: String) {
        let name = row(of: receiver)
        let known = receivers[name] ?? Totals()
        receivers[name] = Totals(
            theirs: known.theirs + more.theirs, ours: known.ours + more.ours,
            excused: known.excused + more.excused)
    }

    package mutating func add(_ difference: ShadowDifference) {
        causes[difference.cause, default: 0] += 1
        if difference.cause.standsApart { return Self.insert(difference, into: &apart) { _ in true } }
        counts[difference.kind, default: 0] += 1
        Self.insert(difference, into: &differences) { $0.kind == difference.kind }
    }

    private static func insert(
        _ new: ShadowDifference, into list: inout [ShadowDifference],
        among isAlike: (ShadowDifference) -> Bool
    ) {
        list.insert(new, at: list.lastIndex { $0.time <= new.time }?.advanced(by: 1) ?? 0)
        if list.count(where: isAlike) > maxPerKind, let oldest = list.firstIndex(where: isAlike) {
            list.remove(at: oldest)
        }
    }
}

/// A shadow as readers see it.
package struct ShadowView: Sendable {
    static let withoutAlerts =
        "this shadow has received no alerts: add it to the Alertmanagers of every Prometheus"

    package var result: ShadowResult
    /// How many notifications still wait for a matching one from the other side.
    package var pending: Int
    /// The live peers, without other shadows, sorted by name.
    package var peers: [ClusterView.Peer]
    /// When the warm-up ends or has ended, or nil if the shadow does not have the state of a peer.
    package var judgesAfter: Timestamp?

    /// For the status.
    package var warnings: [String] {
        (peers.isEmpty ? ["this shadow reaches no peer, so it compares nothing"] : [])
            + (result.hasAlerts ? [] : [Self.withoutAlerts])
    }
}
