/// The page of the manual that has the figures of a run between two marks.
struct BenchmarkPage {
    private static let start = "<!-- written by ambench from here on -->"
    private static let end = "<!-- written by ambench up to here -->"

    private let path: String

    /// Checks the page at once, so that a mistake shows before the benchmarks run.
    /// - Throws: If the page lacks the marks.
    init(_ path: String) throws(BenchError) {
        self.path = path
        _ = try text(with: "")
    }

    func write(_ figures: String) throws(BenchError) {
        try ServerProcess.write(try text(with: figures), to: path)
    }

    private func text(with figures: String) throws(BenchError) -> String {
        let old = TextFile.read(path)
        guard let start = old.firstRange(of: Self.start), let end = old.firstRange(of: Self.end),
            start.upperBound <= end.lowerBound
        else { throw BenchError("\(path) lacks the lines \(Self.start) and \(Self.end)") }
        return old[..<start.upperBound] + "\n\n" + figures + "\n" + old[end.lowerBound...]
    }
}
