/// One slot of a concurrency limit. The slot is freed when this object is deallocated. That may start other
/// work, so do not release a permit while holding a lock.
final class Permit: Sendable {
    private let giveBack: @Sendable () -> Void

    init(giveBack: @escaping @Sendable () -> Void) { self.giveBack = giveBack }

    deinit { giveBack() }
}
