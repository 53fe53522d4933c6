internal import AMText

/// A manual page in the table of alerts.
package struct StoredPage: Sendable {
    package let slot: AlertSlot
    package let alert: Alert
    package let id: String

    /// Returns all stored pages, sorted by slot: those that fire or were raised within `ManualPage.lifetime`.
    package static func all(in alerts: Chunked<AlertSlot, Alert?>, _ texts: LabelTexts) -> [StoredPage] {
        guard let name = texts.find(name: ManualPage.idLabel) else { return [] }
        let slots = texts.names[Int(name)].labels.flatMap { texts.entries[Int($0)].slots }
        return Set(slots).sorted().compactMap { slot in
            guard let alert = alerts[slot], texts.isManualPage(alert.labels) else { return nil }
            return StoredPage(
                slot: slot, alert: alert, id: texts.value(of: ManualPage.idLabel, in: alert.labels))
        }
    }
}

extension LabelTexts {
    /// Decodes the labels only if they have the ID, which ordinary alerts lack.
    func isManualPage(_ run: LabelRun) -> Bool {
        label(named: ManualPage.idLabel, in: run) != nil && set(run).isManualPage
    }
}

extension Tables {
    /// Whether an alert is a manual page that was raised within `ManualPage.lifetime`. Such a page stays in
    /// the table even if it is resolved, so that a late retry of its request does not raise it again.
    func isRecentPage(_ slot: AlertSlot, at now: Timestamp) -> Bool {
        labels.texts.isManualPage(alerts[slot].labels)
            && now < alerts[slot].times.startsAt + ManualPage.lifetime
    }
}
