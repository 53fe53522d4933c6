import AMCore

/// Describes the alerts that a silence matches.
enum MatchCount {
    private static let maxNames: Int = 2

    /// `45 alerts match now (5 critical): A, B and 2 more names.` The most frequent names come first.
    static func text(of alerts: [LabelSet]) -> String {
        if alerts.isEmpty { return "No alerts match now." }
        var text: String =
            alerts.count == 1 ? "1 alert matches now" : "\(CountTable.grouped(alerts.count)) alerts match now"
        let critical: Int = alerts.count { Severity($0["severity"] ?? "") == .critical }
        if critical > 0 { text += " (\(CountTable.grouped(critical)) critical)" }
        var counts: [String: Int] = [:]
        for name in alerts.compactMap({ $0["alertname"] }) { counts[name, default: 0] += 1 }
        let names: [String] = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
        if !names.isEmpty { text += ": " + names.prefix(maxNames).joined(separator: ", ") }
        let more: Int = names.count - maxNames
        if more > 0 { text += " and \(CountTable.grouped(more)) more \(more == 1 ? "name" : "names")" }
        return text + "."
    }
}
