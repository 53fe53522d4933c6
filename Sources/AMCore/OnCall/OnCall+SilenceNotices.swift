internal import AMText

/// The notice of a silence has a record of its own in the notification log. The entry of the group stays as it is,
/// so pages and repeats come as they would without `notify_silenced`.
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

    /// The log record of a delivered notice. Its timestamp is earlier than any silence that began during the
    /// attempt.
    func entry(forNotice delivery: Delivery, about groupKey: String, _ tables: Tables, at moment: Now)
        -> LogEntry
    {
        let hashes = (delivery.sent?.alerts ?? []).filter { $0.silence != nil }.map {
            AlertHash.hash(of: $0.labels)
        }
        let sentAt = delivery.isOutdated ? moment.wall + (delivery.startedAt - moment.steady) : moment.wall
        return tables.notificationLog.entry(
            for: .silenced(hashes, groupKey: groupKey, delivery.id), at: sentAt,
            life: limits.silenceNotice * 2)
    }
}

extension RouteTable.Entry {
    var notifiesSilenced: Bool { recipients.contains { $0.integrations.contains(where: \.notifySilenced) } }
}
