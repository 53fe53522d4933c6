package import AMText

/// Something that must report regularly: an entry of `heartbeats`.
package struct Heartbeat: Sendable, Hashable {
    package var name: String
    /// Firing alerts that match are beats; empty: no alert is.
    package var matchers: [Matcher]
    /// For how long a beat lasts.
    package var timeout: GoDuration
    /// Those of its alert, besides `reservedLabels`.
    package var labels: LabelSet
    package var annotations: LabelSet

    /// The labels that the server sets.
    package static let reservedLabels = ["alertname", "heartbeat"]

    package init(
        name: String, matchers: [Matcher] = [], timeout: GoDuration, labels: LabelSet = LabelSet(),
        annotations: LabelSet = LabelSet()
    ) {
        self.name = name
        self.matchers = matchers
        self.timeout = timeout
        self.labels = labels
        self.annotations = annotations
    }

    /// The labels of the alert that fires while it is missing.
    package var alertLabels: LabelSet {
        LabelSet(
            labels.labels.filter { !$0.value.isEmpty }
                + [Label("alertname", "HeartbeatMissing"), Label("heartbeat", name)])
    }
}
