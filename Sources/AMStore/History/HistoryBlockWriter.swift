import AMBytes
import AMCore
import AMText

/// Collects records of one kind in a block, which is one row of `history.db`. Strings and labels are stored
/// once in a block, and records refer to them by their offset.
/// A block holds: `packedMark`; the node, strings and records, compressed by `RecordPacker`; a checksum. A
/// record holds the deltas of time and sequence from the previous record, its length and its fields.
/// `HistoryBlock` reads this format.
final class HistoryBlockWriter {
    /// The first byte of a notification's record.
    enum Outcome: UInt8 { case delivered, failed, deliveredByPeer, partial }
    /// The stored form of `SilenceEvent.Actor`.
    enum Actor: UInt8 { case user, server }

    /// The stored form of `MuteCause`.
    enum Cause: UInt8 { case unmuted, silence, inhibition, timeIntervals }

    let kind: HistoryBlockKind
    /// The bounds of the records' times and sequence numbers. `lowest.sequence` is the ID of the block.
    private(set) var lowest: HistoryPosition
    private(set) var highest: HistoryPosition
    /// Whether it has records that are not in the file.
    var isChanged = false

    private var previous = HistoryPosition.first
    private var records = RowWriter()
    private var encoder = RecordEncoder()
    /// The IDs of the `HistoryAlertList`s that this block refers to, and their total size in bytes.
    private var lists: Set<Int64> = []
    private var listBytes = 0

    /// Marks a compressed block. An uncompressed block begins with the length of the node name, which is
    /// never encoded as these bytes.
    static let packedMark: [UInt8] = [0x80, 0]
    /// The size limit of a block, in bytes. It is small because the block is rewritten for every new record.
    private static let size = 32 * 1024
    /// The maximum time span of a block, in milliseconds. It is limited because a block is deleted as a
    /// whole.
    private var span: Int64 { (kind == .shift ? 24 : 1) * 3_600_000 }

    init(_ kind: HistoryBlockKind, from position: HistoryPosition) {
        self.kind = kind
        (lowest, highest) = (position, position)
    }

    /// Returns whether the block can accept a record at this position.
    /// - Parameter room: The size limit of the file. A block's alert lists may use only a sixteenth of it.
    func hasRoom(at position: HistoryPosition, of room: Int) -> Bool {
        records.count + encoder.texts.bytes.count < Self.size && listBytes < room / 16
            && position.milliseconds - lowest.milliseconds < span
            && highest.milliseconds - position.milliseconds < span
    }

    /// Adds the record of an event. Call this in ascending order of sequence numbers.
    /// - Returns: The alert list that the caller must store, if the record is the first in this block to
    ///   refer to it.
    func append(_ event: Event, at position: HistoryPosition) -> HistoryAlertList? {
        let list = encoder.encode(event)
        records.signed(position.milliseconds - previous.milliseconds)
        records.signed(position.sequence - previous.sequence)
        records.piece(encoder.fields)
        previous = position
        lowest.milliseconds = min(lowest.milliseconds, position.milliseconds)
        highest.milliseconds = max(highest.milliseconds, position.milliseconds)
        highest.sequence = position.sequence
        isChanged = true
        guard let list, lists.insert(list.id).inserted else { return nil }
        listBytes += list.data.count
        return list
    }

    func encoded(node: String) -> [UInt8] {
        var row = RowWriter(capacity: records.count + encoder.texts.bytes.count + 128)
        row.text(node)
        row.piece(encoder.texts.bytes)
        row.piece(records)
        var (packer, packed) = (RecordPacker(), RowWriter())
        for byte in Self.packedMark { packed.byte(byte) }
        row.read { packer.pack($0, to: &packed) }
        packed.seal(RowSum(UInt64(bitPattern: lowest.sequence)))
        return packed.bytes
    }
}

/// The alerts of a failed attempt. They are stored apart from its record, so that all attempts with the same
/// alerts share them.
/// A list is stored as an uncompressed block whose records are the alerts, encoded as in a delivered
/// notification.
struct HistoryAlertList {
    /// The first 8 bytes of the SHA-256 of the content.
    let id: Int64
    let data: [UInt8]
}

extension HistoryAlertList {
    init(_ alerts: [NotifiedAlert]) {
        var encoder = RecordEncoder()
        encoder.add(alerts)
        var row = RowWriter(capacity: encoder.fields.count + encoder.texts.bytes.count + 32)
        row.text("")
        row.piece(encoder.texts.bytes)
        row.piece(encoder.fields)
        let key = row.read { Digest.sha256($0) }.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        row.seal(RowSum(key))
        self.init(id: Int64(bitPattern: key), data: row.bytes)
    }
}

/// Encodes the fields of records. The fields that queries filter on come first, so that `HistoryFilter` can
/// skip the rest.
private struct RecordEncoder {
    private(set) var texts = HistoryTexts()
    /// The fields of the latest record.
    private(set) var fields = RowWriter()
    private var scratch = RowWriter()
    /// The offsets in `texts` of the current alert's stored annotations.
    private var kept: [UInt64] = []

    /// A notification's record stores the labels of its first alerts, and only the fingerprints of the
    /// others. This is the maximum number of those fingerprints.
    private static let maxFingerprints = 10_000
    /// The maximum length, in bytes, of an error message, a list of unreached recipients, a user name or a
    /// comment.
    private static let maxTextLength = 500
    /// Returns whether the history stores an annotation. It stores those that say what an alert is about and
    /// what to do, and those that say why or by whom it was ended (`EndAnnotation`).
    private static func isKept(_ name: UnsafeRawBufferPointer) -> Bool {
        @inline(always) func has(_ text: StaticString) -> Bool {
            name.sameBytes(as: UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
        }
        return has("description") || has("message") || has("runbook") || has("runbook_url") || has("summary")
            || has("amserver_ended") || has("amserver_resolved_by")
    }
    /// The maximum length of a stored annotation value, in bytes.
    private static let maxAnnotationLength = 1000

    /// Encodes an event into `fields`, and returns the alert list that they refer to, if any.
    mutating func encode(_ event: Event) -> HistoryAlertList? {
        fields.clear()
        switch event {
        case .alertCreated(let alert), .alertFiredAgain(let alert): add(alert, isResolved: false)
        case .alertEnded(let alert): add(alert, isResolved: true)
        case .notification(let notification): return add(notification)
        case .silence(let change):
            add(change.action.rawValue)
            fields.byte(change.isByPeer ? 1 : 0)
            add(change.silence.id)
            var row = RowWriter()
            SilenceRowCodec.write(change.silence, to: &row)
            fields.piece(row)
            add(change.actor)
        case .configuration(let action, let user):
            add(action.rawValue)
            if let user { add(Truncate.bytes(user, Self.maxTextLength).text) }
        case .node(let node):
            fields.byte(node.hasJoined ? 1 : 0)
            add(node.name)
            add(node.address)
        case .muteChanged(let alert, let receiver, let cause):
            addIdentity(of: alert, isResolved: false)
            add(receiver)
            add(cause)
        case .shift(let shift): add(shift)
        case .alertGrouped, .alertReleased, .alertSilenced, .alertInhibited:
            preconditionFailure("only events with a kind of record are encoded")
        }
        return nil
    }

    /// Appends the actor as the last field, or nothing if the actor is unknown.
    private mutating func add(_ actor: SilenceEvent.Actor) {
        switch actor {
        case .unknown: break
        case .server: fields.byte(HistoryBlockWriter.Actor.server.rawValue)
        case .user(let name):
            fields.byte(HistoryBlockWriter.Actor.user.rawValue)
            add(Truncate.bytes(name, Self.maxTextLength).text)
        }
    }

    private mutating func add(_ cause: MuteCause?) {
        switch cause {
        case nil: fields.byte(HistoryBlockWriter.Cause.unmuted.rawValue)
        case .silence(let id, let author, let comment):
            fields.byte(HistoryBlockWriter.Cause.silence.rawValue)
            for text in [id, author, comment] { add(Truncate.bytes(text, Self.maxTextLength).text) }
        case .inhibition(let rule, let source, let labels):
            fields.byte(HistoryBlockWriter.Cause.inhibition.rawValue)
            add(rule)
            fields.fixed(source.rawValue)
            add(labels)
        case .timeIntervals(let names):
            fields.byte(HistoryBlockWriter.Cause.timeIntervals.rawValue)
            fields.number(UInt64(names.count))
            for name in names { add(name) }
        }
    }

    /// Appends a shift. Its override, if any, comes last in the record.
    private mutating func add(_ shift: ShiftRecord) {
        fields.byte(shift.isHandover ? 1 : 0)
        add(shift.receiver)
        add(shift.participant)
        fields.moment(shift.startsAt)
        fields.moment(shift.endsAt)
        guard let cover = shift.cover else { return }
        for text in [cover.id, cover.replaces] { add(text) }
        for text in [cover.createdBy, cover.comment] { add(Truncate.bytes(text, Self.maxTextLength).text) }
    }

    private mutating func addIdentity(of alert: EventAlert, isResolved: Bool) {
        fields.fixed(alert.fingerprint.rawValue)
        alert.body.bytes.withUnsafeBytes { addLabels(ofBody: $0) }
        fields.byte(isResolved ? 1 : 0)
    }

    private mutating func add(_ alert: EventAlert, isResolved: Bool) {
        addIdentity(of: alert, isResolved: isResolved)
        fields.moment(alert.times.startsAt)
        if isResolved { fields.moment(alert.times.endsAt) }
        alert.body.details.withUnsafeBytes { addAnnotations(ofDetails: $0) }
    }

    /// Appends the annotations as the last field, or nothing if none is kept.
    private mutating func addAnnotations(ofDetails details: UnsafeRawBufferPointer) {
        var cursor = BodyCursor(details)
        kept.removeAll(keepingCapacity: true)
        for _ in 0..<(cursor.varint() ?? 0) {
            let start = cursor.position
            guard let name = cursor.text(), let value = cursor.text(), !value.isEmpty,
                Self.isKept(name)
            else { continue }
            if value.count <= Self.maxAnnotationLength {
                kept.append(
                    texts.offset(of: UnsafeRawBufferPointer(rebasing: details[start..<cursor.position])))
            } else {
                scratch.clear()
                scratch.text(String(decoding: name, as: UTF8.self))
                scratch.text(
                    Truncate.bytes(String(decoding: value, as: UTF8.self), Self.maxAnnotationLength).text)
                kept.append(scratch.read { texts.offset(of: $0) })
            }
        }
        guard !kept.isEmpty else { return }
        fields.number(UInt64(kept.count))
        for offset in kept { fields.number(offset) }
    }

    private mutating func add(_ event: NotificationEvent) -> HistoryAlertList? {
        let outcome: HistoryBlockWriter.Outcome =
            switch event.origin {
            case .own(let attempt):
                attempt.failure != nil ? .failed : attempt.unreached != nil ? .partial : .delivered
            case .peer: .deliveredByPeer
            }
        fields.byte(outcome.rawValue)
        add(event.group.receiver)
        add(event.group.key)
        let list = outcome == .failed ? HistoryAlertList(event.alerts) : nil
        if let list { fields.fixed(UInt64(bitPattern: list.id)) } else { add(event.alerts) }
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
            if attempt.unreached != nil || !event.medium.isEmpty {
                add(Self.kept(of: attempt.unreached ?? ""))
            }
        }
        if !event.medium.isEmpty { add(event.medium) }
        return list
    }

    mutating func add(_ alerts: [NotifiedAlert]) {
        let listed = alerts.prefix(HistoryRecord.Notification.maxAlerts)
        fields.number(UInt64(listed.count))
        var labels = ByteBuilder()
        for alert in listed {
            fields.fixed(alert.fingerprint.rawValue)
            labels.removeAll()
            alert.appendLabels(to: &labels)
            labels.read { addLabels(ofBody: $0) }
            fields.byte(alert.isResolved ? 1 : 0)
        }
        let others = alerts[listed.endIndex...].prefix(Self.maxFingerprints)
        fields.number(UInt64(others.count))
        for alert in others { fields.fixed(alert.fingerprint.rawValue) }
    }

    /// Truncates an error text, and replaces the URLs in it with `<url>`.
    private static func kept(of failure: String) -> String {
        Truncate.bytes(failure, maxTextLength).text.split(separator: " ", omittingEmptySubsequences: false)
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

    /// Appends the labels of an alert body, which encodes each label in the same way as `HistoryTexts`.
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
