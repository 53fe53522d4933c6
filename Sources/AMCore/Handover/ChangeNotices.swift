internal import AMText

/// The notices of changed shifts that this node has yet to deliver. Unlike handovers, they cannot be derived from
/// the schedules, so no peer knows them, and a restart loses them.
struct ChangeNotices: Sendable {
    /// Oldest first.
    private(set) var waiting: [(owed: OwedNotice, deadline: SteadyTime)] = []
    private var latest = Timestamp.zero

    var nextDeadline: SteadyTime? { waiting.first?.deadline }

    /// The oldest notice of each integration. The others wait, so that an undo cannot overtake its change.
    var next: [OwedNotice] {
        var seen = Set<IntegrationID>()
        return waiting.map(\.owed).filter { seen.insert($0.id.integration).inserted }
    }

    mutating func add(_ change: ShiftChange, _ settings: Settings, _ limits: Limits, at now: Now) {
        // The time is part of the log key, so it must differ for two requests in one turn.
        latest = max(now.wall, latest + GoDuration(nanoseconds: 1))
        for var notice in change.notices(settings) {
            notice.since = latest
            for receiver in settings.receivers where receiver.name.sameBytes(as: notice.participant) {
                for integration in receiver.integrations where integration.notifiesChanges {
                    let owed = OwedNotice(notice, to: integration, of: receiver, at: now)
                    waiting.append((owed, now.steady + limits.handoverNotice))
                }
            }
        }
    }

    /// Removes the notices that were delivered, that the configuration no longer asks for, or that exceed a limit.
    /// - Returns: Those that exceed a limit.
    mutating func prune(_ tables: Tables, _ limits: Limits, at now: Now) -> [OwedNotice] {
        guard !waiting.isEmpty else { return [] }
        let receivers = Dictionary(tables.settings.receivers.map { (ByteKey($0.name), $0) }) { first, _ in
            first
        }
        waiting = waiting.compactMap { entry in
            var entry = entry
            let (notice, id) = (entry.owed.notice, entry.owed.id.integration)
            guard let receiver = receivers[ByteKey(id.receiver)],
                receiver.integration(id)?.notifiesChanges == true,
                tables.settings.schedule(named: notice.onCall)?.notifiesChanges == true,
                !notice.hasReached(id, tables.notificationLog)
            else { return nil }
            entry.owed.delivery.reconfigure(receiver)
            return entry
        }
        let excess = max(waiting.count - limits.changeNotices, waiting.count { $0.deadline <= now.steady })
        defer { waiting.removeFirst(excess) }
        return waiting.prefix(excess).map(\.owed)
    }
}
