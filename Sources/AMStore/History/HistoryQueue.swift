import AMCore

/// Events that wait to be written. Alerts have a room of their own, so that a burst of them cannot displace
/// the other records.
struct HistoryQueue: Sendable {
    /// Limit: the memory that waiting alerts hold, and that the other events hold. Unit: bytes.
    static let room = 32 << 20

    private(set) var batches: [EventBatch] = []
    private(set) var count = 0
    private var alertBytes = 0
    private var otherBytes = 0

    /// Whether it is better to write now than to wait for more.
    var isWorthWriting: Bool { alertBytes + otherBytes >= 1 << 20 }

    /// Adds the events that the history keeps. Returns: how many of them did not fit.
    mutating func add(_ batch: EventBatch) -> Int {
        var kept = batch
        var dropped = 0
        kept.events.removeAll { event in
            guard let kind = event.historyKind(at: batch.time) else { return true }
            guard (kind == .alert ? alertBytes : otherBytes) < Self.room else {
                dropped += 1
                return true
            }
            if kind == .alert {
                alertBytes += Self.size(of: event)
            } else {
                otherBytes += Self.size(of: event)
            }
            return false
        }
        if !kept.events.isEmpty { batches.append(kept) }
        count += kept.events.count
        return dropped
    }

    /// An estimate. Unit: bytes.
    private static func size(of event: Event) -> Int {
        switch event {
        case .alertCreated(let alert), .alertEnded(let alert), .alertFiredAgain(let alert):
            MemoryLayout<Event>.stride + alert.body.bytes.count
        case .notification(let event): 512 * (1 + min(event.alerts.count, 4096))
        default: 512
        }
    }
}
