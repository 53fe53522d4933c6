package import AMText

/// The records that have a quota of their own when the history is full.
package enum HistoryShare: String, Sendable, CaseIterable {
    /// The starts and ends of alerts, and of their mutes.
    case alerts
    /// Failed attempts to notify.
    case failures
    /// Delivered notifications, and records of silences, the configuration and nodes.
    case others
    /// Who was on call.
    case shifts = "turns"
}

/// The state of the history, for the metrics and the status.
package struct HistoryStats: Sendable {
    package var retention = GoDuration.zero
    /// Why the latest records could not be written; nil: they were.
    package var failure: HistoryFailure?
    package var bytes = 0
    /// Records that found no room in the queue or could not be written.
    package var dropped: UInt64 = 0
    /// The damaged blocks and files that were found since the start.
    package var damaged = 0
    /// The time of the oldest record of each share that has any.
    package var oldestRecords: [HistoryShare: Timestamp] = [:]
    /// What was deleted before its time to make room. Unit: bytes.
    package var evictedBytes: [HistoryShare: UInt64] = [:]

    package init() {}

    package var isHealthy: Bool { failure == nil }
}
