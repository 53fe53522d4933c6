import AMText

/// The number of a label (a name with one value) in the `LabelTable`.
package typealias LabelID = UInt32

/// One label (a name with one value) that is in use.
package struct LabelEntry: Sendable, Packable {
    // In this order the fields take 32 bytes.

    /// The bytes of its value.
    var packed: PackedBytes
    /// The number of its name.
    package var nameID: UInt32
    /// Slots of alerts that have it. In no particular order.
    package var slots: SlotList<AlertSlot> = []
    /// References from alerts, groups and matchers. At 0 its number can be reused.
    package var users: UInt32 = 1

    package var value: String { packed.read { String(decoding: $0, as: UTF8.self) } }

    /// Adds a reference.
    /// - Returns: Whether it is the only one.
    @inline(always)
    mutating func retain() -> Bool {
        users += 1
        return users == 1
    }
}

/// One label name that is in use.
package struct NameEntry: Sendable {
    package let name: String
    /// The bytes of `name`, for code that compares or copies bytes.
    let bytes: PackedBytes
    /// Its labels, one for each value. In no particular order.
    package var labels: ContiguousArray<LabelID> = []
    /// For each of `labels`, 16 bits of its hash, so that a value is found without comparing it with all
    /// others.
    var hashes: ContiguousArray<UInt16> = []
    /// The number of references from matchers. A name with no such reference and no labels is removed.
    var pins: UInt32 = 0

    init(_ bytes: [UInt8]) {
        self.bytes = PackedBytes(bytes)
        name = String(decoding: bytes, as: UTF8.self)
    }

    mutating func add(_ label: LabelID, hash: UInt64) {
        labels.append(label)
        hashes.append(UInt16(truncatingIfNeeded: hash))
    }

    /// Removes labels.
    mutating func forget(_ gone: Set<LabelID>) {
        var kept = 0
        for i in labels.indices where !gone.contains(labels[i]) {
            labels[kept] = labels[i]
            hashes[kept] = hashes[i]
            kept += 1
        }
        labels.removeLast(labels.count - kept)
        hashes.removeLast(hashes.count - kept)
    }
}

/// The names and values of all labels, by number: the part of `LabelTable` that views copy. A *run*
/// (`LabelRun`) is a label set, and each of its *elements* is one label, as `nameID << 32 | labelID`.
package struct LabelTexts: Sendable {
    package var names: Chunked<Int, NameEntry> = Chunked()
    package var entries: Chunked<Int, LabelEntry> = Chunked()

    package init() {}

    /// The name of one element of a run.
    package func name(_ element: UInt64) -> String { names[Int(element >> 32)].name }
    /// The value of one element of a run.
    package func value(_ element: UInt64) -> String { entries[Int(element & 0xFFFF_FFFF)].value }

    /// Calls `body` with the bytes of a name.
    @inline(always)
    func withName<Result>(_ name: UInt32, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        withExtendedLifetime(self) { body(names[Int(name)].bytes.unretained) }
    }

    /// Calls `body` with the bytes of a label's value. Unlike `value`, it makes no string.
    @inline(always)
    func withValue<Result>(_ label: LabelID, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        // The table keeps the bytes alive, so they are not retained here. A retain and release would cost
        // more than most uses of a value.
        withExtendedLifetime(self) { body(entries[Int(label)].packed.unretained) }
    }

    package func set(_ run: LabelRun) -> LabelSet { LabelSet(sorted: run.map { Label(name($0), value($0)) }) }

    /// Appends labels as a list in the format of `AlertBody`.
    package func append(_ run: LabelRun, to out: inout ByteBuilder) {
        out.append(varint: run.count)
        run.forEachElement { append(label: $0, to: &out) }
    }

    /// Appends the name and the value of one element of a run.
    @inline(always)
    func append(label element: UInt64, to out: inout ByteBuilder) {
        withName(UInt32(element >> 32)) { out.append(text: $0) }
        withValue(LabelID(truncatingIfNeeded: element)) { out.append(text: $0) }
    }

    /// The label with a name within a run, if there is one.
    func label(named name: String, in run: some Sequence<UInt64>) -> LabelID? {
        name.withBytes { wanted in
            for element in run where names[Int(element >> 32)].bytes.count == wanted.count {
                guard names[Int(element >> 32)].bytes.unretained.sameBytes(as: wanted) else { continue }
                return LabelID(truncatingIfNeeded: element)
            }
            return nil
        }
    }

    /// The value of a name within a run; empty when missing.
    package func value(of name: String, in run: LabelRun) -> String {
        label(named: name, in: run).map { entries[Int($0)].value } ?? ""
    }

    /// The label of a name with a value, if some alert, group or matcher uses it.
    package func find(value: String, of name: UInt32) -> LabelID? {
        value.withBytes { wanted in
            let hash = UInt16(truncatingIfNeeded: LabelTable.hash(name, wanted))
            let entry = names[Int(name)]
            let (hashes, blockSize) = (entry.hashes, 256)
            for start in stride(from: 0, to: hashes.count, by: blockSize) {
                let block = start..<min(start + blockSize, hashes.count)
                guard Self.contains(hash, in: hashes.span.extracting(block)) else { continue }
                for i in block where hashes[i] == hash {
                    if withValue(entry.labels[i], { $0.sameBytes(as: wanted) }) { return entry.labels[i] }
                }
            }
            return nil
        }
    }

    /// The loop has no early exit, so that it is vectorized: `instance` may have 100,000 values.
    @inline(never)
    private static func contains(_ hash: UInt16, in hashes: Span<UInt16>) -> Bool {
        var found: UInt16 = 0
        for i in hashes.indices { found |= hashes[i] == hash ? 1 : 0 }
        return found != 0
    }

    /// The order of the values of two labels: negative, zero or positive.
    func compare(_ a: LabelID, _ b: LabelID) -> Int {
        withValue(a) { x in withValue(b) { y in compareBytes(x, y) } }
    }

    /// The order of label sets (`LabelSet.<`) over runs: negative, zero or positive.
    func compare(_ a: LabelRun, _ b: LabelRun) -> Int {
        if a.count != b.count { return a.count - b.count }
        for (x, y) in zip(a, b) where x != y {
            // Both sets are sorted by name, so the set with the greater name here lacks the smaller name. A
            // set that lacks a name comes first, which is why the arguments are swapped.
            if x >> 32 != y >> 32 { return compareTexts(name(y), name(x)) }
            return compare(LabelID(truncatingIfNeeded: x), LabelID(truncatingIfNeeded: y))
        }
        return 0
    }
}
