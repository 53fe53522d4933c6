import AMCore
import AMNotify
import AMText

/// An event that waits for an output. It is not encoded yet, and all outputs share its memory.
struct QueuedEvent: Sendable {
    let kind: RecordedEvent.Kind
    /// An estimate of the memory that it holds.
    let bytes: Int
    /// Nil for the startup and shutdown events.
    private let event: Event?
    private let time: Timestamp
    private let position: Int

    /// The bytes that an event needs in addition to its strings: its queue entry and allocation overhead.
    private static let overhead = 256

    /// Returns nil if the recorder has no such event.
    init?(_ event: Event, of batch: EventBatch) {
        guard let kind = RecordedEvent.Kind(event) else { return nil }
        self.kind = kind
        self.event = event
        bytes = Self.overhead + Self.size(of: event)
        time = batch.time
        position = batch.position
    }

    /// Creates a startup or shutdown event.
    init(_ kind: RecordedEvent.Kind, at time: Timestamp, position: Int) {
        self.kind = kind
        self.time = time
        self.position = position
        event = nil
        bytes = Self.overhead
    }

    /// Whether such an event occurs for each alert, so that thousands can arrive at once.
    var isFrequent: Bool {
        switch kind {
        case .alertCreated, .alertResolved, .alertGrouped, .silenceMutedAlert, .inhibitionMutedAlert: true
        case .alertmanagerStartupEvent, .alertmanagerShutdownEvent, .notification, .silenceCreated,
            .silenceUpdated:
            false
        }
    }

    func translated(by schema: EventSchema) -> RecordedEvent? {
        var schema = schema
        schema.position = position
        if let event { return schema.translate(event, at: time) }
        return kind == .alertmanagerStartupEvent ? schema.startup(at: time) : schema.shutdown(at: time)
    }

    private static func size(of event: Event) -> Int {
        switch event {
        case .alertCreated(let alert): return alert.body.bytes.count
        case .alertGrouped(let alert, let group), .alertReleased(let alert, let group):
            return alert.body.bytes.count + size(of: group)
        case .alertSilenced(let labels, _), .alertInhibited(let labels, _, _): return size(of: labels)
        case .silence(let change): return size(of: change.silence)
        case .notification(let sent):
            let hashes = sent.flush.map { $0.firing.count + $0.resolved.count + $0.muted.count } ?? 0
            var bytes = size(of: sent.group) + hashes * MemoryLayout<UInt64>.stride
            var texts = ByteBuilder()
            for alert in sent.alerts + (sent.flush.map { $0.unsentAlerts + $0.mutedAlerts } ?? []) {
                texts.removeAll()
                alert.appendLabels(to: &texts)
                alert.appendDetails(to: &texts)
                bytes += MemoryLayout<NotifiedAlert>.stride + texts.count
            }
            return bytes
        default: return 0
        }
    }

    private static func size(of group: EventGroup) -> Int { group.key.utf8.count + size(of: group.labels) }

    private static func size(of silence: Silence) -> Int {
        silence.matcherSets.joined().reduce(silence.comment.utf8.count + size(of: silence.annotations)) {
            $0 + overhead + $1.value.utf8.count
        }
    }

    /// Counts only the values, because label names are few and shared.
    private static func size(of set: LabelSet) -> Int {
        set.labels.reduce(0) { $0 + MemoryLayout<Label>.stride + $1.value.utf8.count }
    }
}
