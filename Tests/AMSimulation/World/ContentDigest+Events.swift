internal import AMCore
internal import AMText

/// Adds everything that receivers and the journal get to the digest of a run. If a change to the engine keeps
/// the digests of many seeds, it has not changed behaviour.
extension ContentDigest {
    mutating func add(_ notification: Notification) {
        add([
            notification.receiver, notification.integration.kind, notification.groupKey,
            notification.reason.rawValue,
        ])
        add(notification.integration.index)
        add(notification.attempt)
        add(notification.flushedAt)
        for alert in notification.alerts {
            add(alert.fingerprint.rawValue)
            add(flags: alert.isResolved, alert.isNew)
            add(times: alert.startsAt, alert.endsAt)
            add([alert.acknowledgedBy] + alert.annotations.labels.map(\.value))
        }
    }

    mutating func add(_ change: Change) {
        switch change {
        case .alert(let slot, let row):
            add("alert", slot, row.times)
            row.body.bytes.withUnsafeBytes { add(bytes: $0) }
            add(numbers: row.groups)
        case .details(let slot, _, let times): add("details", slot, times)
        case .refresh(let all):
            for one in all { add("refresh", one.slot, one.times) }
        case .membership(let slot, let groups): add(numbers: [UInt64(slot.rawValue)] + groups)
        case .dropAlert(let slot): add(slot.rawValue)
        case .group(let row): add(row)
        case .dropGroup(let number): add(number)
        case .silence(let silence): ClusterCodec.encode([silence]).withUnsafeBytes { add(bytes: $0) }
        case .dropSilence(let id): add(id)
        case .logEntry(let entry):
            ClusterCodec.encode([entry]).withUnsafeBytes { add(bytes: $0) }
            add(numbers: entry.stillOpen)
        case .dropLogEntry(let key): add(key.text)
        case .alive(let moment): add(moment)
        case .gaps(let gaps):
            for gap in gaps { add(times: gap.begin, gap.end) }
        case .stateFiles: add("state files")
        case .startOver: add("start over")
        }
    }

    private mutating func add(_ kind: String, _ slot: AlertSlot, _ times: AlertTimes) {
        add(kind)
        add(slot.rawValue)
        add(times: times.startsAt, times.endsAt, times.updatedAt)
        add(flags: times.isTimeout)
    }

    private mutating func add(_ row: GroupRow) {
        add(row.number)
        add([row.route] + row.labels.labels.map(\.value) + row.missed.map(\.name))
        add(row.dueAt)
        add(flags: row.wasFlushed, row.isFlushing)
        guard let watch = row.watch else { return }
        let escalation = watch.escalation
        add(times: watch.reviewedAt, watch.handledUpTo, watch.unmutedAt)
        add(times: escalation.unacknowledgedSince ?? .zero, escalation.interruptedAt)
        add(flags: watch.wasInMuteTime, escalation.hasPaged)
        add(numbers: watch.inhibitedAlerts)
        add(numbers: watch.keptAlerts)
        for failure in escalation.failures { add(failure.since) }
    }

    private mutating func add(times: Timestamp...) { for time in times { add(time) } }

    private mutating func add(flags: Bool...) { for flag in flags { add(flag ? 1 : 0) } }

    private mutating func add(numbers: [UInt64]) {
        add(numbers.count)
        for number in numbers { add(number) }
    }
}
