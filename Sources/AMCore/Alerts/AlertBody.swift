import AMText

/// Labels, annotations and generator URL of an alert as bytes. They are parsed once and written to the
/// journal unchanged.
///
/// The encoding is the list of labels, followed by the *details*: the list of annotations and the URL. A list
/// is a count, followed by the name and value of each entry. Counts and string lengths are LEB128 varints.
/// Entries are sorted by name in byte order, names are unique, and label values are not empty.
package struct AlertBody: Sendable, Hashable {
    /// Labels and details together.
    package var bytes: ArraySlice<UInt8>
    /// The offset of the details from the start of `bytes`.
    package var detailsOffset: Int

    /// Creates a body from encoded bytes. `detailsOffset` must be the offset that their encoder returned.
    package init(bytes: ArraySlice<UInt8>, detailsOffset: Int) {
        self.bytes = bytes
        self.detailsOffset = detailsOffset
    }

    /// Compares many bytes at a time, unlike the synthesized operator.
    package static func == (a: AlertBody, b: AlertBody) -> Bool {
        a.detailsOffset == b.detailsOffset
            && a.bytes.withUnsafeBytes { first in b.bytes.withUnsafeBytes { first.sameBytes(as: $0) } }
    }

    /// Annotations and generator URL.
    package var details: ArraySlice<UInt8> { bytes.dropFirst(detailsOffset) }

    /// The same body with bytes of its own. A slice keeps its whole request or message in memory.
    var detached: AlertBody {
        AlertBody(bytes: bytes.withUnsafeBufferPointer { Array($0) }[...], detailsOffset: detailsOffset)
    }

    package var fingerprint: Fingerprint {
        bytes.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            var hash = FNV1a()
            for _ in 0..<(cursor.varint() ?? 0) {
                guard let name = cursor.text(), let value = cursor.text() else { break }
                hash.feed(name: name, value: value)
            }
            return Fingerprint(rawValue: hash.value)
        }
    }

    /// The labels as text, decoded at each call.
    package var labelSet: LabelSet {
        bytes.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            return LabelSet(&cursor) ?? LabelSet()
        }
    }

    /// Calls `use` with the generator URL.
    func withGeneratorURL<Value>(_ use: (UnsafeRawBufferPointer) -> Value) -> Value {
        details.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            for _ in 0..<2 * (cursor.varint() ?? 0) { _ = cursor.text() }
            return use(cursor.text() ?? UnsafeRawBufferPointer(start: nil, count: 0))
        }
    }

    package init(labels: LabelSet, annotations: LabelSet, generatorURL: String) {
        var out = ByteBuilder()
        out.append(list: labels)
        detailsOffset = out.count
        out.append(list: annotations)
        generatorURL.withBytes { out.append(text: $0) }
        bytes = out.array[...]
    }
}
