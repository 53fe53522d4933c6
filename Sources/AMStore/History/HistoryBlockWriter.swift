import AMCore
import AMText

/// Collects records of one kind in a block, which is one row of `history.db`. Texts and labels are stored
/// once in a block, and records refer to them by their offset.
/// Shape: node, texts, records, checksum. A record is the steps in time and sequence from the record before
/// it, and its length and fields. `HistoryBlock` reads it.
final class HistoryBlockWriter {
    /// The first byte of a notification.
    enum Outcome: UInt8 { case delivered, failed, deliveredByPeer }

    let kind: HistoryKind
    /// No record lies outside of these positions. The sequence of the lowest one identifies the block.
    private(set) var lowest: HistoryPosition
    private(set) var highest: HistoryPosition
    /// Whether it has records that are not in the file.
    var isChanged = false

    private var previous = HistoryPosition.first
    private var records = RowWriter()
    private var encoder = RecordEncoder()

    /// A block ends at this size, because it is written again with every new record. Unit: bytes.
    private static let size = 32 * 1024
    /// It also ends after this time, because it is deleted as a whole. Unit: milliseconds.
    private static let span: Int64 = 3_600_000

    init(_ kind: HistoryKind, from position: HistoryPosition) {
        self.kind = kind
        (lowest, highest) = (position, position)
    }

    func hasRoom(at position: HistoryPosition) -> Bool {
        records.count + encoder.texts.bytes.count < Self.size
            && position.milliseconds - lowest.milliseconds < Self.span
            && highest.milliseconds - position.milliseconds < Self.span
    }

    /// Shape: call with ascending sequences.
    func append(_ event: Event, at position: HistoryPosition) {
        encoder.encode(event)
        records.signed(position.milliseconds - previous.milliseconds)
        records.signed(position.sequence - previous.sequence)
        records.piece(encoder.fields)
        previous = position
        lowest.milliseconds = min(lowest.milliseconds, position.milliseconds)
        highest.milliseconds = max(highest.milliseconds, position.milliseconds)
        highest.sequence = position.sequence
        isChanged = true
    }

    func encoded(node: String) -> [UInt8] {
        var row = RowWriter(capacity: records.count + encoder.texts.bytes.count + 128)
        row.text(node)
        row.piece(encoder.texts.bytes)
        row.piece(records)
        row.seal(RowSum(UInt64(bitPattern: lowest.sequence)))
        return row.bytes
    }
}

/// Writes the fields of records. Those that queries ask about come first.
private struct RecordEncoder {
    private(set) var texts = HistoryTexts()
    /// Those of the latest record.
    private(set) var fields = RowWriter()
    private var scratch = RowWriter()

    /// Limit: the alerts of a delivered notification of which only the fingerprint is kept.
    private static let mostFingerprints = 10_000
    /// Limit: the text of a failure. Unit: bytes.
    private static let failureLength = 500

    mutating func encode(_ event: Event) {
        fields.clear()
        switch event {
        case .alertCreated(let alert), .alertFiredAgain(let alert): add(alert, isResolved: false)
        case .alertEnded(let alert): add(alert, isResolved: true)
        case .notification(let notification): add(notification)
        case .silence(let change):
            add(change.action.rawValue)
            fields.byte(change.isByPeer ? 1 : 0)
            add(change.silence.id)
            var row = RowWriter()
            SilenceRowCodec.write(change.silence, to: &row)
            fields.piece(row)
        case .configuration(let action): add(action.rawValue)
        case .member(let member):
            fields.byte(member.hasJoined ? 1 : 0)
            add(member.name)
            add(member.address)
        case .alertGrouped, .alertReleased, .alertSilenced, .alertInhibited:
            preconditionFailure("only events with a kind of record are encoded")
        }
    }

    private mutating func add(_ alert: EventAlert, isResolved: Bool) {
        fields.fixed(alert.fingerprint.rawValue)
        alert.body.bytes.withUnsafeBytes { addLabels(ofBody: $0) }
        fields.byte(isResolved ? 1 : 0)
        fields.moment(alert.times.startsAt)
        if isResolved { fields.moment(alert.times.endsAt) }
    }

    private mutating func add(_ event: NotificationEvent) {
        let outcome: HistoryBlockWriter.Outcome =
            switch event.origin {
            case .own(let attempt): attempt.failure == nil ? .delivered : .failed
            case .peer: .deliveredByPeer
            }
        fields.byte(outcome.rawValue)
        add(event.group.receiver)
        add(event.group.key)
        let listed = event.alerts.prefix(HistoryRecord.Notification.mostAlerts)
        fields.number(UInt64(listed.count))
        for alert in listed {
            fields.fixed(alert.fingerprint.rawValue)
            add(alert.labels)
            fields.byte(alert.isResolved ? 1 : 0)
        }
        // The retries of a large group would fill the file.
        let others = event.alerts[listed.endIndex...].prefix(outcome == .failed ? 0 : Self.mostFingerprints)
        fields.number(UInt64(others.count))
        for alert in others { fields.fixed(alert.fingerprint.rawValue) }
        add(event.group.labels)
        add(event.integration.kind)
        fields.signed(Int64(event.integration.index))
        switch event.origin {
        case .peer(_, let firing, let resolved, let reason):
            fields.number(UInt64(firing))
            fields.number(UInt64(resolved))
            add(reason?.rawValue ?? "")
        case .own(let attempt):
            let resolved = event.alerts.count { $0.isResolved }
            fields.number(UInt64(event.alerts.count - resolved))
            fields.number(UInt64(resolved))
            fields.number(UInt64(attempt.number))
            add(attempt.reason)
            fields.number(UInt64(exactly: (attempt.seconds * 1e6).rounded()) ?? 0)
            if let failure = attempt.failure { add(Self.kept(of: failure)) }
        }
    }

    /// The beginning of an error text, without URLs.
    private static func kept(of failure: String) -> String {
        Truncate.bytes(failure, failureLength).text.split(separator: " ", omittingEmptySubsequences: false)
            .map { $0.contains("://") ? ($0.hasSuffix(":") ? "<url>:" : "<url>") : $0 }.joined(separator: " ")
    }

    private mutating func add(_ text: String) {
        scratch.clear()
        scratch.text(text)
        fields.number(scratch.read { texts.offset(of: $0) })
    }

    private mutating func add(_ labels: LabelSet) {
        scratch.clear()
        scratch.labels(labels)
        let encoded = scratch
        encoded.read { addLabels(ofBody: $0) }
    }

    /// A body encodes each label as `HistoryTexts` does.
    private mutating func addLabels(ofBody body: UnsafeRawBufferPointer) {
        var cursor = BodyCursor(body)
        let count = cursor.varint() ?? 0
        fields.number(UInt64(count))
        for _ in 0..<count {
            let start = cursor.position
            _ = (cursor.text(), cursor.text())
            fields.number(texts.offset(of: UnsafeRawBufferPointer(rebasing: body[start..<cursor.position])))
        }
    }
}
