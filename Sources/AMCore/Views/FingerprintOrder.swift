/// Sorts alerts by fingerprint. Fingerprints are hashes, so a counting sort by their first bits leaves only a
/// few alerts in each bucket to compare.
struct FingerprintOrder {
    /// Each key contains the upper half of a fingerprint, then the slot.
    private var keys: [UInt64] = []

    init(capacity: Int) { keys.reserveCapacity(capacity) }

    mutating func add(_ slot: AlertSlot, fingerprint: UInt64) {
        keys.append(fingerprint & ~0xFFFF_FFFF | UInt64(slot.rawValue))
    }

    /// The slots in order.
    func slots(of view: AlertmanagerView) -> [AlertSlot] {
        let shift = keys.count.leadingZeroBitCount + 1
        var ends: [UInt32] = Array(repeating: 0, count: 1 << max(0, 64 - shift) + 1)
        for key in keys { ends[Int(key >> shift) + 1] += 1 }
        for i in ends.indices.dropFirst() { ends[i] += ends[i - 1] }
        var sorted = keys
        for key in keys {
            sorted[Int(ends[Int(key >> shift)])] = key
            ends[Int(key >> shift)] += 1
        }
        // A closure that captured the view would copy all of it for each bucket.
        let alerts = view.alerts
        func fingerprint(_ key: UInt64) -> Fingerprint { alerts[taken: Self.slot(in: key)].fingerprint }
        sorted.withUnsafeMutableBufferPointer { all in
            var start = 0
            for end in ends {
                var bucket = all.extracting(start..<Int(end))
                if bucket.count > 1 {
                    bucket.sort { ($0 ^ $1) >> 32 != 0 ? $0 < $1 : fingerprint($0) < fingerprint($1) }
                }
                start = Int(end)
            }
        }
        return sorted.map(Self.slot)
    }

    private static func slot(in key: UInt64) -> AlertSlot {
        AlertSlot(rawValue: UInt32(truncatingIfNeeded: key))
    }
}
