import AMSystem
import Synchronization

/// Watches the anonymous memory of some processes from a thread of its own. The kernel keeps a peak only of
/// all resident memory.
final class MemoryPeak: Sendable {
    private struct State {
        var peak = 0
        var isStopped = false
    }

    private let state = Mutex(State())

    init(of processes: [Int32]) {
        SystemThread.detached { [self] in
            while !state.withLock({ $0.isStopped }) {
                let largest = processes.map { Memory.status("RssAnon:", of: $0) }.max() ?? 0
                state.withLock { $0.peak = max($0.peak, largest) }
                Clock.pause(milliseconds: 10)
            }
        }
    }

    /// Returns the peak of any one process since the last call, in bytes.
    func take() -> Int { state.withLock { exchange(&$0.peak, with: 0) } }

    func stop() { state.withLock { $0.isStopped = true } }
}
