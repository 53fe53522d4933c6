import AMCore
import AMText
import Glibc

/// A decoded block: one row of `history.db`, with many records of one kind. `HistoryBlockWriter` describes
/// the format.
final class HistoryBlock {
    let kind: HistoryBlockKind
    let id: Int64
    let texts: UnsafeRawBufferPointer
    private let node: String
    private let records: UnsafeRawBufferPointer
    private let storage: UnsafeMutableRawBufferPointer

    /// Returns nil if the bytes are damaged.
    init?(_ bytes: UnsafeRawBufferPointer, kind: HistoryBlockKind, id: Int64) {
        self.kind = kind
        self.id = id
        var sealed = RowReader(sealed: bytes, RowSum(UInt64(bitPattern: id)))
        let isPacked = bytes.starts(with: HistoryBlockWriter.packedMark)
        if isPacked { _ = sealed.number() }
        guard let length = isPacked ? RecordPacker.length(in: &sealed) : sealed.remaining else { return nil }
        storage = .allocate(byteCount: length, alignment: 1)
        if !isPacked { storage.copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[..<length])) }
        let isSound = !isPacked || RecordPacker.unpack(&sealed, into: storage)
        var row = RowReader(UnsafeRawBufferPointer(rebasing: storage[..<(isSound ? length : 0)]))
        node = row.text()
        texts = row.piece()
        records = row.piece()
        guard row.isWhole else { return nil }
    }

    deinit { storage.deallocate() }

    /// Visits each record's position and fields. The fields are valid as long as the block.
    func forEachRecord(_ visit: (HistoryPosition, RowReader) -> Void) {
        var row = RowReader(records)
        var position = HistoryPosition.first
        while row.hasMore {
            position.milliseconds &+= row.signed()
            position.sequence &+= row.signed()
            visit(position, RowReader(row.piece()))
        }
    }

    /// Returns false if no record can contain this alert. It only searches for the fingerprint's bytes, so
    /// true may be a false positive.
    func mayContain(_ fingerprint: Fingerprint) -> Bool {
        let wanted = fingerprint.rawValue
        guard var at = records.baseAddress, records.count >= 8 else { return false }
        let end = at + records.count - 7
        while let found = memchr(at, CInt(wanted & 0xFF), end - at) {
            if UInt64(littleEndian: found.loadUnaligned(as: UInt64.self)) == wanted { return true }
            at = UnsafeRawPointer(found) + 1
        }
        return false
    }

    /// The alerts of a failed attempt are stored as a separate block (`HistoryAlertList`), which holds alerts
    /// instead of records. This reads these alerts, and is valid only for such a block.
    var listedAlerts: RowReader { RowReader(records) }

    /// The id of the `HistoryAlertList` that a record refers to, or nil if it has none.
    func listID(_ fields: RowReader) -> Int64? {
        guard kind == .failure else { return nil }
        var fields = fields
        _ = (fields.byte(), fields.number(), fields.number())
        return Int64(bitPattern: fields.fixed())
    }

    /// Reads a field that refers to a string or a label, and returns the offset in `texts`. An invalid offset
    /// marks `fields` as damaged, and returns `texts.count`.
    func offset(_ fields: inout RowReader) -> Int {
        let offset = fields.number()
        if offset < texts.count { return Int(offset) }
        fields.reject()
        return texts.count
    }

    func entry(at offset: Int) -> RowReader { RowReader(UnsafeRawBufferPointer(rebasing: texts[offset...])) }

    /// Decodes a record, or returns nil if it is damaged. The alerts of a failed attempt are not included,
    /// because they are stored separately in a `HistoryAlertList`.
    func record(_ fields: RowReader, at position: HistoryPosition, maxAlerts: Int) -> HistoryRecord? {
        var fields = fields
        guard let content = content(&fields, maxAlerts: maxAlerts), fields.isWhole else { return nil }
        let isByPeer =
            switch content {
            case .notification(let notification): notification.attempt == nil
            case .silence(let change): change.isByPeer
            case .alert, .config, .node, .mute, .shift: false
            }
        return HistoryRecord(time: position.time, node: isByPeer ? "" : node, content: content)
    }

    private func content(_ fields: inout RowReader, maxAlerts: Int) -> HistoryRecord.Content? {
        switch kind {
        case .notification, .failure:
            return notification(&fields, maxAlerts: maxAlerts).map { .notification($0) }
        case .alert:
            var alert = alert(&fields)
            let (start, end) = (fields.moment(), alert.isResolved ? fields.moment() : nil)
            if fields.hasMore { alert.annotations = labels(&fields) }
            return .alert(alert, startsAt: start, endsAt: end)
        case .silence: return silence(&fields).map { .silence($0) }
        case .config:
            guard let action = ConfigurationEvent(rawValue: text(&fields)) else { return nil }
            return .config(action, user: fields.hasMore ? text(&fields) : nil)
        case .node:
            return .node(
                NodeEvent(hasJoined: fields.byte() == 1, name: text(&fields), address: text(&fields)))
        case .mute: return mute(&fields)
        case .shift: return .shift(shift(&fields))
        }
    }

    private func mute(_ fields: inout RowReader) -> HistoryRecord.Content? {
        let (alert, receiver) = (alert(&fields), text(&fields))
        guard let code = HistoryBlockWriter.Cause(rawValue: fields.byte()) else { return nil }
        let cause: MuteCause? =
            switch code {
            case .unmuted: nil
            case .silence: .silence(id: text(&fields), createdBy: text(&fields), comment: text(&fields))
            case .inhibition:
                .inhibition(
                    rule: text(&fields), source: Fingerprint(rawValue: fields.fixed()), labels(&fields))
            case .timeIntervals: .timeIntervals((0..<fields.count(ofSize: 1)).map { _ in text(&fields) })
            }
        return .mute(alert, receiver: receiver, cause)
    }

    private func shift(_ fields: inout RowReader) -> ShiftRecord {
        let isHandover = fields.byte() == 1
        var shift = ShiftRecord(
            receiver: text(&fields), participant: text(&fields), startsAt: fields.moment(),
            endsAt: fields.moment()
        )
        shift.isHandover = isHandover
        guard fields.hasMore else { return shift }
        shift.cover = ShiftRecord.Cover(
            id: text(&fields), replaces: text(&fields), createdBy: text(&fields), comment: text(&fields))
        return shift
    }

    func silence(_ fields: inout RowReader) -> SilenceEvent? {
        guard let action = SilenceEvent.Action(rawValue: text(&fields)) else { return nil }
        let (isByPeer, id) = (fields.byte() == 1, text(&fields))
        guard let silence = SilenceRowCodec.read(fields.piece(), id: id) else { return nil }
        var change = SilenceEvent(action, silence, isByPeer: isByPeer)
        guard fields.hasMore else { return change }
        guard let actor = HistoryBlockWriter.Actor(rawValue: fields.byte()) else { return nil }
        change.actor = actor == .user ? .user(text(&fields)) : .server
        return change
    }

    private func notification(_ fields: inout RowReader, maxAlerts: Int) -> HistoryRecord.Notification? {
        guard let outcome = HistoryBlockWriter.Outcome(rawValue: fields.byte()) else { return nil }
        let (receiver, key) = (text(&fields), text(&fields))
        var alerts: [HistoryRecord.Alert] = []
        if kind == .failure { _ = fields.fixed() } else { alerts = self.alerts(&fields, limit: maxAlerts) }
        var record = HistoryRecord.Notification(
            group: EventGroup(key: key, labels: labels(&fields), receiver: receiver),
            integration: "\(text(&fields))[\(fields.signed())]")
        record.alerts = alerts
        record.firing = Int(UInt32(clamping: fields.number()))
        record.resolved = Int(UInt32(clamping: fields.number()))
        if outcome == .deliveredByPeer {
            record.peerReason = text(&fields)
        } else {
            record.attempt = NotificationAttempt(
                number: Int(clamping: fields.number()), reason: text(&fields),
                seconds: Double(fields.number()) / 1e6, failure: outcome == .failed ? text(&fields) : nil)
            if fields.hasMore, case let missed = text(&fields), !missed.isEmpty {
                record.attempt?.unreached = missed
            }
        }
        if fields.hasMore { record.medium = text(&fields) }
        return record
    }

    /// Consumes all alerts of a notification, and returns the first `limit` of them.
    func alerts(_ fields: inout RowReader, limit: Int) -> [HistoryRecord.Alert] {
        var alerts: [HistoryRecord.Alert] = []
        for number in 0..<fields.count(ofSize: 10) {
            if number < limit { alerts.append(alert(&fields)) } else { skipAlert(&fields) }
        }
        for _ in 0..<fields.count(ofSize: 8) { _ = fields.fixed() }
        return alerts
    }

    private func alert(_ fields: inout RowReader) -> HistoryRecord.Alert {
        HistoryRecord.Alert(
            fingerprint: Fingerprint(rawValue: fields.fixed()), labels: labels(&fields),
            isResolved: fields.byte() == 1)
    }

    private func skipAlert(_ fields: inout RowReader) {
        _ = fields.fixed()
        for _ in 0..<fields.count(ofSize: 1) { _ = fields.number() }
        _ = fields.byte()
    }

    private func labels(_ fields: inout RowReader) -> LabelSet {
        let labels = (0..<fields.count(ofSize: 1)).map { _ in
            var label = entry(at: offset(&fields))
            return Label(label.text(), label.text())
        }
        let isSorted = zip(labels, labels.dropFirst()).allSatisfy { $0.name.precedesByBytes($1.name) }
        return isSorted ? LabelSet(sorted: labels) : LabelSet(labels)
    }

    private func text(_ fields: inout RowReader) -> String {
        var text = entry(at: offset(&fields))
        return text.text()
    }
}
