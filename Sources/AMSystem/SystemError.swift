import Glibc

/// The messages for the system's error numbers.
package enum SystemError {
    /// Returns the C library's message with a lowercase first letter, as Go prints it.
    package static func text(_ number: Int32) -> String {
        guard let text = strerror(number).map({ String(cString: $0) }) else { return "errno \(number)" }
        return text.prefix(1).lowercased() + text.dropFirst()
    }

    /// Exits with status 1 because the system denied a resource needed at startup. This is not a bug, so it
    /// does not crash.
    package static func exit(_ action: String, _ number: Int32) -> Never {
        Descriptor.write(Array("error: \(action): \(text(number))\n".utf8), on: 2)
        _exit(1)
    }
}
