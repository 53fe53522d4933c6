public import AMText

/// A value that several threads share. It is accessed only under its lock, and threads can wait for its
/// changes.
@usableFromInline
package final class ConditionLock<State: Sendable>: @unchecked Sendable {
    // Safe: `state` is accessed only with the lock held, and a condition is made for use by many threads.
    @usableFromInline var state: State
    @usableFromInline let condition = Condition()

    @inlinable
    package init(_ state: State) { self.state = state }

    /// Reads the state, or changes it in a way that no thread waits for.
    @inlinable
    package func withLock<Value>(_ body: (inout State) throws -> Value) rethrows -> Value {
        try locked { try body(&state) }
    }

    /// Runs `body` with the lock held, but does not pass `state` to it. A body that calls `Condition.pause`
    /// must not hold `state` as `inout`. Swift assumes that nobody else changes an `inout` value, so
    /// optimized code would miss what other threads write during the pause.
    @inlinable
    func locked<Value>(_ body: () throws -> Value) rethrows -> Value {
        condition.lock()
        defer { condition.unlock() }
        return try body()
    }

    /// Changes the state and wakes all waiting threads.
    @inlinable
    package func change<Value>(_ body: (inout State) -> Value) -> Value {
        defer { condition.broadcast() }
        return withLock(body)
    }

    /// Changes the state and wakes one thread. All waiting threads must wait for the same condition.
    @inlinable
    package func changeAndWakeOne<Value>(_ body: (inout State) -> Value) -> Value {
        defer { condition.signal() }
        return withLock(body)
    }

    /// Waits until `body` returns a value other than nil. `body` runs at once, and again after each change.
    @inlinable
    package func wait<Value>(_ body: (inout State) -> Value?) -> Value {
        locked {
            while true {
                if let value = body(&state) { return value }
                condition.pause(until: nil)
            }
        }
    }

    /// Waits until `body` returns a value or the deadline passes. If `end` is nil, there is no deadline.
    /// - Returns: The value, or nil on timeout.
    @inlinable
    package func wait<Value>(until end: SteadyTime?, _ body: (inout State) -> Value?) -> Value? {
        locked {
            while true {
                if let value = body(&state) { return value }
                if Condition.isDue(end) { return nil }
                condition.pause(until: end?.nanoseconds)
            }
        }
    }
}

/// For objects that keep the shared state in properties of their own.
extension ConditionLock where State == Void {
    package convenience init() { self.init(()) }

    /// Runs `body` with the lock held.
    @inlinable
    package func inside<Value>(_ body: () throws -> Value) rethrows -> Value {
        try locked(body)
    }

    /// Waits for `broadcast`. The lock must be held. `steady` is the deadline, in nanoseconds of the steady
    /// clock. The wait may end earlier, so callers must check their condition again.
    package func wait(until steady: Int64?) { condition.pause(until: steady) }

    /// Wakes one waiting thread.
    package func signal() { condition.signal() }
    /// Wakes all waiting threads.
    package func broadcast() { condition.broadcast() }
}
