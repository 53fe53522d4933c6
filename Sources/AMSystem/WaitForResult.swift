/// Calls a function that reports its result on another thread, and waits for the result.
package func waitForResult<Value: Sendable>(_ start: (@escaping @Sendable (Value) -> Void) -> Void) -> Value {
    let result = ConditionLock<Value?>(nil)
    start { value in result.change { $0 = value } }
    return result.wait { $0 }
}
