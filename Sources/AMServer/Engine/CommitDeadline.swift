import AMCore
import AMText

/// Tells when the engine has waited too long for the disk. It measures from the last progress, so it covers
/// whatever holds the writer up: a commit, a checkpoint, or the check after a failure.
struct CommitDeadline {
    /// A whole state gets the usual time once more for each of these. Unit: rows.
    static let rowsOfWholeState = 100_000
    /// A process that is later than this has stood still, and its writer with it.
    private static let standstill = GoDuration.seconds(1)

    private let usual: GoDuration
    private var submitted: UInt64 = 0
    private var durable: UInt64 = 0
    /// The turn that writes a whole state, and the time for that.
    private var wholeState: (turn: UInt64, time: GoDuration)?
    private var isExtended = false
    /// nil: nothing waits for the disk.
    private(set) var dueAt: SteadyTime?

    init(_ usual: GoDuration) { self.usual = usual }

    /// The time that the disk has for what waits now.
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

    /// Notes the last turn that is on disk.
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
        guard now - due > Self.standstill, !isExtended else { return true }
        (dueAt, isExtended) = (now + Self.standstill, true)
        return false
    }

    private mutating func restart(at now: SteadyTime) { (dueAt, isExtended) = (now + time, false) }
}
