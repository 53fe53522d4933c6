package import AMText
internal import CXXHash

/// The notification log: the last notification of each integration about each group.
package struct NotificationLog: Sendable {
    /// The entries in insertion order. Nil marks a free slot.
    private(set) var slots: Chunked<Int, LogEntry?> = Chunked()
    private var free: [Int] = []
    /// Maps a key to its index in `slots`.
    private var index = TextIndex()
    /// The names of the receivers that have entries.
    private(set) var receivers: Set<ByteKey> = []
    /// The number of entries that are not notifications, but store what inbound webhooks have received
    /// (`LogRecord.inboundAlert` and `LogRecord.inboundState`).
    private(set) var inboundCount = 0

    package init() {}

    package var count: Int { slots.count - free.count }
    /// Every entry. In a reproducible order, but not sorted, because sorting takes long.
    package var stored: [LogEntry] { (0..<slots.count).compactMap { slots[$0] } }
    /// Every entry. Sorted by key text.
    package var all: [LogEntry] {
        stored.map { ($0.key.text, $0) }.sorted { $0.0.precedesByBytes($1.0) }.map(\.1)
    }

    /// The entry of a key. An expired entry still counts until `collect` removes it.
    package subscript(_ key: LogKey) -> LogEntry? { slot(of: key, hash: key.digest).flatMap { slots[$0] } }

    private func slot(of key: LogKey, hash: UInt64) -> Int? {
        index.find(hash: hash) { slots[taken: Int($0)].key == key }.map { Int($0) }
    }

    /// Stores an entry unless a newer one is known. Returns whether it was stored.
    package mutating func put(_ entry: LogEntry) -> Bool {
        let hash = entry.key.digest
        if let slot = slot(of: entry.key, hash: hash) {
            guard LogMerge.mayWrite(entry, known: slots[slot]) else { return false }
            slots[slot] = entry
            return true
        }
        receivers.insert(ByteKey(entry.key.receiver))
        if entry.key.isInbound { inboundCount += 1 }
        let slot = free.popLast() ?? slots.count
        if slot == slots.count { slots.append(entry) } else { slots[slot] = entry }
        index.insert(UInt32(slot), hash: hash)
        return true
    }

    /// Removes expired entries.
    /// - Parameter living: Hashes of the keys of existing groups. Their entries stay: a receiver that got a
    ///   notification about a firing group must also get a resolved notification, however long it was
    ///   unreachable.
    /// - Returns: The keys of the removed entries, sorted by text.
    package mutating func collect(
        now: Timestamp, except living: Set<UInt64>, keeping isKept: (LogEntry) -> Bool = { _ in false }
    ) -> [LogKey] {
        let gone = stored.filter {
            $0.expiresAt <= now && !living.contains(TextHash.of($0.key.groupKey)) && !isKept($0)
        }
        .map { ($0.key.text, $0.key) }
        .sorted { $0.0.precedesByBytes($1.0) }.map(\.1)
        remove(gone)
        return gone
    }

    mutating func remove(_ gone: [LogKey]) {
        for key in gone {
            guard let slot = slot(of: key, hash: key.digest) else { continue }
            index.remove(UInt32(slot), hash: key.digest)
            slots[slot] = nil
            free.append(slot)
            if key.isInbound { inboundCount -= 1 }
        }
        if !gone.isEmpty { receivers = Set(stored.map { ByteKey($0.key.receiver) }) }
    }
}
