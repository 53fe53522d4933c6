package import AMText

/// A category of history records. Each category has its own quota when the history is full.
package enum HistoryShare: String, Sendable, CaseIterable {
    /// Alerts that fired, resolved, or were muted or unmuted.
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
    /// Why the latest records could not be written, or nil if the write succeeded.
    package var failure: HistoryFailure?
    package var bytes = 0
    /// Records that were dropped because the queue was full or the write failed.
    package var dropped: UInt64 = 0
    /// The damaged blocks and files that were found since startup.
    package var damaged = 0
    /// The time of the oldest record of each share that has any.
    package var oldestRecords: [HistoryShare: Timestamp] = [:]
    /// The bytes that were deleted before their retention ended, to free space.
    package var evictedBytes: [HistoryShare: UInt64] = [:]

    package init() {}

    package var isHealthy: Bool { failure == nil }
}
