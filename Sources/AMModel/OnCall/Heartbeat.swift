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

    /// The annotations of an alert that begins at a time. The time of the last beat is its summary, or ends
    /// its description if the file has a summary.
    package func annotations(missingFrom start: Timestamp) -> LabelSet {
        let time = GoTimeLayout("2006-01-02 15:04:05").format(start - timeout, in: .utc)
        let key = annotations["summary"] == nil ? "summary" : "description"
        let text = (annotations[key].map { $0 + " " } ?? "") + "No beat from \(name) since \(time) UTC."
        return LabelSet(annotations.labels + [Label(key, text)])
    }
}
