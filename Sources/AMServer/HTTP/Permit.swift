/// One slot of a concurrency limit. The slot is freed when this object is deallocated. That may start other
/// work, so do not release a permit while holding a lock.
final class Permit: Sendable {
    private let release: @Sendable () -> Void

    init(release: @escaping @Sendable () -> Void) { self.release = release }

    deinit { release() }
}
