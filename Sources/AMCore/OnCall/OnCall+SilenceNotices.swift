internal import AMText

/// With `notify_silenced`, an integration gets a *notice* when its alerts are silenced. The notice has its
/// own record in the notification log and leaves the group's entry unchanged, so it does not affect pages and
/// repeats.
extension OnCall {
    /// Records the silences of the firing alerts, unless a time interval mutes the whole route.
    func addSilences(to marks: inout [AlertMarks], of flush: Flush, _ tables: Tables) {
        let route = tables.route(of: flush.group)
        guard route.notifiesSilenced, tables.settings.intervals(muting: route.route, at: now.wall).isEmpty
        else { return }
        for i in marks.indices where marks[i].muting.isSilenced && !flush.snapshot[i].isResolved {
            let all = flush.silences(muting: i, tables)
            guard let last = all.max(by: { ($0.startsAt, $0.id) < ($1.startsAt, $1.id) }) else { continue }
            marks[i].silence = NotifiedSilence(
                author: last.createdBy, comment: last.comment, startsAt: last.startsAt, endsAt: last.endsAt)
            marks[i].hasRecentSilence = now.wall - last.startsAt < limits.silenceNotice
        }
    }

    /// Returns the log record of a delivered notice. If the flush was replaced during the attempt, the record
    /// has the time at which the attempt began, so that a silence that began meanwhile still gets a notice.
    func entry(forNotice delivery: Delivery, about groupKey: String, _ tables: Tables, at moment: Now)
        -> LogEntry
    {
        let hashes = (delivery.sent?.alerts ?? []).filter { $0.silence != nil }.map {
            AlertHash.hash(of: $0.labels)
        }
        let sentAt = delivery.isOutdated ? delivery.start(by: moment) : moment.wall
        return tables.notificationLog.entry(
            for: .silenced(hashes, groupKey: groupKey, delivery.id), at: sentAt,
            life: limits.silenceNotice * 2)
    }
}

extension RouteTable.Entry {
    var notifiesSilenced: Bool { recipients.contains { $0.integrations.contains(where: \.notifySilenced) } }
}
