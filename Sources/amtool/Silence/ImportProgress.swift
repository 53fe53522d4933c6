/// The progress of an import, in one line of a terminal that is redrawn.
struct ImportProgress {
    /// The minimum time between two redraws, in nanoseconds.
    private static let redrawInterval: UInt64 = 100_000_000
    /// Returns to the start of the line and clears it.
    private static let erasure = "\r\u{1B}[K"

    let total: Int
    let isShown: Bool
    let startedAt: UInt64
    /// Finished silences, including known and failed ones.
    private(set) var done = 0
    /// Silences that the server had already.
    private(set) var known = 0
    private(set) var failures = 0
    private var isDrawn = false
    private var drawnAt: UInt64 = 0

    init(total: Int, isShown: Bool, startedAt: UInt64) {
        self.total = total
        self.isShown = isShown
        self.startedAt = startedAt
    }

    /// Counts a silence that the server had already.
    mutating func wasKnown() {
        known += 1
        done += 1
    }

    /// Counts a silence that was posted.
    mutating func ended(failed: Bool) {
        if failed { failures += 1 }
        done += 1
    }

    /// Returns the escape sequence that clears the line before other output, or nil if no line is drawn.
    mutating func erase() -> String? {
        guard isDrawn else { return nil }
        isDrawn = false
        return Self.erasure
    }

    /// The line, if it is time to redraw it.
    /// - Parameter now: The time in nanoseconds, on the same clock as `startedAt`.
    mutating func draw(at now: UInt64) -> String? {
        guard isShown, done < total, now >= drawnAt &+ Self.redrawInterval || drawnAt == 0 else { return nil }
        drawnAt = now
        isDrawn = true
        var line = "\(done) of \(total) silences"
        if failures > 0 { line += ", \(failures) failed" }
        let seconds = Double(now &- startedAt) / 1e9
        let posted = done - known
        if seconds > 1, posted > 0 {
            line += ", \(Int(Double(total - done) * seconds / Double(posted)) + 1)s left"
        }
        return Self.erasure + line
    }

    /// The final line.
    func summary(at now: UInt64) -> String {
        let tenths = (now &- startedAt) / 100_000_000
        return "\(done - known - failures) imported, \(known) there already, \(failures) failed, of \(total) "
            + "silences in \(tenths / 10).\(tenths % 10)s"
    }
}
