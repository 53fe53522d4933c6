import AMCore
import AMText

/// What the senders of alerts and the authors of silences did, as inputs for an engine.
///
/// An alert is posted once when it arrives and once when it resolves. Silences are submitted as if a peer had
/// sent them, so they keep their ids and bypass the silence policy. Notifications are counted only within
/// `window`. Earlier events are replayed too, so that groups enter the window with the timers and log entries
/// that they had.
struct ReplayInputs {
    typealias Step = (at: Timestamp, input: Input)

    /// The maximum time before the window that is replayed.
    static let leadIn = GoDuration.hours(24)
    /// The time for which notifications are counted.
    let window: ClosedRange<Timestamp>
    /// When the engine starts. Older alerts and silences are submitted at this time.
    let start: Timestamp
    /// When the engine stops. By then, the last alerts of the window have had their first notifications.
    let end: Timestamp
    /// Sorted by time.
    private(set) var steps: [Step] = []
    /// The alerts that fired in the window, each with the time at which it arrived. If an alert fired several
    /// times in the window, the first incident counts.
    private(set) var alerts: [Fingerprint: Timestamp] = [:]
    private(set) var incidentCount = 0
    /// The number of silences that were active in the window.
    private(set) var silenceCount = 0
    /// The notifications that the history has for the window.
    private(set) var recordedNotifications = 0
    /// How many alerts and silences are named in notification and mute records, but have no record
    /// themselves.
    private(set) var missing = (alerts: 0, silences: 0)

    /// - Parameter settling: How long it can take until the first notifications of an alert are sent. A
    ///   replay compares an old and a new configuration, so pass the longer of their two times.
    /// - Throws: If an alert is invalid.
    init(
        _ past: RecordedPast, in window: ClosedRange<Timestamp>, settling: GoDuration,
        _ dialect: MatcherDialect
    )
        throws(ToolError)
    {
        (self.window, end) = (window, window.upperBound + settling)
        let (entries, earliest) = (past.oldestFirst, window.lowerBound - Self.leadIn)
        let first = entries.first { $0.time >= earliest }?.time ?? window.lowerBound
        start = min(first, window.lowerBound) - settling
        let incidents = RecordedIncidents(entries, present: past.present)
        missing.alerts = incidents.unrecorded
        for incident in incidents.all where incident.end.map({ $0 > start }) ?? true {
            let arrival = arrival(of: incident, notifiedBy: window.lowerBound - settling)
            guard arrival <= window.upperBound else { continue }
            try add(incident, at: arrival, past.labels[incident.alert] ?? LabelSet(), dialect)
        }
        addSilences(entries, present: past.present?.silences ?? [])
        for entry in entries where window.contains(entry.time) {
            if case .notified = entry.content { recordedNotifications += 1 }
        }
        // The sort is stable, so an acknowledgement follows the alerts of its time.
        steps.sort { $0.at < $1.at }
    }

    /// Returns when to post an alert. If it began before the window and its arrival is not recorded, it is
    /// posted early enough to be notified before the window.
    private func arrival(of incident: RecordedIncidents.Incident, notifiedBy latest: Timestamp) -> Timestamp {
        if let arrival = incident.arrival { return max(start, arrival) }
        let began = incident.startsAt ?? start
        return began >= window.lowerBound ? began : max(start, min(began, latest))
    }

    private mutating func add(
        _ incident: RecordedIncidents.Incident, at arrival: Timestamp, _ labels: LabelSet,
        _ dialect: MatcherDialect
    ) throws(ToolError) {
        var batch = AlertBatch(alerts: [PlainAlert(labels: labels)], now: arrival, dialect: dialect)
        if let text = batch.errors.first { throw ToolError("the alert \(labels) is invalid: \(text)") }
        // An alert with an unknown start is treated as older than any `group_wait`.
        let startsAt = min(incident.startsAt ?? arrival - Self.leadIn, arrival)
        func post(at time: Timestamp, endsAt: Timestamp) -> Step {
            batch.alerts[0].times = AlertTimes(startsAt: startsAt, endsAt: endsAt, updatedAt: time)
            return (time, .alerts(batch, RequestID(number: 0)))
        }
        steps.append(post(at: arrival, endsAt: window.upperBound + Self.leadIn))
        if let end = incident.end.map({ max($0, arrival) }) { steps.append(post(at: end, endsAt: end)) }
        guard incident.end.map({ $0 >= window.lowerBound }) ?? true else { return }
        incidentCount += 1
        alerts[incident.alert] = alerts[incident.alert] ?? arrival
    }

    private mutating func addSilences(_ entries: [RecordedPast.Entry], present: [Silence]) {
        var latest: [String: Silence] = [:]
        var muting: Set<String> = []
        func add(_ version: Silence, isNew: Bool) -> Step {
            var silence = version
            let before = latest[silence.id]
            // If the creation is not recorded, the first known version applies from the silence's start.
            let time = before == nil && !isNew ? min(silence.updatedAt, silence.startsAt) : silence.updatedAt
            // Submit a silence that is older than `start` just after `start`, so that an old acknowledgement
            // comes after its alerts are notified.
            let at = max(time, start + .milliseconds(1))
            silence.updatedAt = max(at, (before?.updatedAt ?? .zero) + GoDuration(nanoseconds: 1))
            // The engine ignores an update of a silence that is past its retention. So extend the retention
            // to the time of this update.
            silence.expiresAt = max(silence.expiresAt, at)
            latest[silence.id] = silence
            var state = PeerState()
            state.silences = [SilenceRecord(silence)]
            return (at, .mesh(state, isJoin: false))
        }
        for entry in entries {
            switch entry.content {
            case .silence(let version, let isNew): steps.append(add(version, isNew: isNew))
            case .muted(let id) where window.contains(entry.time): muting.insert(id)
            default: break
            }
        }
        for silence in present where latest[silence.id] == nil { steps.append(add(silence, isNew: false)) }
        missing.silences = muting.count { latest[$0] == nil }
        silenceCount = latest.values.count { [window] in
            $0.startsAt < $0.endsAt && $0.startsAt <= window.upperBound && $0.endsAt >= window.lowerBound
        }
    }
}
