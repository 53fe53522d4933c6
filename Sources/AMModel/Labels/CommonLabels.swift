import AMText

/// Finds the labels (or annotations) that several alerts have in common, without decoding them into strings.
package struct CommonLabels {
    /// The labels of the first alert, encoded as in an `AlertBody`.
    private var first: [UInt8] = []
    /// The offsets of the shared labels in `first`, or nil if no list was added yet.
    private var sharedOffsets: [Int]?

    package init() {}

    /// Adds the list of one more alert.
    /// - Parameter list: Bytes that begin with a list in the format of `AlertBody`.
    package mutating func add(_ list: UnsafeRawBufferPointer) {
        var other = BodyCursor(list)
        var left = other.varint() ?? 0
        guard var shared = sharedOffsets.take() else {
            list.append(to: &first)
            sharedOffsets = (0..<left).map { _ in
                defer { _ = (other.text(), other.text()) }
                return other.position
            }
            return
        }
        first.withUnsafeBytes { raw in
            var own = BodyCursor(raw)
            var kept = 0
            for i in shared.indices {
                own.position = shared[i]
                guard let name = own.text(), let value = own.text(),
                    Self.value(of: name, in: &other, left: &left)?.sameBytes(as: value) == true
                else { continue }
                shared[kept] = shared[i]
                kept += 1
            }
            shared.removeLast(shared.count - kept)
        }
        sharedOffsets = shared
    }

    /// Advances through a sorted list up to a name, and returns its value, or nil if the list lacks the name.
    @inline(always)
    private static func value(
        of name: UnsafeRawBufferPointer, in list: inout BodyCursor, left: inout Int
    ) -> UnsafeRawBufferPointer? {
        while left > 0 {
            var next = list
            guard let found = next.text(), let value = next.text() else { return nil }
            let order = compareBytes(found, name)
            if order > 0 { return nil }
            (list, left) = (next, left - 1)
            if order == 0 { return value }
        }
        return nil
    }

    package var set: LabelSet {
        first.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            let labels = (sharedOffsets ?? []).compactMap { offset -> Label? in
                cursor.position = offset
                guard let name = cursor.text(), let value = cursor.text() else { return nil }
                return Label(String(decoding: name, as: UTF8.self), String(decoding: value, as: UTF8.self))
            }
            return LabelSet(sorted: labels)
        }
    }

    /// Appends the common labels as a JSON object.
    package func appendJSON(to out: inout ByteBuilder) {
        out.append("{")
        first.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            for (i, offset) in (sharedOffsets ?? []).enumerated() {
                if i > 0 { out.append(",") }
                cursor.position = offset
                out.appendJSONMember(from: &cursor)
            }
        }
        out.append("}")
    }
}

extension CommonLabels {
    /// The labels that all alerts have.
    package static func labels(of alerts: [NotifiedAlert]) -> LabelSet {
        common(to: alerts) { $0.appendLabels(to: &$1) }
    }

    /// The annotations that all alerts have.
    package static func annotations(of alerts: [NotifiedAlert]) -> LabelSet {
        common(to: alerts) { $0.appendDetails(to: &$1) }
    }

    private static func common(
        to alerts: [NotifiedAlert], append: (NotifiedAlert, inout ByteBuilder) -> Void
    ) -> LabelSet {
        var common = CommonLabels()
        var list = ByteBuilder()
        for alert in alerts where common.sharedOffsets?.isEmpty != true {
            list.removeAll()
            append(alert, &list)
            list.read { common.add($0) }
        }
        return common.set
    }
}
