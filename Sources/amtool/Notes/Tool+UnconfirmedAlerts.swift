import AMClient
import AMText

// What `amtool alert query` tells a person about unconfirmed alerts, which API v2 lists as active.
extension Tool {
    /// Returns those of `alerts` that are unconfirmed. It returns none if no person reads the output, or if the
    /// lookup fails, as it does at an Alertmanager.
    func lookUpUnconfirmed(among alerts: [APIAlert], of query: AlertQuery, _ client: AlertmanagerClient) async
        -> [APIUnconfirmedAlert]
    {
        guard !alerts.isEmpty, options.output != .json, showsNotes || system.isTerminal(1) else { return [] }
        let listed: Set<String> = Set(alerts.map(\.fingerprint))
        return await lookUp { (report: (APIUnconfirmedAlert) -> Void) in
            for one in try await client.unconfirmedAlerts(query) where listed.contains(one.alert.fingerprint)
            {
                report(one)
            }
        }
    }

    func noteUnconfirmed(_ unconfirmed: [APIUnconfirmedAlert]) {
        guard !unconfirmed.isEmpty else { return }
        let last: APITime? = unconfirmed.compactMap(\.resolvesAt).max { $0.moment < $1.moment }
        let end: String? = last.map { originalFormats.date($0) }
        if unconfirmed.count == 1 {
            note("Note: 1 alert is unconfirmed. " + OutputFormats.noLongerSent(resolvingAt: end))
        } else {
            note(
                "Note: \(CountTable.grouped(unconfirmed.count)) alerts are unconfirmed. No longer sent. "
                    + "They resolve \(end.map { "by " + $0 } ?? "soon") unless they are sent again.")
        }
        note(
            "After a rule was changed or deleted, amtool alert resolve --unconfirmed MATCHERS clears its alerts."
        )
    }
}
