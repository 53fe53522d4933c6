internal import AMGossip

/// The number of entries in each table, for tests and for the limits that the simulation checks.
package struct TableSizes: Sendable, Equatable {
    package var alerts: Int
    package var groups: Int
    package var flushes: Int
    package var deliveries: Int
    package var timers: Int
    package var silences: Int
    package var expiredSilenceIDs: Int
    package var logEntries: Int
    /// The log keys that have a cached set of open alerts, and those with recently replaced resolutions.
    package var cachedLogEntries: Int
    package var replacedLogEntries: Int
    package var labels: Int
    /// The groups and the silences that on-call watches.
    package var groupWatches: Int
    package var silenceWatches: Int
    /// The undelivered notices of handovers, including reminders, and of changed shifts.
    package var handoverNotices: Int
    package var changeNotices: Int
    /// The inbound alerts that were admitted beyond the limits, and the requests that lack their last piece.
    package var reservedAlerts: Int
    package var inboundRequests: Int
    /// The alerts that have a `SharedAlert`.
    package var sharedAlerts: Int
    /// The updates and offers that wait to be sent to peers, and the messages that wait for their outcome.
    package var sharingBacklog: Int
}

extension Alertmanager {
    package var tableSizes: TableSizes {
        TableSizes(
            alerts: tables.alerts.count, groups: tables.groups.count, flushes: tables.flushes.count,
            deliveries: attempts.inFlight.count,
            timers: timers.count, silences: tables.silences.count,
            expiredSilenceIDs: tables.silences.expiredIDs.count, logEntries: tables.notificationLog.count,
            cachedLogEntries: resolvedAlerts.openAlerts.count,
            replacedLogEntries: tables.replacedResolutions.byKey.count,
            labels: tables.labels.live, groupWatches: onCall.watches.keyHashes.count,
            silenceWatches: onCall.silenceWatches.count,
            handoverNotices: handovers.owed.count { !$0.notice.isChange },
            changeNotices: handovers.changes.waiting.count, reservedAlerts: inbound.reserve.weights.count,
            inboundRequests: inbound.refused.count, sharedAlerts: sharing?.entryCount ?? 0,
            sharingBacklog: sharing?.backlogCount ?? 0)
    }

    /// The number of slots and rows that a check of the whole state visits. Unlike `tableSizes`, it takes
    /// constant time.
    package var rowCount: Int {
        tables.alerts.slots.count + tables.groups.slots.count + tables.silences.slots.count
            + tables.silences.expiredIDs.count + tables.notificationLog.count
    }
}

extension AlertSharing {
    fileprivate var entryCount: Int { entries.indices.count { entries[$0] != nil } }

    fileprivate var backlogCount: Int {
        let unsent: Int =
            outbox.count + announcements.checks.count + delayed.values.reduce(0) { $0 + $1.count }
        let offered: Int = offers.owedReplies.count + (offers.isEmpty ? 0 : 1)
        return unsent + offered + links.values.reduce(0) { $0 + $1.backlogCount }
    }
}

extension PeerLink {
    fileprivate var backlogCount: Int {
        flights.count + lost.slots.count + queues.reduce(0) { $0 + $1.order.count }
    }
}
