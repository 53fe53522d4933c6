import AMSystem
import AMText

/// Makes calls that are quick unless a volume hangs, for threads that must not hang with it. They run one at
/// a time on a thread of their own. While one is overdue, callers go on at once without a result.
final class BoundedCalls: Sendable {
    /// When the call that is under way is overdue; nil: there is none.
    private let dueAt = ConditionLock<SteadyTime?>(nil)
    private let thread = ThreadPool(count: 1, idleLimit: .minutes(5))
    private let patience: GoDuration

    init(patience: GoDuration = .seconds(2)) { self.patience = patience }

    deinit { thread.stop() }

    /// The result of a call; nil: it, or the one before it, takes too long.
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
