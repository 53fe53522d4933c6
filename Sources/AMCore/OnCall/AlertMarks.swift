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
        let limit = silence.acknowledgesUpTo
        if let limit, times.startsAt > limit {
            if times.startsAt <= now { returnedAt = max(returnedAt, min(times.startsAt, silence.endsAt)) }
            return
        }
        if limit != nil, times.endsAt <= silence.endsAt { endsQuietly = true }
        switch silence.shownState(at: now) {
        case .pending: changesAt = min(changesAt ?? silence.startsAt, silence.startsAt)
        case .active:
            changesAt = min(changesAt ?? silence.endsAt, silence.endsAt)
            if limit == nil {
                isSilenced = true
            } else if silence.startsAt >= acknowledgedAt {
                (acknowledgedBy, acknowledgedAt) = (silence.createdBy, silence.startsAt)
            }
        case .expired:
            let hasMuted = notifiesUnmuted && max(silence.startsAt, times.startsAt) < silence.endsAt
            if limit != nil || hasMuted { freedAt = max(freedAt, silence.endsAt) }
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

extension Alertmanager {
    func marks(of slot: UInt32, notifiesUnmuted: Bool) -> AlertMarks {
        var marks = AlertMarks()
        for number in alerts[slot].silences {
            guard let silence = silences.slots[Int(number)] else { continue }
            marks.add(silence, alerts[slot].times, notifiesUnmuted: notifiesUnmuted, at: now.wall)
        }
        return marks
    }

    func survey(_ at: UInt32, _ route: Route) -> GroupSurvey {
        var survey = GroupSurvey()
        survey.isInMuteTime = !settings.intervals(muting: route, at: now.wall).isEmpty
        survey.changeTimes = (route.muteTimeIntervals + route.activeTimeIntervals).flatMap(elements)
            .map { $0.boundary(after: now.wall) }
        guard !survey.isInMuteTime else { return survey }
        for slot in groups[at].alerts where !isResolved(slot, at: now.wall) {
            let marks = marks(of: slot, notifiesUnmuted: route.notifyWhenUnmuted)
            if let next = marks.changesAt { survey.changeTimes.append(next) }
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
