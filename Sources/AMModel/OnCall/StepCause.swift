package import AMText

/// Why the receiver of an escalation step is paged. `NotifyReason` says this only in the step's first
/// notification. This cause is also set for the later ones: a call that follows an SMS, new alerts, and
/// repeats.
package indirect enum StepCause: Sendable, Equatable {
    case escalated(by: String)
    case unacknowledged(for: GoDuration)
    case unreached(receiver: String)

    /// What the page begins with. It can be written and spoken.
    package var sentence: String {
        switch self {
        case .escalated(let author): "Escalated by \(VisibleText.line(PageSummary.line(author)))."
        case .unacknowledged(let time) where time < .minutes(1):
            "Not acknowledged for \(Int(time.inSeconds)) second\(Int(time.inSeconds) == 1 ? "" : "s")."
        case .unacknowledged(let time): "Not acknowledged for \(AckNotice.spoken(time))."
        case .unreached(let receiver): "Could not reach \(PageSummary.line(receiver))."
        }
    }
}
