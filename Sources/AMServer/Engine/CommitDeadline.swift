import AMCore
import AMText

/// Detects when the engine has waited too long for the disk. The time is measured from the last finished
/// commit, so it covers anything that blocks the journal's writer: a commit, a checkpoint, or a test write
/// after a failure.
struct CommitDeadline {
    /// Rewriting the whole state takes longer than a normal commit, so it gets more time. Each full batch of
    /// this many rows adds one normal timeout.
    static let rowsOfWholeState = 100_000
    /// If the deadline is noticed later than this, the whole process was probably paused, including the
    /// writer. The deadline is then extended once.
    private static let pauseThreshold = GoDuration.seconds(1)

    private let usual: GoDuration
    private var submitted: UInt64 = 0
    private var durable: UInt64 = 0
    /// The turn that rewrites the whole state, and its timeout.
    private var wholeState: (turn: UInt64, time: GoDuration)?
    private var isExtended = false
    /// Nil if nothing waits for the disk.
    private(set) var dueAt: SteadyTime?

    init(_ usual: GoDuration) { self.usual = usual }

    /// The timeout for the pending changes.
    var time: GoDuration { wholeState?.time ?? usual }

    mutating func submit(_ changes: [Change], turn: UInt64, at now: SteadyTime) {
        submitted = turn
        if case .startOver? = changes.first {
            wholeState = (turn, usual * Int64(1 + changes.count / Self.rowsOfWholeState))
            restart(at: now)
        } else if dueAt == nil {
            restart(at: now)
        }
    }

    /// Records the last turn that is on disk.
    mutating func advance(to turn: UInt64, at now: SteadyTime) {
        guard turn > durable else { return }
        durable = turn
        if let whole = wholeState, whole.turn <= turn { wholeState = nil }
        if turn >= submitted { dueAt = nil } else if dueAt != nil { restart(at: now) }
    }

    /// Call when nothing waits for the disk any more.
    mutating func cancel() { dueAt = nil }

    mutating func hasPassed(at now: SteadyTime) -> Bool {
        guard let due = dueAt, due <= now else { return false }
        guard now - due > Self.pauseThreshold, !isExtended else { return true }
        (dueAt, isExtended) = (now + Self.pauseThreshold, true)
        return false
    }

    private mutating func restart(at now: SteadyTime) { (dueAt, isExtended) = (now + time, false) }
}
