/// The comparison of this build with the previous release.
///
/// Ratios to Alertmanager vary too much between runs to show a loss of 10 %, so the two builds are compared
/// directly, in pairs of runs.
struct Regressions {
    /// The number of pairs after which a row counts as worse. One of two equal builds loses all of them once
    /// in 64 times.
    static let pairsToConfirm = 6
    private static let toleratedRatio = 1.05

    /// For each scenario, the runs of this build and of the previous release.
    var pairs: [String: [(current: Figures, previous: Figures)]] = [:]

    /// The rows that are worse in every pair, and by more than 5 % in the median.
    var worseRows: [Row] { Row.all.filter(isWorse) }

    /// Whether a row of a scenario looks worse, in too few pairs to rule out noise.
    func needsAnotherPair(of scenario: String) -> Bool {
        pairs[scenario, default: []].count < Self.pairsToConfirm
            && worseRows.contains { $0.scenario == scenario }
    }

    /// A table in Markdown.
    var table: String {
        let head = """
            | measured | this build | previous release | cost | pairs |
            | --- | ---: | ---: | ---: | ---: |

            """
        return head + Row.all.compactMap(line).joined()
    }

    private func line(_ row: Row) -> String? {
        let values = values(of: row)
        guard !values.isEmpty else { return nil }
        let cells = [
            row.text, Report.cell(values.map(\.current), row.unit),
            Report.cell(values.map(\.previous), row.unit),
            Report.cell(ratios(of: row), "×") + (isWorse(row) ? " **worse**" : ""), String(values.count),
        ]
        return "| " + cells.joined(separator: " | ") + " |\n"
    }

    private func isWorse(_ row: Row) -> Bool {
        let ratios = ratios(of: row)
        return ratios.median > Self.toleratedRatio && ratios.allSatisfy { $0 > 1 }
    }

    /// Two results of 0, such as the bytes written to a file system in memory, have the ratio 1.
    private func ratios(of row: Row) -> [Double] {
        values(of: row).map { $0.current == $0.previous ? 1 : $0.current / $0.previous }
    }

    private func values(of row: Row) -> [(current: Double, previous: Double)] {
        pairs[row.scenario, default: []].compactMap { pair in
            guard let current = pair.current[row.figure], let previous = pair.previous[row.figure] else {
                return nil
            }
            return (current, previous)
        }
    }
}
