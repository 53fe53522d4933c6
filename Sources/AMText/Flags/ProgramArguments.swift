import CArguments

/// The arguments of the process. Replaces `CommandLine.arguments`, which is empty if /proc is missing or a
/// preloaded library has set an environment variable.
package enum ProgramArguments {
    /// All arguments; the first is the program's name.
    package static var all: [String] {
        (0..<am_argument_count()).compactMap { am_argument($0).map { String(cString: $0) } }
    }
}
