internal import Synchronization

/// A value that is computed when a thread first reads it.
package final class LazyValue<Value: Sendable>: Sendable {
    private enum State {
        case unmade(@Sendable () -> Value)
        case made(Value)
    }

    private let state: Mutex<State>

    /// `make` must not read the value. What it captures is released once the value is made.
    package init(_ make: @escaping @Sendable () -> Value) { state = Mutex(.unmade(make)) }

    package var value: Value {
        state.withLock { state in
            switch state {
            case .made(let value): return value
            case .unmade(let make):
                let value = make()
                state = .made(value)
                return value
            }
        }
    }
}
