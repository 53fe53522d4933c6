import AMText

/// The timer behind `Tasks.sleep`: one thread that resumes each sleeping task at its deadline.
final class SleepingTasks: Sendable {
    private struct State {
        var sleepers: [Int: (end: SteadyTime, task: CheckedContinuation<Void, Never>)] = [:]
        var lastNumber = 0
        /// When the thread looks at the sleepers next, or nil if no task sleeps.
        var checkAt: SteadyTime?
        var hasThread = false
    }

    /// The minimum interval between two checks, each of which scans all sleepers.
    private static let resolution = GoDuration.milliseconds(10)

    private let state = ConditionLock(State())

    /// Starts the thread, unless it is already running.
    func prepare() {
        if state.withLock({ exchange(&$0.hasThread, with: true) }) { return }
        SystemThread.detached { self.run() }
    }

    /// Returns a unique number, which identifies one sleep in `sleep(as:until:isOver:)` and `resume`.
    func newNumber() -> Int {
        state.withLock { state in
            state.lastNumber += 1
            return state.lastNumber
        }
    }

    /// Returns at `end`, or as soon as the task is cancelled.
    func sleep(until end: SteadyTime) async { await sleep(as: newNumber(), until: end) { false } }

    /// Like `sleep(until:)`, but `resume` also ends the sleep.
    /// - Parameter isOver: Checked once the sleep is registered. If it returns true, the sleep ends at once.
    ///   This covers a call of `resume` that came too early.
    func sleep(as number: Int, until end: SteadyTime, isOver: () -> Bool) async {
        prepare()
        await withTaskCancellationHandler {
            await withCheckedContinuation { task in
                state.change { state in
                    state.sleepers[number] = (end, task)
                    state.checkAt = min(state.checkAt ?? end, end)
                }
                if Task.isCancelled || isOver() { resume(number) }
            }
        } onCancel: {
            resume(number)
        }
    }

    func resume(_ number: Int) {
        state.withLock { $0.sleepers.removeValue(forKey: number) }?.task.resume()
    }

    private func run() {
        while true {
            let time = state.wait { $0.checkAt }
            let earlier = state.wait(until: time) { $0.checkAt == time ? nil : $0.checkAt }
            if earlier == nil { resumeDue() }
        }
    }

    private func resumeDue() {
        let now = SystemClock.steady()
        let due = state.withLock { state in
            let next = state.sleepers.values.lazy.map(\.end).filter { $0 > now }.min()
            state.checkAt = next.map { max($0, now + Self.resolution) }
            return state.sleepers.filter { $0.value.end <= now }.keys.sorted()
        }
        for number in due { resume(number) }
    }
}
