internal import AMText

/// A failure that a service reports later counts as a failed attempt. The notification stays in the log, so
/// it is not sent again before `repeat_interval`.
extension Alertmanager {
    mutating func take(_ status: FinalStatus) {
        if let failure = status.failure { report(failure, of: status) }
        guard let entry = onCall.entry(for: status, tables, at: now.wall), tables.notificationLog.put(entry)
        else { return }
        out.changes.append(.logEntry(entry))
        publishWhenWritten(.entry(entry))
        tellOnCall(.entryMerged(entry.key))
    }

    private mutating func report(_ failure: String, of status: FinalStatus) {
        let (id, keyHash) = (status.integration, NotificationLog.hash(status.group.key))
        counters[id].failed[.other, default: 0] += 1
        for at in 0..<tables.groups.slots.count where tables.groups.slots[at]?.keyHash == keyHash {
            tables.groups[UInt32(at)].noteFailure(of: id, failure, at: now.wall)
        }
        let event = NotificationEvent(
            group: status.group, integration: (id.kind, id.index), alerts: status.alerts,
            origin: .own(status.attempt))
        events?.add(.notification(event))
        let fields = [
            LogField("receiver", id.receiver), LogField("integration", "\(id.kind)[\(id.index)]"),
            LogField("aggrGroup", status.group.key), LogField("err", failure),
        ]
        log(LogLine(.warn, "Notification was accepted, but did not arrive", component: "dispatcher", fields))
    }
}
