import AMCore
import AMText

/// Events that wait to be written to the history. Alerts, failed attempts and all other events each have
/// their own capacity, so that a burst of one category cannot displace the others.
struct HistoryQueue: Sendable {
    /// The maximum memory for the waiting events of one category, in bytes.
    static let room = 32 << 20

    private(set) var batches: [EventBatch] = []
    private(set) var count = 0
    /// The events that did not fit.
    private(set) var dropped = 0
    private var bytes = (alerts: 0, failures: 0, others: 0)

    /// Whether it is better to write now than to wait for more.
    var isWorthWriting: Bool { bytes.alerts + bytes.failures + bytes.others >= 1 << 20 }

    /// Adds the events that the history keeps.
    /// - Returns: How many of them did not fit.
    mutating func add(_ batch: EventBatch) -> Int {
        var kept = batch
        let before = dropped
        // The events are copied only if one is left out.
        var others: [Event]?
        for i in batch.events.indices {
            if admits(batch.events[i], at: batch.time) {
                others?.append(batch.events[i])
            } else if others == nil {
                others = Array(batch.events[..<i])
            }
        }
        kept.events = others ?? batch.events
        if !kept.events.isEmpty { batches.append(kept) }
        count += kept.events.count
        return dropped - before
    }

    private mutating func admits(_ event: Event, at time: Timestamp) -> Bool {
        guard let share = event.blockKind(at: time)?.share else { return false }
        let fits =
            switch share {
            case .alerts: Self.admit(event, to: &bytes.alerts)
            case .failures: Self.admit(event, to: &bytes.failures)
            case .others, .shifts: Self.admit(event, to: &bytes.others)
            }
        if !fits { dropped += 1 }
        return fits
    }

    private static func admit(_ event: Event, to bytes: inout Int) -> Bool {
        guard bytes < room else { return false }
        bytes += size(of: event)
        return true
    }

    /// Estimates the memory of an event, in bytes.
    private static func size(of event: Event) -> Int {
        switch event {
        case .alertCreated(let alert), .alertEnded(let alert), .alertFiredAgain(let alert):
            MemoryLayout<Event>.stride + alert.body.bytes.count
        case .muteChanged(let alert, _, _): 256 + alert.body.bytes.count
        case .notification(let event): 512 * (1 + min(event.alerts.count, 4096))
        default: 512
        }
    }
}
