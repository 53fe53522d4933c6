import AMText

/// A dictionary whose entries expire a fixed time after they were set.
struct ExpiringTable<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private let lifetime: GoDuration
    private var entries: [Key: (value: Value, end: SteadyTime)] = [:]
    private var nextSweep = SteadyTime(nanoseconds: 0)

    init(lifetime: GoDuration) { self.lifetime = lifetime }

    /// The number of stored entries, which may include expired ones.
    var count: Int { entries.count }

    func value(for key: Key, at now: @autoclosure () -> SteadyTime) -> Value? {
        guard let entry = entries[key], now() < entry.end else { return nil }
        return entry.value
    }

    mutating func set(_ value: Value, for key: Key, at now: SteadyTime) {
        if nextSweep <= now {
            entries = entries.filter { now < $0.value.end }
            nextSweep = now + lifetime
        }
        entries[key] = (value, now + lifetime)
    }

    mutating func remove(_ key: Key) { entries[key] = nil }
}
