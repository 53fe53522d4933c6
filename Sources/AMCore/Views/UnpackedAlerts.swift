/// The next few alerts of a response, gathered from the tables into contiguous buffers.
///
/// Responses do not visit alerts in memory order. Unpacking several together lets their cache misses overlap,
/// and the result can be read without reference counting.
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
    /// For each alert, its annotations and generator URL as `AlertBody` encodes them, followed by the name
    /// and value of each of its labels without `isKnown`.
    package let texts: ByteBuilder

    /// The maximum number of alerts, and the size of `texts` in bytes after which no further alert is added.
    private static var limits: (alerts: Int, bytes: Int) { (32, 64 << 10) }

    /// - Parameter slots: The alerts to unpack. There must be at least one, and every slot must hold an
    ///   alert.
    /// - Parameter known: The labels that the reader has cached, whose names and values are left out. It is a
    ///   hash table whose length is a power of two, indexed by the low bits of a label's ID.
    package init(_ slots: ArraySlice<AlertSlot>, of view: borrowing AlertmanagerView, known: [LabelID]) {
        let taken = slots.prefix(Self.limits.alerts)
        let (alerts, table) = (view.alerts, view.labels)
        var heads = taken.map { Head(alerts[taken: $0], slot: $0) }
        let contents = taken.map { alerts[taken: $0].content.unretained }
        var labels = Self.labels(of: contents, known: known, table)
        var texts = ByteBuilder(capacity: 512 * taken.count)
        let count = labels.withUnsafeMutableBufferPointer { Self.append(contents, $0, table, to: &texts) }
        extendLifetime(alerts)
        if count < heads.count { heads.removeSubrange(count...) }
        (self.heads, self.labels) = (heads, labels)
        self.texts = texts
    }

    @inline(never)
    private static func labels(
        of contents: [AlertContent.Bytes], known: [LabelID], _ table: borrowing LabelTexts
    ) -> [Label] {
        Array(unsafeUninitializedCapacity: contents.reduce(0) { $0 + $1.labels.count }) { labels, count in
            for content in contents {
                for element in content.labels {
                    let id = LabelID(truncatingIfNeeded: element)
                    let isKnown = known[Int(id) & (known.count &- 1)] == id
                    labels.initializeElement(at: count, to: Label(id: id, isKnown: isKnown))
                    count &+= 1
                }
            }
        }
    }

    /// Returns the number of alerts whose strings were appended.
    @inline(never)
    private static func append(
        _ contents: [AlertContent.Bytes], _ labels: UnsafeMutableBufferPointer<Label>,
        _ table: borrowing LabelTexts, to texts: inout ByteBuilder
    ) -> Int {
        var first = 0
        for (count, content) in contents.enumerated() {
            if texts.count >= limits.bytes { return count }
            content.forEachPiece { texts.append($0) }
            for i in first..<first + content.labels.count where !labels[i].isKnown {
                let entry = table.entries.address(of: Int(labels[i].id))
                labels[i].isCommon = entry.pointee.users > 2
                texts.append(text: table.names[Int(entry.pointee.nameID)].bytes.unretained)
                texts.append(text: entry.pointee.packed.unretained)
            }
            first += content.labels.count
        }
        return contents.count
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
