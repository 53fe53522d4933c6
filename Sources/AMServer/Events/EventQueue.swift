import AMNotify
import AMSystem
import AMText

/// The events that wait for one output. They are sent in order while the output keeps up. If it falls behind,
/// rare events, such as notifications, are sent first, and frequent events, which occur for every alert, are
/// dropped first.
struct EventQueue: Sendable {
    /// Numbers of events, by kind.
    typealias Losses = [RecordedEvent.Kind: Int]

    private struct Entry {
        let event: QueuedEvent
        let number: UInt64
        let since: SteadyTime
    }

    private struct Part {
        var entries = FIFOQueue<Entry>()
        var bytes = 0

        mutating func append(_ entry: Entry) {
            entries.append(entry)
            bytes += entry.event.bytes
        }

        mutating func popFirst() -> QueuedEvent? {
            let event = entries.popFirst()?.event
            bytes -= event?.bytes ?? 0
            return event
        }
    }

    /// The maximum memory of all events, in bytes.
    static let room = 64 << 20
    /// The memory in bytes that frequent events may use for longer than `maxBurstDuration`, for example while
    /// an output is down. During a shorter burst, they may use the whole capacity.
    static let sustainedCapacity = 8 << 20
    static let maxBurstDuration = GoDuration.seconds(30)
    /// How long a rare event waits for earlier frequent ones.
    static let patience = GoDuration.seconds(1)

    private var rare = Part()
    private var frequent = Part()
    private var added: UInt64 = 0

    var count: Int { rare.entries.count + frequent.entries.count }
    var bytes: Int { rare.bytes + frequent.bytes }

    /// Adds events, and evicts the oldest frequent events if necessary. Returns what was dropped.
    mutating func add(_ events: [QueuedEvent], at now: SteadyTime) -> Losses {
        var lost: Losses = [:]
        for event in events {
            while bytes >= Self.room || hasStaleEvents(at: now), let oldest = frequent.popFirst() {
                lost[oldest.kind, default: 0] += 1
            }
            guard bytes < Self.room else {
                lost[event.kind, default: 0] += 1
                continue
            }
            added += 1
            let entry = Entry(event: event, number: added, since: now)
            if event.isFrequent { frequent.append(entry) } else { rare.append(entry) }
        }
        return lost
    }

    mutating func next(at now: SteadyTime) -> QueuedEvent? {
        guard let first = rare.entries.first else { return frequent.popFirst() }
        let isOldest = frequent.entries.first.map { first.number < $0.number } ?? true
        let isUrgent = first.since + Self.patience <= now || rare.bytes >= Self.sustainedCapacity
        return isOldest || isUrgent ? rare.popFirst() : frequent.popFirst()
    }

    mutating func dropFrequent() -> Losses {
        var lost: Losses = [:]
        while let event = frequent.popFirst() { lost[event.kind, default: 0] += 1 }
        return lost
    }

    mutating func dropAll() -> Losses {
        var lost = dropFrequent()
        while let event = rare.popFirst() { lost[event.kind, default: 0] += 1 }
        return lost
    }

    private func hasStaleEvents(at now: SteadyTime) -> Bool {
        guard frequent.bytes > Self.sustainedCapacity, let oldest = frequent.entries.first else {
            return false
        }
        return oldest.since + Self.maxBurstDuration <= now
    }
}
