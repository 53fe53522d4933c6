internal import AMText

/// What has kept an alert out of the notifications of a group.
package enum MuteCause: Sendable, Equatable {
    case silence(id: String, createdBy: String, comment: String)
    /// With the name of the rule, which may be empty, and the alert that inhibits.
    case inhibition(rule: String, source: Fingerprint, LabelSet)
    case timeIntervals([String])
}

/// Reports when flushes start and stop muting an alert. It keeps nothing on disk, so the first flush after a
/// restart reports each muted alert again.
struct MuteReporter: Sendable {
    /// A hash of an alert's start time and of the mute cause that was reported for it. A new event is
    /// reported when this changes.
    private typealias Mark = UInt64

    /// For each group with muted alerts, the marks of these alerts by alert hash. A new group may reuse the
    /// index of a removed one, so `group` holds the `Group.number`, which is never reused.
    private var reported: [GroupIndex: (group: UInt64, byAlert: [UInt64: Mark])] = [:]

    /// Call when a flush has passed the stages that remove alerts.
    mutating func changes(in flush: Flush, _ tables: Tables) -> [Event] {
        let known = reported.removeValue(forKey: flush.group)
        let before = known.flatMap { $0.group == flush.groupNumber ? $0.byAlert : nil } ?? [:]
        if before.isEmpty, flush.remaining.count == flush.snapshot.count { return [] }
        let route = tables.route(of: flush.group).route
        let intervals = tables.settings.intervals(muting: route, at: flush.startedAt.wall)
        var isMuted = [Bool](repeating: true, count: flush.snapshot.count)
        for i in flush.remaining { isMuted[i] = false }
        var (after, events) = ([UInt64: Mark](), [Event]())
        for (i, alert) in flush.snapshot.enumerated() where !alert.isResolved {
            let found = isMuted[i] ? Self.find(for: i, in: flush, intervals, tables) : nil
            let mark = found.map { $0.identity ^ UInt64(truncatingIfNeeded: alert.times.beganAt.seconds) }
            after[alert.hash] = mark
            guard mark != before[alert.hash] else { continue }
            events.append(
                .muteChanged(
                    tables.eventAlert(alert.slot, alert.times), receiver: route.receiver, found?.cause(tables)
                ))
        }
        if !after.isEmpty { reported[flush.group] = (flush.groupNumber, after) }
        return events
    }

    /// A `MuteCause` whose strings have not been copied yet.
    private enum Found {
        case inhibition(rule: UInt32, slot: AlertSlot, Fingerprint)
        case timeIntervals([String])
        case silence(Silence)

        var identity: UInt64 {
            switch self {
            case .inhibition(_, _, let source): source.rawValue
            case .timeIntervals(let names): TextHash.of(names.joined(separator: "\n"))
            case .silence(let silence): TextHash.of(silence.id)
            }
        }

        func cause(_ tables: Tables) -> MuteCause {
            switch self {
            case .inhibition(let rule, let slot, let source):
                .inhibition(
                    rule: tables.settings.inhibitRules[Int(rule)].name, source: source,
                    tables.labels.texts.set(tables.alerts[slot].labels))
            case .timeIntervals(let names): .timeIntervals(names)
            case .silence(let silence):
                .silence(id: silence.id, createdBy: silence.createdBy, comment: silence.comment)
            }
        }
    }

    /// Returns the first cause that mutes alert `i` of the flush, checked in the same order as in the
    /// pipeline.
    private static func find(for i: Int, in flush: Flush, _ intervals: [String], _ tables: Tables) -> Found? {
        let slot = flush.snapshot[i].slot
        if let source = tables.inhibitionCause(of: slot, at: flush.startedAt.wall) {
            return .inhibition(rule: source.rule, slot: source.slot, tables.alerts[source.slot].fingerprint)
        }
        if !intervals.isEmpty { return .timeIntervals(intervals) }
        return flush.silences(muting: i, tables).first.map(Found.silence)
    }
}
