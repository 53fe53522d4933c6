import AMCore
import AMSystem
import AMText

/// Limits how long a slow disk can delay a page, by deciding when effects stop waiting for their commit.
///
/// A notification waits for one second at most. The response to posted alerts also waits for the disk, and
/// Prometheus sends its next batch only after that response. These waits add up, so their sum is limited to
/// three seconds.
struct DiskPatience {
    static let maxNotificationDelay = GoDuration.seconds(1)
    static let maxSenderDelay = GoDuration.seconds(3)
    /// Once senders have been delayed by `maxSenderDelay`, their requests are answered without waiting for the disk
    /// for this long, so that they can catch up.
    static let catchUpDuration = GoDuration.seconds(10)
    /// The normal duration of a commit, which does not count as delay. Prometheus sends a full queue in at
    /// most 157 requests, so the uncounted time stays below two seconds.
    private static let usualCommit = GoDuration.milliseconds(10)
    /// The thresholds for reporting a slow disk. A commit is slow if it takes at least `each`. The disk is
    /// reported when consecutive slow commits add up to `together`.
    private static let slow = (each: GoDuration.milliseconds(250), together: GoDuration.seconds(2))

    /// The turns whose changes are not on disk yet, with the time of their submission. Oldest first.
    private var unwritten = FIFOQueue<(turn: UInt64, since: SteadyTime)>()
    private var writtenAt = SteadyTime(nanoseconds: 0)
    private var slowCommits = GoDuration.zero
    /// How far the disk has put the senders behind, as of `countedAt`.
    private var senderDelay = GoDuration.zero
    private var countedAt = SteadyTime(nanoseconds: 0)
    private var hasWaitingSender = false
    private var catchUpEnd = SteadyTime(nanoseconds: 0)
    private var wasSlow = false
    private(set) var lag = DiskLag.nothing

    /// When to call `review` next, because more effects may then have to stop waiting for the disk.
    var dueAt: SteadyTime? {
        let posts = hasWaitingSender ? countedAt + (Self.maxSenderDelay - senderDelay) : nil
        guard lag == .nothing, let notifications = overdueAt else { return posts }
        return min(notifications, posts ?? notifications)
    }

    private var overdueAt: SteadyTime? { unwritten.first.map { $0.since + Self.maxNotificationDelay } }

    /// Call when the changes of a turn go to the journal.
    mutating func submit(_ turn: borrowing Turn, at now: SteadyTime) {
        if !turn.changes.isEmpty { unwritten.append((turn.number, now)) }
        guard turn.hasWaitingSender != hasWaitingSender else { return }
        count(until: now)
        hasWaitingSender = turn.hasWaitingSender
    }

    /// Records the last turn that is on disk, and when it was written.
    mutating func advance(to turn: UInt64, at time: SteadyTime) {
        guard let oldest = unwritten.first, oldest.turn <= turn else { return }
        while let first = unwritten.first, first.turn <= turn { _ = unwritten.popFirst() }
        let commit = time - max(oldest.since, exchange(&writtenAt, with: time))
        slowCommits = commit < Self.slow.each ? .zero : slowCommits + commit
        if slowCommits >= Self.slow.together { wasSlow = true }
        count(until: time)
        // The commit is done, so stop counting: until the next turn ends, senders wait for the engine and not
        // for the disk.
        (senderDelay, hasWaitingSender) = (max(.zero, senderDelay - Self.usualCommit), false)
    }

    /// Decides which effects stop waiting for the disk. Call this before each turn.
    /// - Returns: The new value of `lag`, or nil if it is unchanged.
    mutating func review(at now: SteadyTime) -> DiskLag? {
        count(until: now)
        if senderDelay >= Self.maxSenderDelay {
            (senderDelay, catchUpEnd, wasSlow) = (.zero, now + Self.catchUpDuration, true)
        }
        let isOverdue = overdueAt.map { $0 <= now } ?? false
        let found: DiskLag = now < catchUpEnd ? .posts : isOverdue ? .notifications : .nothing
        return exchange(&lag, with: found) == found ? nil : found
    }

    /// Returns whether the disk has been slow since the last call.
    mutating func takeWasSlow() -> Bool { exchange(&wasSlow, with: false) }

    /// Updates `senderDelay`. It grows while a sender waits for the disk. At other times the sender can catch
    /// up, so the delay shrinks. Only half of that time counts, because the sender also has other work.
    private mutating func count(until time: SteadyTime) {
        guard time > countedAt else { return }
        let span = time - exchange(&countedAt, with: time)
        senderDelay =
            hasWaitingSender
            ? senderDelay + span : max(.zero, senderDelay - GoDuration(nanoseconds: span.nanoseconds / 2))
    }
}
