import AMText

extension AlertmanagerView {
    /// Whether a log entry that lists an alert as firing is about the alert's current incident.
    ///
    /// A `startsAt` after the entry usually continues the incident, for example after a restart of the sender.
    /// But some recurrences are owed a page, and the log shows that only after the next flush.
    func isAboutCurrentIncident(_ entry: LogEntry, of alert: Alert, in group: Group, at now: Timestamp)
        -> Bool
    {
        let (beganAt, notifiedAt) = (alert.times.beganAt, entry.timestamp)
        if beganAt <= notifiedAt { return true }
        let route = routes.entries[group.route]
        // The entry is too old to prevent a page, as after a weekend's downtime.
        if beganAt - notifiedAt > route.route.repeatInterval { return false }
        // The running flush may be reporting the alert as resolved, and amends the entry only when it ends.
        if let flushStart = flushStart(of: group), flushStart < beganAt { return false }
        // A new start may restart the escalation, so that its steps and delayed integrations page again.
        let participant = settings.schedule(named: route.receiver.name)?.participant(at: now)
        let own = participant.map(route.recipient) ?? route.receiver
        let isPagedFirst = own.integrations.contains {
            $0.after == .zero && IntegrationID($0, of: own) == entry.key.integrationID
        }
        guard isPagedFirst else { return false }
        // Somebody had acknowledged or silenced the earlier incident.
        if AlertMarks(of: alert, among: silences, at: now).refiredAt > notifiedAt { return false }
        let end = IncidentEnd(
            hiddenBy: alert.silences, among: silences, before: alert.times.startsAt, at: now)
        return end?.applies(toEntryOf: notifiedAt, pagesEachIncident: false) != true
    }
}
