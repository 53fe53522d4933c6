import Glibc

/// The results of a batch in the JUnit format, from which CI takes its counts.
struct JUnitReport {
    private let suite: String
    private var testCases = ""
    private(set) var hasFailures = false

    /// The names of the suite and its tests must not need escaping in XML.
    init(suite: String) { self.suite = suite }

    mutating func add(_ name: String, passed: Bool) {
        testCases += #"  <testcase classname="\#(suite)" name="\#(name)""#
        testCases += passed ? "/>\n" : "><failure/></testcase>\n"
        if !passed { hasFailures = true }
    }

    /// - Returns: Whether the file was written. If not, `errno` has the reason.
    func write(to path: String) -> Bool {
        guard let file = fopen(path, "w") else { return false }
        let isWritten = fputs("<testsuite name=\"\(suite)\">\n\(testCases)</testsuite>\n", file) >= 0
        return fclose(file) == 0 && isWritten
    }
}
