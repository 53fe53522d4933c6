package import AMText

/// The silences and the alert that suppress an alert, if any.
package struct AlertStatus: Sendable, Equatable {
    /// The ids of the active silences that match the alert, and of the acknowledgements that apply to it, in
    /// the order of creation.
    package var silencedBy: [String] = []
    /// The alert that inhibits it.
    package var inhibitedBy: Fingerprint?
    /// The author of the latest acknowledgement that applies to the alert.
    package var acknowledgedBy: String?
    /// When that acknowledgement began.
    package var acknowledgedAt = Timestamp.zero
    /// Whether an ordinary silence is among `silencedBy`.
    package var isSilenced = false

    /// Creates the status of an active alert.
    package init() {}

    /// Whether the alert is acknowledged and muted by nothing else.
    package var isAcknowledged: Bool { acknowledgedBy != nil && !isSilenced && inhibitedBy == nil }

    /// Whether it is neither silenced nor inhibited.
    package var isActive: Bool { silencedBy.isEmpty && inhibitedBy == nil }
}

/// Finds the status of many alerts of a view at one point in time.
/// Source: silence.go Silencer.Mutes, inhibit.go Inhibitor.Mutes; evaluated for each request, as the API
/// does.
package struct StatusReader {
    private let view: AlertmanagerView
    private let now: Timestamp

    package init(_ view: AlertmanagerView, at now: Timestamp) {
        self.view = view
        self.now = now
    }

    /// The status of the alert in a slot; active if the slot is free.
    package mutating func status(of slot: AlertSlot) -> AlertStatus {
        var status = AlertStatus()
        guard view.alerts[slot] != nil else { return status }
        let muting = view.silences.muting(of: view.alerts[taken: slot], at: now) { silence, _ in
            status.silencedBy.append(silence.id)
        }
        (status.isSilenced, status.acknowledgedBy) = (muting.isSilenced, muting.acknowledgedBy)
        status.acknowledgedAt = muting.acknowledgedAt
        if let source = view.inhibition.cause(of: slot, among: view.alerts, view.gapTracker, at: now)?.slot {
            status.inhibitedBy = view.alerts[source]?.fingerprint
        }
        return status
    }
}

extension AlertmanagerView {
    /// How many firing alerts are acknowledged and not muted otherwise.
    package func acknowledgedCount(at now: Timestamp) -> Int {
        var reader = StatusReader(self, at: now)
        var counted = Set<AlertSlot>()
        for group in watches.indices where watches[group] != nil {
            for slot in groups[group]?.alerts ?? [] where isListed(slot, at: now) {
                if reader.status(of: slot).isAcknowledged { counted.insert(slot) }
            }
        }
        return counted.count
    }
}
