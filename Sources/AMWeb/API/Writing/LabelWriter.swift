internal import AMCore

/// Writes the labels of one response. It caches the JSON of common labels, so that each is escaped once.
struct LabelWriter {
    private typealias Text = ShortText<SIMD64<UInt8>>

    /// The IDs of the cached labels, as a hash table that is indexed by the low bits of the ID. `.max` marks
    /// a free entry.
    ///
    /// Entries must never be evicted. Alerts are unpacked before they are written, and the text of labels in
    /// this table is not unpacked. An evicted label could therefore not be written.
    private(set) var known: [LabelID]
    /// `"name":"value"` for each of `known`.
    private var texts: [Text]

    /// Allocates a cache for at most 4,096 labels, which use 340 kB.
    init(alertCount: Int) {
        let count = 1 << min(12, Int.bitWidth - alertCount.leadingZeroBitCount)
        known = Array(repeating: .max, count: count)
        texts = Array(repeating: Text(), count: count)
    }

    /// Appends labels as an object. `source` supplies the names and values of labels that are not cached.
    @inline(never)
    mutating func append(
        _ labels: Span<UnpackedAlerts.Label>, from source: inout BodyCursor, to out: inout ByteBuilder
    ) {
        out.append(UInt8(ascii: "{"))
        let mask = texts.count - 1
        for i in labels.indices {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            let position = Int(labels[i].id) & mask
            if labels[i].isKnown {
                texts[position].append(to: &out)
                continue
            }
            let start = out.count
            out.appendJSONMember(from: &source)
            if labels[i].isCommon, known[position] == .max, out.count - start <= Text.capacity {
                known[position] = labels[i].id
                texts[position] = out.read { Text($0[start...]) }
            }
        }
        out.append(UInt8(ascii: "}"))
    }
}
