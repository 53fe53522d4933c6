import AMSystem
import AMText

/// Runs file system calls with a timeout, for threads that must not block when a volume hangs. The calls run
/// one at a time on a separate thread. While a call is overdue, further calls return nil immediately.
final class BoundedCalls: Sendable {
    /// The deadline of the call in progress, or nil if there is none.
    private let dueAt = ConditionLock<SteadyTime?>(nil)
    private let thread = ThreadPool(count: 1, idleLimit: .minutes(5))
    private let patience: GoDuration

    init(patience: GoDuration = .seconds(2)) { self.patience = patience }

    deinit { thread.stop() }

    /// Returns the result of a call, or nil if this call or the previous one times out.
    func result<Value: Sendable>(of call: @escaping @Sendable () -> Value) -> Value? {
        let end = SystemClock.steady() + patience
        let isStarted = dueAt.wait(until: end) { due -> Bool? in
            guard due == nil else { return SystemClock.isDue(due) ? false : nil }
            due = end
            return true
        }
        guard isStarted == true else { return nil }
        let result = ConditionLock<Value?>(nil)
        thread.run { [dueAt] in
            let value = call()
            dueAt.change { $0 = nil }
            result.change { $0 = value }
        }
        return result.wait(until: end) { $0 }
    }
}
