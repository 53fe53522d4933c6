internal import AMCore

/// Writes the labels of one response. It caches the JSON of names and common labels, so that each is escaped
/// once.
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
    /// `"name":` for recent names, indexed by the low bits of their IDs.
    private var names: [(id: UInt32, text: Text)]
    private let table: LabelTexts

    /// Allocates a cache for at most 4,096 labels, which use 340 kB.
    init(_ table: LabelTexts, alertCount: Int) {
        self.table = table
        let count = 1 << min(12, Int.bitWidth - alertCount.leadingZeroBitCount)
        known = Array(repeating: .max, count: count)
        texts = Array(repeating: Text(), count: count)
        names = Array(repeating: (.max, Text()), count: min(64, count))
    }

    /// Appends labels as an object. `values` supplies the values of labels that are not cached.
    @inline(never)
    mutating func append(
        _ labels: Span<UnpackedAlerts.Label>, values: inout BodyCursor, to out: inout ByteBuilder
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
            guard let value = values.text() else {
                preconditionFailure("a label is neither cached nor unpacked")
            }
            let start = out.count
            append(name: labels[i].nameID, to: &out)
            out.append(json: value)
            if labels[i].isCommon, known[position] == .max, out.count - start <= Text.capacity {
                known[position] = labels[i].id
                texts[position] = out.read { Text($0[start...]) }
            }
        }
        out.append(UInt8(ascii: "}"))
    }

    @inline(always)
    private mutating func append(name id: UInt32, to out: inout ByteBuilder) {
        let position = Int(id) & (names.count - 1)
        if names[position].id == id { return names[position].text.append(to: &out) }
        let start = out.count
        out.append(json: table.names[Int(id)].name)
        out.append(UInt8(ascii: ":"))
        if out.count - start <= Text.capacity { names[position] = (id, out.read { Text($0[start...]) }) }
    }
}
