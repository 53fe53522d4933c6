/// All changes of `stillOpen`: the alerts that a receiver takes for firing although an entry does not list them so.
extension LogEntry {
    private static let openKey = "amserver_open"

    /// `stillOpen` as the entry's author has it, for a new node, which lacks the entries before this one.
    private(set) var publishedOpen: [UInt64] {
        get { self[bound: Self.openKey]?.split(separator: " ").compactMap { UInt64($0, radix: 16) } ?? [] }
        set {
            let words = newValue.map { String($0, radix: 16) }
            self[bound: Self.openKey] = words.isEmpty ? nil : words.joined(separator: " ")
        }
    }

    /// Completes a new entry with the alerts that its author keeps open, and those that this node does.
    mutating func keepOpen(_ hashes: Set<UInt64> = [], isOwn: Bool = false) {
        stillOpen = hashes.union(publishedOpen).sorted()
        if isOwn { publishedOpen = stillOpen }
    }

    /// The entry with some alerts no longer firing but still open; nil: it lists none of them. It keeps its
    /// timestamp, because nothing was sent, and every node makes the change for itself.
    func withoutFiring(_ hasEnded: (UInt64) -> Bool) -> LogEntry? {
        guard firing.contains(where: hasEnded) else { return nil }
        var entry = self
        entry.keepOpen(Set(stillOpen + firing.filter(hasEnded)), isOwn: true)
        entry.firing.removeAll(where: hasEnded)
        return entry
    }
}
