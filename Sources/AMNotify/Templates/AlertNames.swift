internal import AMModel

/// The names in a group with their counts, such as `Firing: DatabaseDown (1), PodRestarts (12)`. The title of a
/// group shows only common labels, so it has no name if there are several.
enum AlertNames {
    private static let maxListed: Int = 20

    /// Returns a line for the firing alerts and one for the resolved alerts, each with the most urgent name
    /// first. Returns an empty string if all alerts have the same name.
    static func text(of alerts: [NotifiedAlert]) -> String {
        let kinds: [PageSummary.Kind] = PageSummary(alerts).kinds
        guard kinds.contains(where: { $0.name != kinds[0].name }) else { return "" }
        var room: Int = maxListed
        var lines: [String] = []
        for (heading, isResolved) in [("Firing", false), ("Resolved", true)] {
            var names: [String] = []
            var counts: [String: Int] = [:]
            for kind in kinds where (kind.state == .resolved) == isResolved {
                if counts[kind.name] == nil { names.append(kind.name) }
                counts[kind.name, default: 0] += kind.alerts.count
            }
            var items: [String] = names.prefix(room).map {
                "\($0.isEmpty ? "Unnamed" : PageSummary.line($0, limit: 100)) (\(counts[$0] ?? 0))"
            }
            let others: Int = names.dropFirst(room).reduce(0) { $0 + (counts[$1] ?? 0) }
            room -= items.count
            if others > 0 { items.append("\(others) more \(others == 1 ? "alert" : "alerts")") }
            if !items.isEmpty { lines.append("\(heading): \(items.joined(separator: ", "))") }
        }
        return lines.joined(separator: "\n")
    }
}
