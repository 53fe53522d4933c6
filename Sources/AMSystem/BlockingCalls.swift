import AMText

/// Runs calls that may block forever, such as file reads or DNS lookups, on dedicated threads.
///
/// Callers with the same argument share the call in flight. So a call that hangs occupies only one thread,
/// however often it is requested, and does not delay calls with other arguments.
package final class BlockingCalls<Value: Sendable>: Sendable {
    /// The maximum number of calls at a time; further ones wait.
    package static var maxThreads: Int { 256 }

    private let threads = ThreadPool(count: BlockingCalls.maxThreads, idleLimit: .seconds(1))
    private let inFlight = ConditionLock<[String: Promise<Value>]>([:])
    private let call: @Sendable (String) -> Value

    package init(_ call: @escaping @Sendable (String) -> Value) { self.call = call }

    /// Starts a call, unless one with this argument is in progress.
    package func result(for argument: String) -> Promise<Value> {
        let (promise, isNew) = inFlight.withLock { inFlight -> (Promise<Value>, Bool) in
            if let known = inFlight[argument] { return (known, false) }
            let promise = Promise<Value>()
            inFlight[argument] = promise
            return (promise, true)
        }
        guard isNew else { return promise }
        threads.run { [self] in
            let value = call(argument)
            inFlight.withLock { $0[argument] = nil }
            promise.fulfil(value)
        }
        return promise
    }
}
