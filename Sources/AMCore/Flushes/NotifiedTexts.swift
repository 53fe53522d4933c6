internal import AMBytes

/// A copy of the labels and details (annotations and generator URL) of the alerts of one notification. It
/// does not refer to the engine's label table.
///
/// The alerts of a group share most labels, so a label is stored only once if the previous alert has it at
/// the same index. Details are shared with the alert table, whose buffers are immutable.
final class NotifiedTexts: EncodedAlerts {
    private typealias Bytes = UnsafeRawBufferPointer

    private struct Entry {
        var content: AlertContent
        /// Where its labels begin in `offsets`.
        var firstOffsetIndex: Int
    }

    private let entries: [Entry]
    /// For each label of each alert: where it begins in `bytes`.
    private let offsets: [UInt32]
    /// Names alternate with values, encoded like the strings of an `AlertBody`.
    private let bytes: [UInt8]

    /// - Parameter content: Returns the content of the alert at an index below `count`.
    init(count: Int, _ texts: borrowing LabelTexts, content: (Int) -> AlertContent) {
        var entries: [Entry] = []
        var offsets: [UInt32] = []
        var bytes = ByteBuilder(capacity: 256 + 64 * count)
        var before = LabelRun()
        entries.reserveCapacity(count)
        for index in 0..<count {
            let content = content(index)
            let (labels, earlier, first) = (content.labels.unretained, before.unretained, offsets.count)
            if index == 0 { offsets.reserveCapacity(count * labels.count) }
            for i in labels.indices {
                if i < earlier.count, earlier[i] == labels[i] {
                    offsets.append(offsets[first - earlier.count + i])
                } else {
                    offsets.append(UInt32(bytes.count))
                    texts.append(label: labels[i], to: &bytes)
                }
            }
            // The entries retain the labels of each alert, which keeps the unretained `labels` and `earlier`
            // valid.
            entries.append(Entry(content: content, firstOffsetIndex: first))
            before = content.labels
        }
        self.entries = entries
        self.offsets = offsets
        self.bytes = bytes.array
    }

    func details(of index: Int) -> (annotations: LabelSet, generatorURL: String) {
        entries[index].content.annotationsAndURL
    }

    func appendDetails(of index: Int, to out: inout ByteBuilder) {
        entries[index].content.appendDetails(to: &out)
    }

    func labels(of index: Int) -> LabelSet {
        var labels: [Label] = []
        labels.reserveCapacity(entries[index].content.labels.count)
        forEachLabel(of: index) { name, value, _ in
            labels.append(
                Label(String(decoding: name, as: UTF8.self), String(decoding: value, as: UTF8.self)))
        }
        return LabelSet(sorted: labels)
    }

    /// Appends the labels of an alert as a list in the format of `AlertBody`.
    func appendLabels(of index: Int, to out: inout ByteBuilder) {
        out.append(varint: entries[index].content.labels.count)
        forEachLabel(of: index) { _, _, encoded in out.append(encoded) }
    }

    @inline(always)
    private func forEachLabel(of index: Int, _ body: (_ name: Bytes, _ value: Bytes, _ both: Bytes) -> Void) {
        let first = entries[index].firstOffsetIndex
        bytes.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            for label in first..<first + entries[index].content.labels.count {
                cursor.position = Int(offsets[label])
                guard let name = cursor.text(), let value = cursor.text() else {
                    preconditionFailure("a label of a notification ends too early")
                }
                body(name, value, Bytes(rebasing: raw[Int(offsets[label])..<cursor.position]))
            }
        }
    }
}

extension NotifiedAlert {
    /// Returns alerts of a flush with their current annotations, for a notification.
    /// - Parameter author: Returns who has acknowledged the alert at an index, or nil if nobody has.
    static func list(
        _ positions: [Int], of alerts: [Flush.FlushAlert], _ tables: Tables,
        author: (Int) -> String? = { _ in nil }
    ) -> [NotifiedAlert] {
        let table = tables.alerts.slots
        let texts = NotifiedTexts(count: positions.count, tables.labels.texts) {
            table[taken: alerts[positions[$0]].slot].content
        }
        let all = Indirect<any EncodedAlerts>(wrappedValue: texts)
        return positions.indices.map { index in
            let (position, alert) = (positions[index], alerts[positions[index]])
            var notified = NotifiedAlert(
                table[taken: alert.slot].fingerprint, index: index, of: all, times: alert.times,
                isResolved: alert.isResolved)
            notified.isUnconfirmed = alert.life == .unconfirmed
            if !notified.isResolved, let author = author(position) { notified.acknowledgedBy = author }
            if alert.isResolved, tables.hasTimedOut(alert.slot, alert.times) {
                notified.annotations = LabelSet(notified.annotations.labels + [EndAnnotation.timedOut])
            }
            return notified
        }
    }
}
