package import AMText

/// A value that arrives later, or never. Each waiting task has its own deadline.
package final class Promise<Value: Sendable>: Sendable {
    private struct State {
        var value: Value?
        /// The `SleepingTasks` numbers of the tasks that wait for the value.
        var sleepers: Set<Int> = []
        var observers: [@Sendable (Value) -> Void] = []
    }

    private let state = ConditionLock(State())

    package init() {}

    /// Passes the value to all that wait for it. Call it once.
    package func fulfil(_ value: Value) {
        let before = state.withLock { state in
            defer { state = State(value: value) }
            return state
        }
        for number in before.sleepers.sorted() { Tasks.sleepers.resume(number) }
        for observer in before.observers { observer(value) }
    }

    /// Waits for the value.
    /// - Returns: Nil if `end` came first, or the task was cancelled.
    package func value(until end: SteadyTime) async -> Value? {
        if let value = state.withLock({ $0.value }) { return value }
        let number = Tasks.sleepers.newNumber()
        state.withLock { _ = $0.sleepers.insert(number) }
        await Tasks.sleepers.sleep(as: number, until: end) { state.withLock { $0.value != nil } }
        return state.withLock { state in
            state.sleepers.remove(number)
            return state.value
        }
    }

    /// Calls a closure with the value: immediately, or later on the thread that fulfils the promise.
    package func observe(_ observer: @escaping @Sendable (Value) -> Void) {
        let value = state.withLock { state in
            if state.value == nil { state.observers.append(observer) }
            return state.value
        }
        if let value { observer(value) }
    }
}
