internal import AMText

/// Chooses the ended silences that stay in `Alert.silences`. They are only needed to know when the alert was
/// last muted, last acknowledged and last escalated, and whether it began after an acknowledgement. For each
/// of these four, the silence that ended last is enough.
struct EndedSilences {
    private struct Meaning: Equatable {
        var effect: Silence.Effect
        /// Whether the alert was escalated despite this acknowledgement. If so, it stopped being acknowledged
        /// at that time, and not when the acknowledgement ended.
        var isEscalated: Bool
    }

    private let alert: Fingerprint
    private let beganAt: Timestamp
    /// For each `Meaning`, the silence that ended last.
    private var latest: [(meaning: Meaning, number: SilenceNumber, endsAt: Timestamp)] = []

    init(of alert: Fingerprint, _ times: AlertTimes) { (self.alert, beganAt) = (alert, times.beganAt) }

    var numbers: [SilenceNumber] { latest.map(\.number) }

    /// Whether an ended silence would be chosen if it matched the alert.
    func wants(_ silence: Silence) -> Bool {
        guard let meaning = meaning(of: silence) else { return false }
        let end = silence.endsAt
        return !latest.contains { $0.meaning == meaning && $0.endsAt >= end }
    }

    /// Takes an ended silence that matches the alert into account.
    mutating func add(_ silence: Silence, number: SilenceNumber) {
        guard wants(silence), let meaning = meaning(of: silence) else { return }
        latest.removeAll { $0.meaning == meaning }
        latest.append((meaning, number, silence.endsAt))
    }

    /// What a silence meant for the alert, or nil for a muting silence that was expired before it began.
    private func meaning(of silence: Silence) -> Meaning? {
        let effect = silence.effect(onAlertSince: beganAt)
        guard effect != .mutes || silence.startsAt < silence.endsAt else { return nil }
        return Meaning(
            effect: effect, isEscalated: effect == .holds && silence.escalationTime(of: alert) != nil)
    }
}
