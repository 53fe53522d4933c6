package import AMText

/// The overrides that have not ended, but that the configuration no longer allows.
package struct IgnoredOverrides: Sendable {
    /// Why each is ignored, by the ID of its silence.
    package private(set) var causes: [String: String] = [:]
    /// One sentence for each takeover, absence or swap, however many silences it has.
    package private(set) var problems: [String] = []

    package init(in view: AlertmanagerView, at now: Timestamp) {
        self.init(view.silences, view.settings, at: now)
    }

    init(_ silences: Chunked<SilenceNumber, Silence?>, _ settings: Settings, at now: Timestamp) {
        var running: [(stored: Override, changeID: String)] = []
        for number in silences.indices {
            guard let silence = silences[number], now < silence.endsAt, let stored = Override(silence) else {
                continue
            }
            running.append((stored, silence.changeID))
        }
        guard !running.isEmpty else { return }
        let eligible = settings.possibleStandIns
        var reported = Set<String>()
        for (stored, changeID) in running.sorted(by: { $0.stored.yields(to: $1.stored) }) {
            guard let cause = settings.fault(of: stored, among: eligible) else { continue }
            causes[stored.id] = cause
            guard reported.insert(changeID).inserted else { continue }
            let (standIn, owner) = (
                Quote.quote(stored.standIn), Quote.quote(stored.replaced ?? stored.receiver ?? "")
            )
            problems.append(
                "The override \(stored.id) is ignored, and the file decides who is on call: \(cause). "
                    + "It gave the shifts of \(owner) to \(standIn) from \(stored.startsAt.rfc3339(fractionDigits: 0))."
            )
        }
    }

    var logLines: [LogLine] {
        Override.limited(warnings: problems).map {
            LogLine(.warn, "Override without effect", component: "configuration", [LogField("reason", $0)])
        }
    }
}
