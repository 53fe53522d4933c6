import AMCore
import AMText

/// Explains what a configuration does with an alert: its routes, which receivers they notify and when, and
/// the inhibition rules that concern it.
struct AlertExplanation {
    let settings: Settings
    let labels: LabelSet

    var text: String {
        var out = "Matching routes:\n" + RouteTable(settings).drawing(matching: labels) + "\nNotifications:\n"
        out += StandaloneRouter(settings).match(labels).map { " - \(summary(of: $0))\n" }.joined()
        let rules = inhibition
        if !rules.isEmpty { out += "\nInhibition:\n" + rules.map { " - \($0)\n" }.joined() }
        return out
    }

    private func summary(of entry: RouteTable.Entry) -> String {
        let route = entry.route
        let line = "\(route.receiver): in the group \(route.groupBy.groupLabels(of: labels)); \(route.timing)"
        let sendsNothing =
            entry.receiver.integrations.isEmpty && settings.schedule(named: route.receiver) == nil
        return sendsNothing ? line + "\n   " + Self.withoutIntegrations(route.receiver) : line
    }

    static func withoutIntegrations(_ receiver: String) -> String {
        "\(receiver) has no integrations, so nothing is sent to it"
    }

    /// Source: inhibit/inhibit.go Mutes.
    private var inhibition: [String] {
        var out: [String] = []
        for (index, rule) in settings.inhibitRules.enumerated() {
            let name = "rule \(index + 1)" + (rule.name.isEmpty ? "" : " (\(rule.name))")
            let same = rule.equal.isEmpty ? "" : " and have the same \(rule.equal.joined(separator: ", "))"
            if rule.target.mutes(labels) {
                out.append("\(name): inhibited while alerts fire that match \(rule.source.listText)\(same)")
            }
            if rule.source.matches(labels), !labels.isManualPage {
                out.append(
                    "\(name): while it fires, inhibits alerts that match \(rule.target.listText)\(same)")
            }
        }
        return out
    }
}
