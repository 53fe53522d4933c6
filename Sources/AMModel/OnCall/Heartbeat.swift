package import AMText

/// Something that must report regularly: an entry of `heartbeats`.
package struct Heartbeat: Sendable, Hashable {
    package var name: String
    /// Firing alerts that match count as beats. If empty, no alert does.
    package var matchers: [Matcher]
    /// How long after the last beat the heartbeat counts as missing.
    package var timeout: GoDuration
    /// The labels of the heartbeat's alert, in addition to `reservedLabels`.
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

    /// The annotations of the alert that starts at `start`. The time of the last beat becomes the summary, or
    /// is appended to the description if a summary is configured.
    package func annotations(missingFrom start: Timestamp) -> LabelSet {
        let time = GoTimeLayout("2006-01-02 15:04:05").format(start - timeout, in: .utc)
        let key = annotations["summary"] == nil ? "summary" : "description"
        let text = (annotations[key].map { $0 + " " } ?? "") + "No beat from \(name) since \(time) UTC."
        return LabelSet(annotations.labels + [Label(key, text)])
    }
}
