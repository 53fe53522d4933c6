import Glibc

/// The texts of the system's error numbers.
package enum SystemError {
    /// As Go writes it: the C library's text, beginning in lower case.
    package static func text(_ number: Int32) -> String {
        guard let text = strerror(number).map({ String(cString: $0) }) else { return "errno \(number)" }
        return text.prefix(1).lowercased() + text.dropFirst()
    }

    /// Ends a program that cannot start because the machine refuses it something. That is no bug, and so no crash.
    package static func exit(_ action: String, _ number: Int32) -> Never {
        Descriptor.write(Array("error: \(action): \(text(number))\n".utf8), on: 2)
        _exit(1)
    }
}
