package import AMText
import Glibc

/// A value that several threads share. It is accessed only under its lock, and threads can wait for its
/// changes.
package final class ConditionLock<State: Sendable>: @unchecked Sendable {
    // Safe: `state` is accessed only with the lock held. The C objects behind the pointers are made for use
    // by many threads, and live as long as the lock.
    private var state: State
    private let mutex: UnsafeMutablePointer<pthread_mutex_t>
    private let condition: UnsafeMutablePointer<pthread_cond_t>

    package init(_ state: State) {
        self.state = state
        mutex = .allocate(capacity: 1)
        condition = .allocate(capacity: 1)
        pthread_mutex_init(mutex, nil)
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        // A jump of the wall clock must not move the end of a wait. A condition cannot use the clock that
        // goes on during suspend: see `pause`.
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

    /// Reads the state, or changes it in a way that no thread waits for.
    package func withLock<Value>(_ body: (inout State) throws -> Value) rethrows -> Value {
        try locked { try body(&state) }
    }

    /// Holds the lock without an access to the state. An access must not last through a `pause`: it is
    /// exclusive, so optimised code would not read what other threads write meanwhile.
    private func locked<Value>(_ body: () throws -> Value) rethrows -> Value {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        return try body()
    }

    /// Changes the state and wakes all waiting threads.
    package func change<Value>(_ body: (inout State) -> Value) -> Value {
        defer { pthread_cond_broadcast(condition) }
        return withLock(body)
    }

    /// Changes the state and wakes one thread, of several that wait for the same.
    package func changeForOne<Value>(_ body: (inout State) -> Value) -> Value {
        defer { pthread_cond_signal(condition) }
        return withLock(body)
    }

    /// Waits until `body` returns a value. It runs at once and after each change.
    package func wait<Value>(_ body: (inout State) -> Value?) -> Value {
        locked {
            while true {
                if let value = body(&state) { return value }
                pause(until: nil)
            }
        }
    }

    /// Waits until `body` returns a value, at most until a time; nil: without a limit.
    /// Returns: nil if the time has come.
    package func wait<Value>(until end: SteadyTime?, _ body: (inout State) -> Value?) -> Value? {
        locked {
            while true {
                if let value = body(&state) { return value }
                if SystemClock.isDue(end) { return nil }
                pause(until: end?.nanoseconds)
            }
        }
    }

    /// Waits for a change, with the lock held. `steady` is the latest end, in nanoseconds of the steady
    /// clock. The wait may end sooner: callers check their condition again.
    private func pause(until steady: Int64?) {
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

/// For objects that keep the shared state in properties of their own.
extension ConditionLock where State == Void {
    package convenience init() { self.init(()) }

    /// Runs `body` with the lock held.
    package func inside<Value>(_ body: () throws -> Value) rethrows -> Value {
        try locked(body)
    }

    /// Waits for `broadcast`, with the lock held. `steady` is the latest end, in nanoseconds of the steady
    /// clock. The wait may end sooner: callers check their condition again.
    package func wait(until steady: Int64?) { pause(until: steady) }

    /// Wakes one waiting thread.
    package func signal() { pthread_cond_signal(condition) }
    /// Wakes all waiting threads.
    package func broadcast() { pthread_cond_broadcast(condition) }
}

/// The length of one wait for a condition. Unit: nanoseconds. Its clock stops while the machine is suspended,
/// so that a long wait would end too late. No wait is longer than a second; then the time is checked again.
func waitSpan(until end: Int64, from now: Int64) -> Int64 {
    end <= now ? 0 : min(end &- now, 1_000_000_000)
}
