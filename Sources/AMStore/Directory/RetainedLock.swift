import AMSystem
import Glibc

/// Keeps the storage directory locked after the journal has closed. A server that waits for the lock starts
/// as soon as it is free, so its holder must first close the history and its ports too.
package final class RetainedLock: Sendable {
    private struct State {
        var descriptor: CInt?
        var isReleased: Bool = false
    }

    private let state: ConditionLock<State> = ConditionLock(State())

    package init() {}

    deinit { release() }

    /// Takes over the locked file of one journal. If the disk has hung, that may happen after `release`.
    func adopt(_ descriptor: CInt) {
        let isLate: Bool = state.withLock { state in
            if !state.isReleased { state.descriptor = descriptor }
            return state.isReleased
        }
        if isLate { close(descriptor) }
    }

    /// Unlocks the directory now, or when the journal closes if it is still open.
    package func release() {
        let descriptor: CInt? = state.withLock { state in
            state.isReleased = true
            return state.descriptor.take()
        }
        if let descriptor { close(descriptor) }
    }
}
