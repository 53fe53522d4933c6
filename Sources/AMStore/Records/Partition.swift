import AMCore

/// The alerts in one range of consecutive slots, rebuilt by applying their stored changes in order. A slot is
/// an alert's index in the engine's alert table. The journal stores changes by partition, so that it can load
/// or compact one partition at a time.
struct Partition {
    /// The number of slots in a partition. It is small enough that compacting one takes a few milliseconds.
    static let slots = 1024
    /// A key in the table `record` has the partition number in its upper bits. This many lower bits number
    /// the records of that partition.
    private static let countBits: Int64 = 24

    static func number(of slot: UInt32) -> UInt32 { slot / UInt32(slots) }

    /// Returns the partition number in a key of the table `record`, or nil if the key is invalid.
    static func number(ofKey key: Int64) -> UInt32? {
        UInt32(exactly: key >> countBits).flatMap { $0 <= number(of: .max) ? $0 : nil }
    }

    /// The keys that the records of a partition may have.
    static func keys(_ number: UInt32) -> ClosedRange<Int64> {
        Int64(number) << countBits...(Int64(number) + 1) << countBits - 1
    }

    let number: UInt32
    private var rows = [AlertRow?](repeating: nil, count: slots)
    /// For each slot, whether a change may have been lost. The lost change may have put a new alert into the
    /// slot. Later changes would then not belong to the alert in `rows`.
    private var isInDoubt = [Bool](repeating: false, count: slots)
    /// Whether some of the newest changes are lost. Every slot is then treated as if `isInDoubt` were set.
    var hasLostRecentChanges = false
    /// The key that the next record has unless one is lost.
    private var nextKey: Int64
    /// Neighbouring alerts often belong to the same groups, and then share the array.
    private var lastGroups: (bytes: [UInt8], numbers: [UInt64]) = ([], [])

    init(_ number: UInt32) {
        self.number = number
        nextKey = Self.keys(number).lowerBound
    }

    /// Whether this key is the next in sequence, so that no record is missing.
    func expects(_ key: Int64) -> Bool { key == nextKey }

    /// Applies a record of the table `record`.
    /// - Returns: The counts of the record's entries, or nil if it is damaged.
    mutating func take(_ bytes: UnsafeRawBufferPointer, key: Int64) -> AlertRecord.Tally? {
        if !expects(key) { markPossibleLoss() }
        let row = RowReader(sealed: bytes, RowSum(UInt64(bitPattern: key)))
        let tally = AlertRecord.read(packed: row) { apply($0) }
        if tally == nil { markPossibleLoss() }
        nextKey = key + 1
        return tally
    }

    /// Call where entries may be missing.
    private mutating func markPossibleLoss() { isInDoubt = Array(repeating: true, count: Self.slots) }

    /// Applies one change to the alert in its slot. The result must match that of `JournalContents.apply`.
    /// - Returns: False if the entry is damaged.
    mutating func apply(_ entry: AlertEntry) -> Bool {
        guard Self.number(of: entry.slot) == number else { return false }
        let index = Int(entry.slot) % Self.slots
        switch entry.kind {
        case .whole:
            guard let offset = AlertEntry.detailsOffset(ofBody: entry.bytes), let groups = groups(of: entry)
            else { return false }
            let body = AlertBody(bytes: Array(entry.bytes)[...], detailsOffset: offset)
            rows[index] = AlertRow(body: body, times: entry.times, groups: groups)
            isInDoubt[index] = false
        case .times, .details:
            // After lost entries, a different `startsAt` means either that the alert fires again or that
            // another alert uses the slot. A wrong guess could cause a false notification, so drop the alert.
            // Its sender will repeat it.
            let mayBeAnother = isInDoubt[index] || hasLostRecentChanges
            if mayBeAnother, rows[index]?.times.startsAt != entry.times.startsAt { rows[index] = nil }
            rows[index]?.times = entry.times
            guard entry.kind == .details, let body = rows[index]?.body else { break }
            if let patched = DetailsPatch.apply(entry.bytes, to: body) { rows[index]?.body = patched }
        case .groups:
            guard let groups = groups(of: entry) else { return false }
            rows[index]?.groups = groups
        case .drop: rows[index] = nil
        }
        return true
    }

    private mutating func groups(of entry: AlertEntry) -> [UInt64]? {
        if entry.groups.elementsEqual(lastGroups.bytes) { return lastGroups.numbers }
        var row = RowReader(entry.groups)
        guard let numbers = AlertEntry.groups(in: &row) else { return nil }
        lastGroups = (Array(entry.groups), numbers)
        return numbers
    }

    /// Calls `body` with each alert, by slot.
    /// - Returns: The number of alerts that are left out because a patch has made their body invalid.
    func forEach(_ body: (UInt32, AlertRow) -> Void) -> Int {
        var invalid = 0
        for index in 0..<Self.slots {
            guard let row = rows[index] else { continue }
            guard row.body.bytes.withUnsafeBytes(AlertEntry.detailsOffset) == row.body.detailsOffset else {
                invalid += 1
                continue
            }
            body(number * UInt32(Self.slots) + UInt32(index), row)
        }
        return invalid
    }
}
