/// The items of one queue, in their order.
struct QueueItems: Sendable {
    /// Sorted by rank, so the item to send next is the first.
    private var order: [(rank: QueueItem.Rank, id: QueueItem.ID)] = []
    /// The items by the log entry that they will write. Each list has at most one item per group, in the
    /// order in which they were added.
    private var byEntry: [QueueItem.Entry: [QueueItem]] = [:]

    var count: Int { order.count }
    var isEmpty: Bool { order.isEmpty }
    var first: QueueItem.ID? { order.first?.id }
    /// All items, in the order in which they will be sent.
    var all: some Sequence<QueueItem> { order.lazy.compactMap { self[$0.id] } }

    subscript(id: QueueItem.ID) -> QueueItem? { byEntry[id.entry]?.first { $0.id.group == id.group } }

    func writing(_ entry: QueueItem.Entry) -> [QueueItem] { byEntry[entry] ?? [] }

    /// How many items come before a rank.
    func count(before rank: QueueItem.Rank) -> Int {
        var (low, high) = (0, order.count)
        while low < high {
            let middle = (low + high) / 2
            if order[middle].rank < rank { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Adds an item, replacing any item with the same id.
    mutating func put(_ item: QueueItem) {
        remove(item.id)
        byEntry[item.id.entry, default: []].append(item)
        order.insert((item.rank, item.id), at: count(before: item.rank))
    }

    @discardableResult
    mutating func remove(_ id: QueueItem.ID) -> QueueItem? {
        guard let item = self[id] else { return nil }
        order.remove(at: count(before: item.rank))
        let rest = writing(id.entry).filter { $0.id.group != id.group }
        byEntry[id.entry] = rest.isEmpty ? nil : rest
        return item
    }
}
