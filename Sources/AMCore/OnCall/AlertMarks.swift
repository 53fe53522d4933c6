internal import AMText

/// What silences and acknowledgements, running and ended, mean for an alert. Times are zero for "never".
/// They are the events' own, so that all nodes compare the same ones with the notification log.
struct AlertMarks: Sendable {
    var isSilenced = false
    /// Who holds the alert, and since when; nil: nobody.
    var acknowledgedBy: String?
    var acknowledgedAt = Timestamp.zero
    /// When its last acknowledgement ended; with `notify_when_unmuted`, its last silence too.
    var freedAt = Timestamp.zero
    /// When it began, if it is too new for an acknowledgement that matches it.
    var returnedAt = Timestamp.zero
    /// Whether its end is reported only to integrations at which it is open.
    var endsQuietly = false
    /// When one of its silences next begins or ends.
    var changesAt: Timestamp?

    /// Takes a silence that matches the alert into account.
    mutating func add(_ silence: Silence, _ times: AlertTimes, notifiesUnmuted: Bool, at now: Timestamp) {
        let (limit, start, end) = (silence.acknowledgesUpTo, silence.startsAt, silence.endsAt)
        if let limit, times.beganAt > limit {
            if times.startsAt <= now { returnedAt = max(returnedAt, min(times.startsAt, end)) }
            return
        }
        if limit != nil, times.endsAt <= end { endsQuietly = true }
        switch silence.shownState(at: now) {
        case .pending: changesAt = min(changesAt ?? start, start)
        case .active:
            changesAt = min(changesAt ?? end, end)
            if limit == nil {
                isSilenced = true
            } else if start >= acknowledgedAt {
                (acknowledgedBy, acknowledgedAt) = (silence.createdBy, start)
            }
        case .expired:
            let hasMuted = notifiesUnmuted && max(start, times.startsAt) < end
            if limit != nil || hasMuted { freedAt = max(freedAt, end) }
        }
    }
}

/// The firing alerts of a group at one moment. Each is muted, or else held by an acknowledgement, or free.
struct GroupSurvey {
    var freeAlerts: [(slot: UInt32, marks: AlertMarks)] = []
    /// Fingerprints.
    var inhibitedAlerts: [UInt64] = []
    var isInMuteTime = false
    /// When the latest acknowledgement of a held alert began.
    var acknowledgedAt = Timestamp.zero
    /// Times at which silences and time intervals begin or end.
    var changeTimes: [Timestamp] = []
}

/// An alert that is silenced or acknowledged. The next ones of its group often have the same silences, which
/// a survey then need not read again.
private struct HeldAlert {
    var marks: AlertMarks
    var silences: ContiguousArray<UInt32>
    /// The starts that are on the same side of each acknowledgement's limit as its own.
    var starts: ClosedRange<Timestamp>
}

extension Alertmanager {
    func marks(of slot: UInt32, notifiesUnmuted: Bool) -> AlertMarks {
        var marks = AlertMarks()
        let times = alerts[slot].times
        for number in alerts[slot].silences {
            marks.add(
                silences.slots[taken: Int(number)], times, notifiesUnmuted: notifiesUnmuted, at: now.wall)
        }
        return marks
    }

    /// Whether the silences that mute or hold one alert do the same for another.
    private func isAlike(_ slot: UInt32, _ held: HeldAlert) -> Bool {
        guard held.starts.contains(alerts[slot].times.beganAt) else { return false }
        return alerts[slot].silences.withUnsafeBytes { own in
            held.silences.withUnsafeBytes { compareBytes(own, $0) == 0 }
        }
    }

    private func heldAlert(_ slot: UInt32, _ marks: AlertMarks) -> HeldAlert {
        let began = alerts[slot].times.beganAt
        var (first, last) = (min(Timestamp.zero, began), max(now.wall, began))
        for number in alerts[slot].silences {
            guard let limit = silences.slots[taken: Int(number)].acknowledgesUpTo else { continue }
            if limit < began {
                first = max(first, limit + GoDuration(nanoseconds: 1))
            } else {
                last = min(last, limit)
            }
        }
        return HeldAlert(marks: marks, silences: alerts[slot].silences, starts: first...last)
    }

    func survey(_ at: UInt32, _ route: Route) -> GroupSurvey {
        var survey = GroupSurvey()
        survey.isInMuteTime = !settings.intervals(muting: route, at: now.wall).isEmpty
        survey.changeTimes = (route.muteTimeIntervals + route.activeTimeIntervals).flatMap(elements)
            .map { $0.boundary(after: now.wall) }
        guard !survey.isInMuteTime else { return survey }
        var held: HeldAlert?
        for slot in groups[at].alerts where !isResolved(slot, at: now.wall) {
            let marks: AlertMarks
            if let held, isAlike(slot, held) {
                marks = held.marks
            } else {
                marks = self.marks(of: slot, notifiesUnmuted: route.notifyWhenUnmuted)
                if let next = marks.changesAt { survey.changeTimes.append(next) }
                if marks.isSilenced || marks.acknowledgedBy != nil { held = heldAlert(slot, marks) }
            }
            if marks.isSilenced { continue }
            if inhibition.table.source(of: alerts[slot], at: now.wall) != nil {
                survey.inhibitedAlerts.append(alerts[slot].fingerprint.rawValue)
            } else if marks.acknowledgedBy != nil {
                survey.acknowledgedAt = max(survey.acknowledgedAt, marks.acknowledgedAt)
            } else {
                survey.freeAlerts.append((slot, marks))
            }
        }
        return survey
    }

    /// The hash by which the notification log knows an alert.
    func hash(of slot: UInt32) -> UInt64 { AlertHash.hash(of: alerts[slot].labels, labels.texts) }
}
