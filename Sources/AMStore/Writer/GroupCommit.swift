import AMText

/// Decides how long changes wait for others, with which they then share one commit. A commit costs the same
/// for a few changes as for many: a page, and a wait for the disk.
///
/// - Changes that nobody waits for, such as the outcome of a notification, wait a few milliseconds.
/// - A waiter is a response or a notification that waits for the commit. It is not delayed if the last commit
///   had only one waiter.
/// - Two clients that send requests back to back would alternate at the disk, each waiting for the other's
///   commit. So after a commit with several waiters, the first waiter briefly waits for a second.
struct GroupCommit: Sendable {
    private let unawaited: GoDuration
    private let forSecond: GoDuration
    /// The number of waiters for the next commit, and for the commit that began last.
    private var waiters = 0
    private var earlierWaiters = 0
    private var expectsSecond = false
    /// When the next commit is due, or nil if nothing was added.
    private(set) var dueAt: SteadyTime?

    init(_ options: JournalOptions) {
        unawaited = .milliseconds(Int64(options.unawaitedMilliseconds))
        forSecond = .milliseconds(Int64(options.secondWaiterMilliseconds))
    }

    /// Records that changes with `count` waiters were submitted, or that queued changes have more waiters.
    /// - Returns: Whether `dueAt` has changed.
    mutating func add(waiters count: Int, at now: SteadyTime) -> Bool {
        waiters += count
        let due = now + (waiters == 0 ? unawaited : waiters == 1 && expectsSecond ? forSecond : .zero)
        guard due < dueAt ?? SteadyTime(nanoseconds: .max) else { return false }
        dueAt = due
        return true
    }

    /// Makes the next commit due immediately.
    mutating func hurry() { dueAt = SteadyTime(nanoseconds: 0) }

    /// Call this when the writer dequeues all waiting changes.
    mutating func begin() { (earlierWaiters, waiters, dueAt) = (waiters, 0, nil) }

    /// Call this when the commit is on disk, before it is reported.
    mutating func end(at now: SteadyTime) {
        guard earlierWaiters > 0 else { return }
        expectsSecond = earlierWaiters + waiters > 1
        if waiters == 1, dueAt != SteadyTime(nanoseconds: 0) { dueAt = now + forSecond }
    }
}
