/// A place under a limit. It is given back when this object is released, which may start other work: release
/// it outside of locks.
final class Permit: Sendable {
    private let giveBack: @Sendable () -> Void

    init(giveBack: @escaping @Sendable () -> Void) { self.giveBack = giveBack }

    deinit { giveBack() }
}
