internal import AMText

/// The summary in a handover notice: who takes over until when, and how many alerts are firing.
struct HandoverSummary {
    /// `acknowledged` is a part of `firing`, and `unconfirmed` is not.
    private typealias Counts = (firing: Int, acknowledged: Int, unconfirmed: Int)

    static let timeLayout = "Mon 2 Jan 15:04 MST"

    /// The end of the shift, or nil if no handover follows within `Schedule.horizon`.
    let end: Timestamp?
    private let notice: HandoverNotice
    /// The time zone of the rotation in which the shift begins.
    private let zone: Zone
    private let counts: Counts

    init(_ notice: HandoverNotice, of schedule: Schedule, _ tables: Tables, at now: Timestamp) {
        self.notice = notice
        end = schedule.handover(after: notice.since, until: notice.since + Schedule.horizon)
        zone = schedule.zone(at: notice.since)
        counts = notice.isReminder ? (0, 0, 0) : Self.countAlerts(for: notice.onCall, tables, at: now)
    }

    /// For example:
    /// `two takes over rota from one until Mon 19 Jan 09:00 CET. 2 alerts fire, 1 is acknowledged.`
    var text: String {
        let layout = GoTimeLayout(Self.timeLayout)
        let until = end.map { " until " + layout.format($0, in: zone) } ?? ""
        let shift = "\(notice.onCall) from \(notice.previous)"
        return notice.isReminder
            ? "On \(layout.format(notice.since, in: zone)), \(notice.participant) will take over \(shift)\(until)."
            : "\(notice.participant) takes over \(shift)\(until). \(alerts)."
    }

    private var alerts: String {
        guard counts.unconfirmed > 0 else { return firingAlerts }
        let isOne: Bool = counts.unconfirmed == 1
        let state: String = "\(isOne ? "is" : "are") unconfirmed: no longer sent, but not resolved"
        // Do not say "No alert fires" here: during a restart of Prometheus, an outage has only unconfirmed alerts.
        return counts.firing == 0
            ? "\(counts.unconfirmed) \(isOne ? "alert" : "alerts") \(state)"
            : "\(firingAlerts). \(counts.unconfirmed) more \(state)"
    }

    private var firingAlerts: String {
        switch (counts.firing, counts.acknowledged) {
        case (0, _): "No alert fires"
        case (1, 0): "1 alert fires and is not acknowledged"
        case (1, _): "1 alert fires and is acknowledged"
        case (let firing, 0): "\(firing) alerts fire, none is acknowledged"
        case (let firing, 1): "\(firing) alerts fire, 1 is acknowledged"
        case (let firing, let acknowledged): "\(firing) alerts fire, \(acknowledged) are acknowledged"
        }
    }

    /// Counts the unmuted alerts on the routes that have `name` as their receiver or in an escalation
    /// step.
    private static func countAlerts(for name: String, _ tables: Tables, at now: Timestamp) -> Counts {
        let isCounted = tables.routes.entries.map { entry in
            entry.recipients.contains { $0.name.sameBytes(as: name) }
                && tables.settings.intervals(muting: entry.route, at: now).isEmpty
        }
        var slots = Set<AlertSlot>()
        tables.groups.slots.forEach { _, group in
            if let group, isCounted[group.route] { slots.formUnion(group.alerts) }
        }
        var counts: Counts = (0, 0, 0)
        // any order, they are only counted
        for slot in slots where !tables.isResolved(slot, at: now) {
            let muting = AlertMarks(of: slot, notifiesUnmuted: false, tables, at: now).muting
            guard !muting.isSilenced, tables.inhibitor(of: slot, at: now) == nil else { continue }
            if tables.life(of: slot, at: now) == .unconfirmed {
                counts.unconfirmed += 1
                continue
            }
            counts.firing += 1
            if muting.acknowledgedBy != nil { counts.acknowledged += 1 }
        }
        return counts
    }
}

extension Schedule {
    /// The time zone of the rotation that is in effect.
    func zone(at moment: Timestamp) -> Zone { rotations[rotation(at: moment)].zone }
}

extension HandoverNotice {
    /// The alert as it is sent, with its summary. That is also its description, which is all that many templates print.
    func summarizedAlert(of schedule: Schedule, _ tables: Tables, at now: Timestamp) -> NotifiedAlert {
        func annotations(_ text: String) -> LabelSet { ["summary": text, "description": text] }
        if case .change(let summary) = kind { return alert(annotations: annotations(summary)) }
        let summary = HandoverSummary(self, of: schedule, tables, at: now)
        return alert(annotations: annotations(summary.text), until: summary.end)
    }
}
