internal import AMText

/// The alerts of an acknowledgement that somebody has escalated, and when. They no longer count as
/// acknowledged. But until the acknowledgement ends, they do not page the receivers that were paged before
/// (`Sparing`).
///
/// The list is an annotation of the acknowledgement, so a node always learns both facts together: that an
/// alert is no longer acknowledged, and that earlier receivers must not be paged.
struct EscalatedAlerts: Sendable, Hashable {
    /// The maximum number of escalated alerts in one acknowledgement.
    static let maxCount = 10_000

    var times: [Fingerprint: Timestamp] = [:]

    /// Parses the annotation, skipping invalid parts.
    init(_ text: String = "") {
        for request in text.split(separator: " ") {
            let parts = request.split(separator: "=").map(String.init)
            guard parts.count == 2, let time = Timestamp(rfc3339: parts[0]) else { continue }
            for alert in AlertList.entries(of: parts[1]).compactMap({ Fingerprint(hex: $0) }) {
                times[alert] = time
            }
        }
    }

    /// The value of the annotation. It has one `TIME=FINGERPRINT,FINGERPRINT` for each time at which alerts
    /// were escalated, separated by spaces.
    var text: String {
        Dictionary(grouping: times, by: \.value).sorted { $0.key < $1.key }
            .map { "\($0.key.rfc3339Nano())=\(AlertList.text(of: $0.value.map(\.key)))" }.joined(
                separator: " ")
    }
}

extension Silence {
    /// When an alert that this acknowledgement covered was escalated, or nil if it was not.
    func escalationTime(of alert: Fingerprint) -> Timestamp? { terms.escalated.times[alert] }

    /// Returns the acknowledgement with `alerts` marked as escalated, or nil if all of them already are.
    func escalating(_ alerts: [Fingerprint], at time: Timestamp) -> Silence? {
        var escalated = terms.escalated
        escalated.times.merge(alerts.map { ($0, time) }) { earlier, _ in earlier }
        guard escalated != terms.escalated else { return nil }
        var changed = self
        changed.annotations.set(SilenceAnnotation.escalated, to: escalated.text)
        changed.updatedAt = time
        return changed
    }
}
