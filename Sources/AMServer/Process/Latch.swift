import AMSystem

/// Lets threads wait for an event that happens once.
final class Latch: Sendable {
    private let isOpen = ConditionLock(false)

    /// Marks the event as happened.
    func open() { isOpen.change { $0 = true } }

    /// Returns once the event has happened.
    func wait() { isOpen.wait { $0 ? () : nil } }
}
