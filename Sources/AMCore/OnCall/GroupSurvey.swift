internal import AMText

/// Classifies the firing alerts of a group at one moment. Each is muted, *held* (acknowledged and not muted),
/// or *free* (neither). Only free alerts page.
struct GroupSurvey {
    private(set) var freeAlerts: [(slot: AlertSlot, marks: AlertMarks)] = []
    /// The fingerprints of the alerts that are inhibited and not silenced.
    private(set) var inhibitedAlerts: [UInt64] = []
    let isInMuteTime: Bool
    /// When the latest acknowledgement of a held alert began.
    private(set) var acknowledgedAt = Timestamp.zero
    /// When the latest running silence or acknowledgement of an alert began.
    private(set) var mutedAt = Timestamp.zero
    /// Like `mutedAt`, but only for the alerts that are silenced.
    private(set) var silencedAt = Timestamp.zero
    /// Times at which silences and time intervals begin or end.
    private(set) var changeTimes: [Timestamp]

    init(of group: GroupIndex, _ tables: Tables, at now: Timestamp) {
        let route = tables.route(of: group).route
        isInMuteTime = !tables.settings.intervals(muting: route, at: now).isEmpty
        changeTimes = (route.muteTimeIntervals + route.activeTimeIntervals).flatMap(tables.settings.elements)
            .map { $0.boundary(after: now) }
        guard !isInMuteTime else { return }
        var covered: CachedMarks?
        for slot in tables.groups[group].alerts where tables.life(of: slot, at: now) == .firing {
            let marks: AlertMarks
            if let covered, covered.isLike(tables.alerts[slot]) {
                marks = covered.marks
            } else {
                marks = AlertMarks(of: slot, notifiesUnmuted: route.pagesWhenUnmuted, tables, at: now)
                if let next = marks.changesAt { changeTimes.append(next) }
                if marks.muting.isSilenced || marks.muting.acknowledgedBy != nil {
                    covered = CachedMarks(slot, marks, tables, at: now)
                }
            }
            mutedAt = max(mutedAt, marks.mutedAt)
            if marks.muting.isSilenced {
                silencedAt = max(silencedAt, marks.mutedAt)
                continue
            }
            if tables.inhibitor(of: slot, at: now) != nil {
                inhibitedAlerts.append(tables.alerts[slot].fingerprint.rawValue)
            } else if marks.muting.acknowledgedBy != nil {
                acknowledgedAt = max(acknowledgedAt, marks.muting.acknowledgedAt)
            } else {
                freeAlerts.append((slot, marks))
            }
        }
    }
}

/// Caches the marks of the last silenced or acknowledged alert. The next alerts of the group often have the
/// same silences, so the survey can reuse the marks.
private struct CachedMarks {
    let marks: AlertMarks
    private let silences: ContiguousArray<SilenceNumber>
    /// The start times for which each acknowledgement has the same effect as on this alert.
    private let starts: ClosedRange<Timestamp>

    /// Returns nil if one of the acknowledgements treats its alerts differently, because some were escalated.
    init?(_ slot: AlertSlot, _ marks: AlertMarks, _ tables: Tables, at now: Timestamp) {
        self.marks = marks
        silences = tables.alerts[slot].silences
        let began = tables.alerts[slot].times.beganAt
        var (first, last) = (min(Timestamp.zero, began), max(now, began))
        for number in silences {
            guard tables.silences.slots[taken: number].terms.escalated.times.isEmpty else { return nil }
            switch tables.silences.slots[taken: number].purpose {
            case .mute, .override: break
            case .acknowledgement(let limit) where limit < began:
                first = max(first, limit + GoDuration(nanoseconds: 1))
            case .acknowledgement(let limit): last = min(last, limit)
            }
        }
        starts = first...last
    }

    /// Whether the silences that mute or acknowledge the cached alert do the same for another alert.
    func isLike(_ other: borrowing Alert) -> Bool {
        guard starts.contains(other.times.beganAt) else { return false }
        return other.silences.withUnsafeBytes { others in
            silences.withUnsafeBytes { compareBytes(others, $0) == 0 }
        }
    }
}
