/// Lets threads wait for an event that happens once.
package final class Latch: Sendable {
    private let isOpen = ConditionLock(false)

    package init() {}

    /// Marks the event as happened.
    package func open() { isOpen.change { $0 = true } }

    /// Returns once the event has happened.
    package func wait() { isOpen.wait { $0 ? () : nil } }
}
