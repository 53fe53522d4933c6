/// The next few alerts of a response, gathered from the tables into contiguous buffers.
///
/// Responses do not visit alerts in memory order, so each step from an alert to its content, to a label and to
/// the label's value misses the cache. The CPU overlaps these waits only within a short loop. So each step is
/// a loop of its own over several alerts, and nothing is decoded before it is gathered.
package struct UnpackedAlerts: ~Copyable {
    /// The fields of an alert, without its strings.
    package struct Head {
        package var slot: AlertSlot
        /// The routes that the alert matches, as an index into `RouteSets.lists`.
        package var routeSet: UInt32
        package var fingerprint: Fingerprint
        package var times: AlertTimes
        package var groupCount: Int
        package var labelCount: Int
        /// Whether silences match it or rules may inhibit it. If not, it is active.
        package var mayBeSuppressed: Bool
    }

    package struct Label: BitwiseCopyable {
        package var id: LabelID
        package var nameID: UInt32
        /// Whether the reader has already cached the label's name and value.
        package var isKnown: Bool
        /// Whether the label is likely to occur again. Set only if it is not known.
        package var isCommon = false
    }

    /// One for each unpacked alert, and never empty. If `limits` is reached, only a prefix of the given slots
    /// is unpacked.
    package let heads: [Head]
    /// The labels of the first alert, then those of the second, and so on.
    package let labels: [Label]
    /// For each alert, its annotations and generator URL as `AlertBody` encodes them.
    package let texts: ByteBuilder
    /// The values of the labels without `isKnown`.
    package let values: ByteBuilder

    /// The maximum number of alerts, and the number of bytes after which no further alert is added.
    private static var limits: (alerts: Int, bytes: Int) { (32, 64 << 10) }

    /// - Parameter slots: The alerts to unpack. There must be at least one, and every slot must hold an
    ///   alert.
    /// - Parameter known: The labels that the reader has cached, whose values are left out. It is a
    ///   hash table whose length is a power of two, indexed by the low bits of a label's ID.
    package init(_ slots: ArraySlice<AlertSlot>, of view: borrowing AlertmanagerView, known: [LabelID]) {
        let (alerts, table) = (view.alerts, view.labels)
        var size = 0
        let taken = slots.prefix(Self.limits.alerts).prefix { slot in
            defer { size += alerts[taken: slot].content.labels.bytes.count }
            return size < Self.limits.bytes
        }
        var heads = taken.map { Head(alerts[taken: $0], slot: $0) }
        var contents = taken.map { alerts[taken: $0].content.unretained }
        var stored = ByteBuilder(capacity: 128 * taken.count)
        for content in contents { stored.append(text: content.labels.bytes) }
        var texts = ByteBuilder(capacity: 512 * taken.count)
        var values = ByteBuilder(capacity: 64 * taken.count)
        labels = stored.read { copies in
            var cursor = BodyCursor(copies)
            for i in contents.indices { if let copy = cursor.text() { contents[i].labels.bytes = copy } }
            var labels = Self.labels(of: contents, known: known)
            heads.removeSubrange(Self.append(contents, &labels, table, to: &texts, &values)...)
            return labels
        }
        extendLifetime((alerts, table))
        self.heads = heads
        self.texts = texts
        self.values = values
    }

    @inline(never)
    private static func labels(of contents: [AlertContent.Bytes], known: [LabelID]) -> [Label] {
        Array(unsafeUninitializedCapacity: contents.reduce(0) { $0 + $1.labels.count }) { labels, count in
            for content in contents {
                for element in content.labels {
                    let id = LabelID(truncatingIfNeeded: element)
                    let isKnown = known[Int(id) & (known.count &- 1)] == id
                    let label = Label(id: id, nameID: UInt32(element >> 32), isKnown: isKnown)
                    labels.initializeElement(at: count, to: label)
                    count &+= 1
                }
            }
        }
    }

    /// Returns the number of alerts whose strings were appended.
    @inline(never)
    private static func append(
        _ contents: [AlertContent.Bytes], _ labels: inout [Label], _ table: LabelTexts,
        to texts: inout ByteBuilder, _ values: inout ByteBuilder
    ) -> Int {
        var unknown: [Int] = []
        unknown.reserveCapacity(labels.count)
        for position in labels.indices where !labels[position].isKnown { unknown.append(position) }
        let entries = unknown.map { position in
            let id = Int(labels[position].id)
            return (value: table.entries[id].packed.unretained, isCommon: table.entries[id].users > 2)
        }
        var (alertCount, labelCount, valueCount, valueBytes) = (0, 0, 0, 0)
        for content in contents where texts.count + valueBytes < limits.bytes {
            content.forEachPiece { texts.append($0) }
            labelCount += content.labels.count
            while valueCount < unknown.count, unknown[valueCount] < labelCount {
                if entries[valueCount].isCommon { labels[unknown[valueCount]].isCommon = true }
                valueBytes += entries[valueCount].value.count
                valueCount += 1
            }
            alertCount += 1
        }
        for entry in entries.prefix(valueCount) { values.append(text: entry.value) }
        return alertCount
    }
}

extension UnpackedAlerts.Head {
    @inline(always)
    fileprivate init(_ alert: borrowing Alert, slot: AlertSlot) {
        self.init(
            slot: slot, routeSet: alert.routeSet, fingerprint: alert.fingerprint, times: alert.times,
            groupCount: alert.groups.count, labelCount: alert.labels.count,
            mayBeSuppressed: !alert.silences.isEmpty || alert.inhibitedAs != 0)
    }
}
