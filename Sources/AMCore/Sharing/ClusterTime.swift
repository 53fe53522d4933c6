package import AMText

/// The time to use when the clocks of the nodes differ.
///
/// A node with a wrong clock would treat firing alerts as resolved, or the reverse, and its notifications
/// would contradict those of the others. So if most nodes agree on the time and this one does not, it uses
/// their time. If three or more clocks have no majority, every node uses the median. With two nodes it is
/// unknown which clock is wrong. Then each keeps its own, but an alert is resolved only when its `endsAt` has
/// passed on both clocks.
package struct ClusterTime: Sendable {
    /// What is added to this node's wall clock.
    package private(set) var correction = GoDuration.zero
    /// If there are only two nodes and the peer's clock is too far behind, the (negative) difference.
    /// Otherwise zero. It is added to the current time when deciding whether an alert is over.
    package private(set) var behind = GoDuration.zero
    /// This node's wall clock, without the correction.
    package private(set) var ownWall = Timestamp.epoch
    /// The wall clock time at which the steady clock was zero.
    private var base: Timestamp?
    private let tolerance: GoDuration

    /// A wall clock that moves by more than this against the steady one has been set.
    static let jitter = GoDuration.seconds(1)

    /// - Parameter tolerance: The largest difference between clocks that agree.
    package init(tolerance: GoDuration) { self.tolerance = tolerance }

    /// Returns the corrected time of a turn, and whether this node's clock was set since the last turn. If it
    /// was, nothing is known about the other clocks any more.
    package mutating func begin(_ moment: Now) -> (now: Now, wasSet: Bool) {
        ownWall = moment.wall
        let fresh = moment.wall - GoDuration(nanoseconds: moment.steady.nanoseconds)
        let wasSet = base.map { !Self.areNear(fresh - $0, .zero, Self.jitter) } ?? false
        base = fresh
        if wasSet {
            correction = .zero
            behind = .zero
        }
        return (Now(wall: moment.wall + correction, steady: moment.steady), wasSet)
    }

    /// Updates the correction, given how far each peer's clock is ahead of this node's.
    package mutating func consider(_ others: [GoDuration]) {
        let clocks = others + [.zero]
        if clocks.count > 2 {
            let right = Self.majority(of: clocks, tolerance) ?? clocks.sorted()[(clocks.count - 1) / 2]
            behind = .zero
            let wanted = Self.areNear(right, .zero, tolerance) ? .zero : right
            // The measured offsets vary with network latency. Ignore changes of up to a second, so that the
            // time does not move back and forth.
            if wanted == .zero || !Self.areNear(wanted, correction, .seconds(1)) { correction = wanted }
        } else {
            // With only two clocks, drop a correction that the peer's clock does not confirm. It may come
            // from an earlier majority that was wrong or whose nodes are gone. If no peer's clock is known,
            // keep the correction.
            if let other = others.first, !Self.areNear(other, correction, tolerance) { correction = .zero }
            let earliest = clocks.min() ?? .zero
            let span = earliest - correction
            behind = span < .zero - tolerance ? span : .zero
        }
    }

    /// The median of the clocks that agree, or nil if they are not a majority.
    static func majority(of clocks: [GoDuration], _ tolerance: GoDuration) -> GoDuration? {
        // Sort, because two majorities may overlap, and the order of the input must not decide which one is
        // used.
        for clock in clocks.sorted() {
            let agreeing = clocks.filter { areNear($0, clock, tolerance) }.sorted()
            if 2 * agreeing.count > clocks.count { return agreeing[agreeing.count / 2] }
        }
        return nil
    }

    static func areNear(_ a: GoDuration, _ b: GoDuration, _ tolerance: GoDuration) -> Bool {
        a - b <= tolerance && b - a <= tolerance
    }
}

extension GoDuration {
    /// The difference, limited to the range of the type.
    package static func - (a: GoDuration, b: GoDuration) -> GoDuration {
        let (difference, overflow) = a.nanoseconds.subtractingReportingOverflow(b.nanoseconds)
        return GoDuration(nanoseconds: overflow ? (a < b ? .min : .max) : difference)
    }
}

extension AlertTimes {
    /// Corrects those times of an update that come from this node's clock and not from the sender.
    mutating func move(by correction: GoDuration) {
        if startsAt == updatedAt { startsAt = startsAt + correction }
        if isTimeout { endsAt = endsAt + correction }
        updatedAt = updatedAt + correction
    }
}
