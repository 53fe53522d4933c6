/// Access to the files that a configuration refers to. The caller injects it, so that the modules that use it
/// do no I/O of their own.
package struct FileAccess: Sendable {
    /// Why a file could not be read or a pattern could not be used.
    package struct Failure: Error, Sendable, Equatable {
        /// Go's error message, `open PATH: no such file or directory`, `syntax error in pattern`.
        package let text: String
        /// Whether there is no such file, rather than one that cannot be read.
        package let isMissing: Bool

        package init(_ text: String, isMissing: Bool = false) {
            (self.text, self.isMissing) = (text, isMissing)
        }
    }

    package let read: @Sendable (_ path: String) throws(Failure) -> [UInt8]
    /// The paths that match a glob pattern. Sorted.
    package let glob: @Sendable (_ pattern: String) throws(Failure) -> [String]

    package init(
        read: @escaping @Sendable (_ path: String) throws(Failure) -> [UInt8],
        glob: @escaping @Sendable (_ pattern: String) throws(Failure) -> [String]
    ) {
        self.read = read
        self.glob = glob
    }
}
