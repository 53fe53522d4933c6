/// Encoded silences or log entries that wait to be sent to a peer on a stream. A newer version of a record
/// replaces the older one, so the queue holds each silence or entry at most once.
struct StreamUpdateQueue: Sendable {
    struct Record: Sendable {
        let subject: String
        let bytes: [UInt8]

        init(_ update: ClusterUpdate) { (subject, bytes) = (update.subject, update.encoded) }
    }

    private var waiting: [String: Record] = [:]
    /// The subjects of the waiting records, oldest first.
    private var order: ArraySlice<String> = []

    var isEmpty: Bool { waiting.isEmpty }
    /// Oldest first.
    var all: [Record] { order.compactMap { waiting[$0] } }

    mutating func add(_ record: Record) {
        if waiting.updateValue(record, forKey: record.subject) == nil { order.append(record.subject) }
    }

    /// Removes and returns the oldest records until their total size reaches `limit` bytes.
    mutating func next(bytes limit: Int) -> [Record] {
        var batch: [Record] = []
        var bytes = 0
        while bytes < limit, let record = order.popFirst().flatMap({ waiting.removeValue(forKey: $0) }) {
            batch.append(record)
            bytes += record.bytes.count
        }
        if isEmpty { self = StreamUpdateQueue() }
        return batch
    }
}
