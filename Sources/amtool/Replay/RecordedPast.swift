import AMClient
import AMCore
import AMText

/// What a replay needs of the history, from the server or from an export.
struct RecordedPast {
    struct Entry {
        enum Content {
            case fired(Fingerprint, startsAt: Timestamp)
            case resolved(Fingerprint, startsAt: Timestamp, endsAt: Timestamp)
            /// A delivered notification, with the alerts that it lists as firing.
            case notified(firing: [Fingerprint], NotifyReason?, took: GoDuration)
            /// A version of a silence.
            case silence(Silence, isNew: Bool)
            case muted(bySilence: String)
            case serverStarted
        }

        let time: Timestamp
        let content: Content
    }

    /// The server's current alerts and silences, including ones that are older than its history.
    struct Present {
        var alerts: [(alert: Fingerprint, since: Timestamp)] = []
        var silences: [Silence] = []
    }

    /// In the order in which they were added.
    private var entries: [Entry] = []
    private(set) var labels: [Fingerprint: LabelSet] = [:]
    /// The time of the node's own oldest record, or nil if there is none. The peers' records do not count: a
    /// node that joins gets their silences and notifications with the original times, but no past alerts.
    private(set) var start: Timestamp?
    /// The time of the newest record, or nil if there is none.
    private(set) var end: Timestamp?
    /// Nil if the records come from an export.
    private(set) var present: Present?
    /// The kinds of the records that were skipped, because they are from a later version or damaged.
    private(set) var unknownKinds: Set<String> = []
    /// The number of alert records whose labels do not match their fingerprint.
    private(set) var alteredAlerts = 0

    /// The entries in chronological order. The server lists the newest record first, but an exported file may
    /// have been sorted since.
    var oldestFirst: [Entry] {
        let isAscending = entries.count > 1 && entries[0].time < entries[entries.count - 1].time
        return (isAscending ? entries : entries.reversed()).sorted { $0.time < $1.time }
    }

    mutating func add(_ record: APIHistoryRecord) {
        // Skip records of shifts. They are kept far longer than the others, and would make `start` too early.
        guard record.turn == nil else { return }
        let time = record.time.moment
        if !record.isByPeer { start = min(start ?? time, time) }
        end = max(end ?? time, time)
        if let content = content(of: record) { entries.append(Entry(time: time, content: content)) }
    }

    mutating func add(alerts: [APIAlert], silences: [APISilence]) {
        var present = Present()
        for alert in alerts {
            // If a sender posts no `startsAt`, the server may fill in a future time. Use `updatedAt` in that
            // case.
            present.alerts.append(
                (registerLabels(alert.labels), min(alert.startsAt.moment, alert.updatedAt.moment)))
        }
        present.silences = silences.map { Silence($0.content, changedAt: $0.updatedAt.moment) }
        self.present = present
    }

    private mutating func content(of record: APIHistoryRecord) -> Entry.Content? {
        switch record.content {
        case .alert(let recorded, let start, let end):
            let alert = registerLabels(recorded.labels)
            if Fingerprint(hex: recorded.fingerprint) ?? alert != alert { alteredAlerts += 1 }
            guard let end else { return .fired(alert, startsAt: start.moment) }
            return .resolved(alert, startsAt: start.moment, endsAt: end.moment)
        case .notification(let sent) where sent.outcome == "delivered":
            let firing = sent.alerts.filter { $0.status == "firing" }.map { registerLabels($0.labels) }
            let took = GoDuration.milliseconds(Int64(min(max(sent.seconds, 0), 86_400) * 1000))
            return .notified(firing: firing, NotifyReason(rawValue: sent.reason), took: took)
        case .silence(let action, let silence):
            return .silence(Silence(silence, changedAt: record.time.moment), isNew: action == "created")
        case .config("loaded"): return .serverStarted
        case .notification, .config, .member: return nil
        case .other(let kind):
            if record.mute == nil { unknownKinds.insert(kind) }
            return record.mute?.silence.map { .muted(bySilence: $0.id) }
        }
    }

    private mutating func registerLabels(_ recorded: APILabels) -> Fingerprint {
        let set = LabelSet(recorded.pairs.filter { !$0.value.isEmpty }.map { Label($0.name, $0.value) })
        let fingerprint = Fingerprint(of: set)
        if labels[fingerprint] == nil { labels[fingerprint] = set }
        return fingerprint
    }
}

extension Silence {
    /// Converts a recorded silence without its until-resolved and repeat rules, because the history already
    /// records their effects.
    fileprivate init(_ recorded: PostableSilence, changedAt: Timestamp) {
        let matchers = recorded.matchers.map { matcher in
            let (same, other): (MatchOperator, MatchOperator) =
                matcher.isRegex ? (.regexp, .notRegexp) : (.equal, .notEqual)
            return SilenceMatcher(
                name: matcher.name, op: matcher.isEqual ? same : other, value: matcher.value)
        }
        let rules = [SilenceAnnotation.untilResolved, SilenceAnnotation.repetition]
        let annotations = recorded.annotations.pairs.filter { !rules.contains($0.name) }
        self.init(
            id: recorded.id, matcherSets: [matchers], startsAt: recorded.startsAt.moment,
            endsAt: recorded.endsAt.moment, updatedAt: changedAt, createdBy: recorded.createdBy,
            annotations: LabelSet(annotations.map { Label($0.name, $0.value) }),
            expiresAt: recorded.endsAt.moment
                + EngineOptions(dispatchAt: SteadyTime(nanoseconds: 0)).retention)
    }
}
