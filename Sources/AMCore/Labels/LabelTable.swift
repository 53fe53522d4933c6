import AMText
internal import CXXHash

/// Stores every label in use once: its text and number, the number of references, and the alerts that have
/// it.
///
/// A label set is stored as a *run* (`LabelRun`), whose *elements* are `nameID << 32 | labelID`.
///
/// The numbers of unused labels are freed in bulk, and `generation` then changes. A cache that is keyed by
/// number must be cleared at that point. Numbers depend on the order in which labels arrived, so they must
/// not decide any order or hash that is visible outside the engine.
package struct LabelTable: Sendable {
    /// The names and values by number. Each view of the engine has a copy of this part.
    package private(set) var texts = LabelTexts()
    /// Increases whenever numbers become free for reuse.
    package private(set) var generation = 0
    package private(set) var live = 0

    private var nameIndex = TextIndex()
    private var freeNames: [UInt32] = []
    /// A cache: the name number at each position of the last alert's labels. The next alert probably has the
    /// same names.
    private var recentNames = ContiguousArray<UInt32>(repeating: .max, count: 64)
    private var index = TextIndex()
    private var packer = Packer<Int, LabelEntry>()
    private var dead: [LabelID] = []
    private var free: [LabelID] = []
    private let minUnusedBeforeReuse: Int

    package init(minUnusedBeforeReuse: Int) { self.minUnusedBeforeReuse = minUnusedBeforeReuse }

    /// Creates a read-only table over the labels of a view. It cannot look up or add labels.
    init(reading texts: LabelTexts) { (self.texts, minUnusedBeforeReuse) = (texts, .max) }

    /// The number of a name, if it is in use.
    package func nameID(_ name: String) -> UInt32? {
        name.withBytes { lookUpName($0) }
    }

    private func lookUpName(_ name: UnsafeRawBufferPointer) -> UInt32? {
        nameIndex.find(hash: Self.hash(.max, name)) { id in texts.withName(id) { $0.sameBytes(as: name) } }
    }

    /// The number of a name; adds the name if it is missing.
    package mutating func internName(_ name: UnsafeRawBufferPointer) -> UInt32 {
        if let known = lookUpName(name) { return known }
        let entry = NameEntry(Array(name))
        let id: UInt32
        if let reused = freeNames.popLast() {
            id = reused
            texts.names[Int(id)] = entry
        } else {
            id = UInt32(texts.names.count)
            texts.names.append(entry)
        }
        nameIndex.insert(id, hash: Self.hash(.max, name))
        return id
    }

    @inline(always)
    private mutating func internName(_ name: UnsafeRawBufferPointer, position: Int) -> UInt32 {
        let recent = recentNames[position]
        // The entry of a removed name has empty bytes, so an empty name must not use the cache.
        if recent != .max, !name.isEmpty, texts.names[Int(recent)].bytes.unretained.sameBytes(as: name) {
            return recent
        }
        let id = internName(name)
        recentNames[position] = id
        return id
    }

    /// The number of a name given as a string; adds the name if it is missing.
    package mutating func internName(_ name: String) -> UInt32 {
        name.withBytes { internName($0) }
    }

    /// The number of a name that a matcher needs. The name stays in the table until `unpin`.
    package mutating func pin(_ name: String) -> UInt32 {
        let id = internName(name)
        texts.names[Int(id)].pins += 1
        return id
    }

    /// Releases a name that `pin` returned.
    package mutating func unpin(_ id: UInt32) {
        texts.names[Int(id)].pins -= 1
        forgetNameIfUnused(id)
    }

    private mutating func forgetNameIfUnused(_ id: UInt32) {
        let entry = texts.names[Int(id)]
        guard entry.pins == 0, entry.labels.isEmpty, nameID(entry.name) == id else { return }
        nameIndex.remove(id, hash: texts.withName(id) { Self.hash(.max, $0) })
        texts.names[Int(id)] = NameEntry([])
        freeNames.append(id)
    }

    /// The `LabelRun` element of a label, if it is in use.
    package func find(name: UInt32, value: String) -> UInt64? {
        value.withBytes { raw in
            lookUp(name, raw, hash: Self.hash(name, raw)).map { UInt64(name) << 32 | UInt64($0) }
        }
    }

    /// The element of a label; adds the label if it is missing. Adds a reference.
    package mutating func retain(name: UInt32, value: UnsafeRawBufferPointer) -> UInt64 {
        let hash = Self.hash(name, value)
        guard let known = lookUp(name, value, hash: hash) else {
            return add(name: name, value: value, hash: hash)
        }
        if texts.entries[Int(known)].retain() { live += 1 }
        return UInt64(name) << 32 | UInt64(known)
    }

    /// The elements of the labels at the start of an `AlertBody`. Adds a reference to each.
    mutating func retain(body: UnsafeRawBufferPointer) -> [UInt64] {
        var cursor = BodyCursor(body)
        return (0..<(cursor.varint() ?? 0)).map { position in
            guard let name = cursor.text(), let value = cursor.text() else {
                preconditionFailure("a body ends within its labels")
            }
            return retain(name: internName(name, position: position & 63), value: value)
        }
    }

    @inline(never)
    private mutating func add(name: UInt32, value: UnsafeRawBufferPointer, hash: UInt64) -> UInt64 {
        let entry = LabelEntry(
            packed: PackedBytes(Array(value.assumingMemoryBound(to: UInt8.self))), nameID: name)
        let id: LabelID
        if let reused = free.popLast() {
            id = reused
            texts.entries[Int(id)] = entry
        } else {
            id = UInt32(texts.entries.count)
            texts.entries.append(entry)
        }
        packer.countChange(of: Int(id), in: &texts.entries)
        texts.names[Int(name)].add(id, hash: hash)
        index.insert(id, hash: hash)
        live += 1
        return UInt64(name) << 32 | UInt64(id)
    }

    /// The element of a label given as text. Adds a reference.
    package mutating func retain(name: String, value: String) -> UInt64 {
        let id = internName(name)
        return value.withBytes { retain(name: id, value: $0) }
    }

    /// A label set as a run. Adds a reference to each label.
    package mutating func retain(_ set: LabelSet) -> LabelRun {
        LabelRun(set.labels.map { retain(name: $0.name, value: $0.value) })
    }

    /// Adds a reference to each label of a run. The labels must be in use.
    package mutating func retain(run: LabelRun) {
        for element in run { texts.entries[Int(element & 0xFFFF_FFFF)].users += 1 }
    }

    /// Removes a reference from each label of a run.
    package mutating func release(_ run: LabelRun) {
        for element in run { release(element) }
    }

    /// Removes a reference from one label.
    package mutating func release(_ element: UInt64) {
        let id = Int(element & 0xFFFF_FFFF)
        precondition(texts.entries[id].users > 0, "a label was released more often than retained")
        texts.entries[id].users -= 1
        if texts.entries[id].users == 0 {
            live -= 1
            dead.append(LabelID(id))
        }
    }

    /// Records that the alert in a slot has these labels.
    package mutating func addSlot(slot: AlertSlot, run: LabelRun) {
        run.forEachElement { texts.entries[Int($0 & 0xFFFF_FFFF)].slots.append(slot) }
    }

    /// Removes the slots of removed alerts from the lists of their labels, in one pass.
    package mutating func removeSlots(_ runs: [LabelRun], dropped: Set<AlertSlot>) {
        var touched = Set<LabelID>()
        for run in runs {
            for element in run { touched.insert(LabelID(truncatingIfNeeded: element)) }
        }
        for id in touched.sorted() {
            texts.entries[Int(id)].slots.removeAll { dropped.contains($0) }
        }
    }

    /// Frees the numbers of unused labels once there are many.
    /// - Returns: Whether `generation` changed, which invalidates match results cached by number.
    package mutating func recycle() -> Bool {
        guard dead.count >= minUnusedBeforeReuse else { return false }
        var names = Set<UInt32>()
        var gone = Set<LabelID>()
        for id in dead where texts.entries[Int(id)].users == 0 && gone.insert(id).inserted {
            let name = texts.entries[Int(id)].nameID
            names.insert(name)
            index.remove(id, hash: texts.withValue(id) { Self.hash(name, $0) })
            texts.entries[Int(id)] = LabelEntry(packed: PackedBytes(), nameID: name, users: 0)
            packer.countChange(of: Int(id), in: &texts.entries)
        }
        for name in names.sorted() {
            texts.names[Int(name)].forget(gone)
            forgetNameIfUnused(name)
        }
        free.append(contentsOf: gone.sorted())
        dead.removeAll(keepingCapacity: true)
        generation += 1
        return true
    }

    private func lookUp(_ name: UInt32, _ value: UnsafeRawBufferPointer, hash: UInt64) -> LabelID? {
        index.find(hash: hash) { id in
            texts.entries[Int(id)].nameID == name
                && texts.entries[Int(id)].packed.unretained.sameBytes(as: value)
        }
    }

    static func hash(_ name: UInt32, _ value: UnsafeRawBufferPointer) -> UInt64 {
        XXH3_64bits_withSeed(value.baseAddress, value.count, XXH64_hash_t(name) &* 0x9E37_79B9_7F4A_7C15)
    }
}
