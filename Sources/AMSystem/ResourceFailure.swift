/// The system denied a thread, a file descriptor or memory.
package struct ResourceFailure: Error, Sendable {
    private let action: String
    private let number: Int32

    /// - Parameters:
    ///   - action: The start of the message, such as `cannot start a thread`.
    ///   - number: The system's error number.
    package init(_ action: String, _ number: Int32) {
        self.action = action
        self.number = number
    }

    package var text: String { "\(action): \(SystemError.text(number))" }

    /// Ends a program that needs the resource to start. A library throws the failure instead.
    package func exit() -> Never { SystemError.exit(action, number) }
}
