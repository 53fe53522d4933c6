import AMSystem
import AMText
import Synchronization

/// Limits the number of streamed responses. Each keeps a view of the alerts in memory until its client has
/// read everything.
///
/// A download that gets a slot releases the concurrency permit of its request, so that slow clients do not
/// block other requests. If all slots are in use, it keeps the permit until another download ends or a
/// stalled one is aborted.
final class Downloads: Sendable {
    private struct Download {
        var number: Int
        /// When the client was last ready for a chunk.
        var progressAt: SteadyTime
        /// Nil if the download has a slot.
        var permit: Permit?
        var abort: @Sendable () -> Void
    }

    private struct State {
        /// In order of arrival. The first `slotCount` downloads have a slot, and the others wait for one.
        var downloads: [Download] = []
        var lastNumber = 0
        var isWatched = false
    }

    /// The number of slots.
    static let slotCount = 64
    /// A client that reads no chunk for this long counts as stalled.
    static let patience = GoDuration.seconds(5)

    private let slotCount: Int
    private let clock: @Sendable () -> SteadyTime
    private let startThread: @Sendable (@escaping ThreadPool.Job) -> Void
    private let state = Mutex(State())

    /// - Parameter startThread: Runs the closure that calls `abortStalled` regularly.
    init(
        slotCount: Int = Downloads.slotCount,
        clock: @escaping @Sendable () -> SteadyTime = SystemClock.steady,
        startThread: @escaping @Sendable (@escaping ThreadPool.Job) -> Void = { SystemThread.detached($0) }
    ) {
        self.slotCount = slotCount
        self.clock = clock
        self.startThread = startThread
    }

    /// Adds a download.
    /// - Returns: A closure to call instead of `next`. The download ends when this closure is released.
    func add(
        _ next: @escaping @Sendable () -> [UInt8]?, permit: Permit?, abort: @escaping @Sendable () -> Void
    ) -> @Sendable () -> [UInt8]? {
        let now = clock()
        let (number, needsWatch) = state.withLock { state -> (Int, Bool) in
            state.lastNumber += 1
            let hasSlot = state.downloads.count < slotCount
            state.downloads.append(
                Download(
                    number: state.lastNumber, progressAt: now, permit: hasSlot ? nil : permit, abort: abort))
            return (state.lastNumber, !hasSlot && !exchange(&state.isWatched, with: true))
        }
        if needsWatch { startThread { [self] in watch() } }
        let entry = Permit { [self] in remove(number) }
        return { [self] in
            let piece = withExtendedLifetime(entry) { next() }
            recordProgress(of: number)
            return piece
        }
    }

    private func recordProgress(of number: Int) {
        let now = clock()
        state.withLock { state in
            guard let index = state.downloads.firstIndex(where: { $0.number == number }) else { return }
            state.downloads[index].progressAt = now
        }
    }

    private func remove(_ number: Int) {
        // Return the permits, so that they are released outside the lock.
        _ = state.withLock { state -> [Permit?] in
            guard let index = state.downloads.firstIndex(where: { $0.number == number }) else { return [] }
            let ended = state.downloads.remove(at: index)
            guard state.downloads.count >= slotCount else { return [ended.permit] }
            return [ended.permit, state.downloads[slotCount - 1].permit.take()]
        }
    }

    /// Aborts one stalled download for each download that waits for a slot, starting with those that have
    /// been stalled the longest.
    func abortStalled() {
        let now = clock()
        let stalled = state.withLock { state -> [Download] in
            let stalled = state.downloads.filter { now - $0.progressAt >= Self.patience }
                .sorted { ($0.progressAt, $0.number) < ($1.progressAt, $1.number) }
            return Array(stalled.prefix(max(state.downloads.count - slotCount, 0)))
        }
        for download in stalled {
            download.abort()
            remove(download.number)
        }
    }

    /// Runs on a separate thread while any download waits for a slot.
    private func watch() {
        let timer = ConditionLock(false)
        var isWatched = true
        while isWatched {
            abortStalled()
            _ = timer.wait(until: SystemClock.steady() + .milliseconds(250)) { _ -> Bool? in nil }
            isWatched = state.withLock { state in
                state.isWatched = state.downloads.count > slotCount
                return state.isWatched
            }
        }
    }
}
