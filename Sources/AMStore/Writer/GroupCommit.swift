import AMText

/// Decides how long changes wait for others, with which they then share one commit. A commit costs the same
/// for a few changes as for many: a page, and a wait for the disk.
///
/// - Changes that nobody waits for, such as the outcome of a notification, wait a few milliseconds.
/// - An answer or a notification does not wait, if the last commit had only one.
/// - Two clients that post request after request would alternate at the disk, each waiting for the commit of
///   the other. So after a commit with several waiters, the first one waits a moment for a second.
struct GroupCommit: Sendable {
    private let unawaited: GoDuration
    private let forSecond: GoDuration
    /// The answers and notifications that wait for the next commit, and for the one before it.
    private var waiters = 0
    private var earlierWaiters = 0
    private var expectsSecond = false
    /// When the next commit is due; nil: nothing was added.
    private(set) var dueAt: SteadyTime?

    init(_ options: JournalOptions) {
        unawaited = .milliseconds(Int64(options.unawaitedMilliseconds))
        forSecond = .milliseconds(Int64(options.secondWaiterMilliseconds))
    }

    /// Notes changes, or more waiters for the earlier ones. Returns: whether `dueAt` has changed.
    mutating func add(waiters count: Int, at now: SteadyTime) -> Bool {
        waiters += count
        let due = now + (waiters == 0 ? unawaited : waiters == 1 && expectsSecond ? forSecond : .zero)
        guard due < dueAt ?? SteadyTime(nanoseconds: .max) else { return false }
        dueAt = due
        return true
    }

    /// Notes work that cannot wait.
    mutating func hurry() { dueAt = SteadyTime(nanoseconds: 0) }

    /// Call when the writer takes all that has waited.
    mutating func begin() { (earlierWaiters, waiters, dueAt) = (waiters, 0, nil) }

    /// Call when that is on disk, before it is reported.
    mutating func end(at now: SteadyTime) {
        guard earlierWaiters > 0 else { return }
        expectsSecond = earlierWaiters + waiters > 1
        if waiters == 1, dueAt != SteadyTime(nanoseconds: 0) { dueAt = now + forSecond }
    }
}
