import AMCore
import AMText

extension InboundPost {
    /// One event of a monitor whose alerts last an hour. Without a severity it is a recovery.
    /// - Parameter time: The time of the event, in seconds.
    init(
        _ id: String, _ severity: String?, time: Int64? = nil, isIdentified: Bool = true,
        webhook: String = "monitor",
        at now: Timestamp
    ) {
        self.init(webhook: webhook)
        let labels = LabelSet([Label("alertname", id)] + (severity.map { [Label("severity", $0)] } ?? []))
        var event = InboundEvent(
            PlainAlert(
                labels: labels, annotations: ["summary": severity ?? "up"], startsAt: now,
                endsAt: severity == nil ? now : now + .hours(1)))
        event.time = time.map { Timestamp(seconds: $0) }
        if isIdentified {
            (event.identity, event.firing) = (
                ["alertname": id], severity == nil ? [] : [Fingerprint(of: labels)]
            )
        }
        events = [event]
    }
}
