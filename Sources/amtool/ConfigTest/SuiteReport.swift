import AMConfig
import AMCore
import AMText

/// The results of one suite.
struct SuiteReport: Sendable {
    /// The suite's path, as on the command line.
    var path: String
    /// Why the suite could not run: `FILE:LINE:COLUMN: TEXT`.
    var problems: [String] = []
    var cases: [Case] = []

    /// The result of one test.
    struct Case: Sendable {
        var name: String
        /// `FILE:LINE`.
        var location: String
        /// The differences from the expectations. Empty if the test passed.
        var faults: [String] = []
        /// All sent notifications, one per line.
        var timeline: [String] = []
        /// The number of sent notifications.
        var notifications = 0
        /// The simulated time.
        var simulated = GoDuration.zero
        /// The real duration, in nanoseconds.
        var took: UInt64 = 0
    }

    var failed: Int { cases.count { !$0.faults.isEmpty } }

    /// The exit code: 0 all tests passed, 1 some failed, 2 the suite could not run.
    var code: Int32 { !problems.isEmpty ? 2 : failed > 0 ? 1 : 0 }

    /// The maximum number of label sets in one list.
    private static let maxNamed = 50

    static func list(_ all: [LabelSet]) -> String {
        if all.isEmpty { return "none" }
        let shown = all.prefix(maxNamed).map(\.description).joined(separator: ", ")
        return all.count > maxNamed ? "\(shown) and \(all.count - maxNamed) more" : shown
    }

    static func text(_ window: SuiteClock.Window, _ clock: SuiteClock) -> String {
        window.from == window.to
            ? clock.offset(window.from) : "\(clock.offset(window.from)) to \(clock.offset(window.to))"
    }
}
