public import AMText
import Glibc

/// A mutex with its condition variable.
@usableFromInline
final class Condition {
    private let mutex: UnsafeMutablePointer<pthread_mutex_t>
    private let condition: UnsafeMutablePointer<pthread_cond_t>

    @usableFromInline init() {
        mutex = .allocate(capacity: 1)
        condition = .allocate(capacity: 1)
        pthread_mutex_init(mutex, nil)
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        // Use the monotonic clock, so that a jump of the wall clock does not move a deadline. The monotonic
        // clock stops while the machine is suspended, and a condition variable cannot use `CLOCK_BOOTTIME`
        // instead. So `waitSpan` splits a long wait into short ones.
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(condition, &attributes)
        pthread_condattr_destroy(&attributes)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    @usableFromInline func lock() { pthread_mutex_lock(mutex) }
    @usableFromInline func unlock() { pthread_mutex_unlock(mutex) }
    @usableFromInline func signal() { pthread_cond_signal(condition) }
    @usableFromInline func broadcast() { pthread_cond_broadcast(condition) }
    @usableFromInline static func isDue(_ end: SteadyTime?) -> Bool { SystemClock.isDue(end) }

    /// Waits for a change. The lock must be held. `steady` is the deadline, in nanoseconds of the steady
    /// clock. The wait may end earlier, so callers must check their condition again.
    @usableFromInline func pause(until steady: Int64?) {
        guard let steady else {
            pthread_cond_wait(condition, mutex)
            return
        }
        let span = waitSpan(until: steady, from: SystemClock.steady().nanoseconds)
        let end = SystemClock.nanoseconds(CLOCK_MONOTONIC) + span
        var moment = timespec(tv_sec: Int(end / 1_000_000_000), tv_nsec: Int(end % 1_000_000_000))
        pthread_cond_timedwait(condition, mutex, &moment)
    }
}

/// Returns the length of one wait on a condition variable, in nanoseconds. Its clock stops while the machine
/// is suspended, so a single long wait would end too late. The time is therefore checked again after a
/// second, or after a minute if the deadline is more than half an hour away.
func waitSpan(until end: Int64, from now: Int64) -> Int64 {
    let (second, rest) = (Int64(1_000_000_000), end <= now ? 0 : end &- now)
    return rest > 1_800 * second ? 60 * second : min(rest, second)
}
