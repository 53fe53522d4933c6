internal import AMText

/// Chooses the ended silences that an alert still lists. They only tell when it was last muted, when it was
/// last held, and whether it began after an acknowledgement. For each of the three the latest end is enough.
struct EndedSilences {
    private enum Meaning { case muted, held, beganLater }
    private typealias Latest = (meaning: Meaning, number: UInt32, endsAt: Timestamp)

    private let beganAt: Timestamp
    /// Shape: each meaning at most once.
    private var latest: [Latest] = []

    init(of times: AlertTimes) { beganAt = times.beganAt }

    var numbers: [UInt32] { latest.map(\.number) }

    /// Whether an ended silence would be chosen if it matched the alert.
    func wants(_ silence: Silence) -> Bool {
        guard let meaning = meaning(of: silence) else { return false }
        let end = silence.endsAt
        return !latest.contains { $0.meaning == meaning && $0.endsAt >= end }
    }

    /// Takes an ended silence that matches the alert into account.
    mutating func add(_ silence: Silence, number: UInt32) {
        guard wants(silence), let meaning = meaning(of: silence) else { return }
        latest.removeAll { $0.meaning == meaning }
        latest.append((meaning, number, silence.endsAt))
    }

    /// nil: it was ended before it began.
    private func meaning(of silence: Silence) -> Meaning? {
        if let limit = silence.acknowledgesUpTo { return beganAt <= limit ? .held : .beganLater }
        return silence.startsAt < silence.endsAt ? .muted : nil
    }
}
