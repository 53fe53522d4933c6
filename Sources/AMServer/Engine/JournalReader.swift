import AMCore
import AMStore
import AMSystem

/// Reads and decodes the journal on a thread of its own, while the start builds the engine from it.
enum JournalReader {
    private struct Queue {
        var pieces = FIFOQueue<[Change]>()
        var isComplete = false
    }

    /// Lends the journal to the thread. Safe: its owner waits for the thread's end.
    private struct Loan: @unchecked Sendable { let journal: SQLiteJournal }

    /// The changes of a piece, and the most pieces that wait.
    private static let limits = (changes: 256, pieces: 32)

    /// Calls `take` with everything that can be read, in the order of `SQLiteJournal.load`.
    static func read(_ journal: SQLiteJournal, _ take: (Change) -> Void) {
        let (queue, loan) = (ConditionLock(Queue()), Loan(journal: journal))
        let thread = SystemThread { fill(queue, from: loan.journal) }
        defer { thread.join() }
        while true {
            queue.wait { $0.isComplete || !$0.pieces.isEmpty ? () : nil }
            guard let piece = queue.change({ $0.pieces.popFirst() }) else { return }
            for change in piece { take(change) }
        }
    }

    private static func fill(_ queue: ConditionLock<Queue>, from journal: SQLiteJournal) {
        var piece: [Change] = []
        // The journal keeps its failure, and the engine receives it when it takes the journal.
        try? journal.load { change in
            piece.append(change)
            guard piece.count == limits.changes else { return }
            queue.wait { $0.pieces.count < limits.pieces ? () : nil }
            queue.change { $0.pieces.append(piece) }
            piece.removeAll(keepingCapacity: true)
        }
        queue.change { queue in
            queue.pieces.append(piece)
            queue.isComplete = true
        }
    }
}
