import AMSystem
import AMText
import Synchronization

/// Lets the thread of a long read offer its core to other threads at short intervals.
///
/// A lower priority is not enough: Linux lets a running thread go on until its next tick, which may be 4 ms
/// away, and a POST changes threads four times.
final class ReaderYield: Sendable {
    static let interval = GoDuration(nanoseconds: 150_000)
    /// Whoever keeps the core longer than this is not serving a small request.
    static let longestAbsence = GoDuration.milliseconds(2)

    private let clock: @Sendable () -> SteadyTime
    private let offerCore: @Sendable () -> Void
    private let dueAt: Mutex<SteadyTime>

    init(
        clock: @escaping @Sendable () -> SteadyTime = SystemClock.steady,
        offerCore: @escaping @Sendable () -> Void = SystemThread.offerCore
    ) {
        (self.clock, self.offerCore) = (clock, offerCore)
        dueAt = Mutex(clock() + Self.interval)
    }

    /// Call this often.
    @Sendable func pause() {
        let start = clock()
        guard dueAt.withLock({ $0 <= start }) else { return }
        offerCore()
        let end = clock()
        // Beside a busy process, the read keeps the core for as long as it has lost it. It would starve
        // otherwise.
        let absence = end - start
        dueAt.withLock { $0 = end + (absence > Self.longestAbsence ? absence : Self.interval) }
    }
}
