import AMCore
import AMStore
import AMSystem

extension Recovery {
    /// Decoded rows on their way to the thread that builds the engine.
    private struct Queue {
        var pieces = FIFOQueue<[Change]>()
        var isComplete = false
        /// Batches that have been restored. The decoding thread frees them, because it has less work.
        var used: [[Change]] = []
    }

    /// The number of changes in a batch, and the maximum number of queued batches.
    private static let limits = (changes: 256, pieces: 8)

    /// Restores the engine from everything that can be read. A second thread builds the engine while this
    /// thread decodes the rows.
    func engine(from journal: SQLiteJournal) -> Alertmanager {
        let queue = ConditionLock(Queue())
        return waitForResult { report in
            SystemThread.detached { report(engine(from: queue)) }
            Self.fill(queue, from: journal)
        }
    }

    private func engine(from queue: ConditionLock<Queue>) -> Alertmanager {
        var recovery = self
        while true {
            queue.wait { $0.isComplete || !$0.pieces.isEmpty ? () : nil }
            guard let piece = queue.change({ $0.pieces.popFirst() }) else { return recovery.finish() }
            for change in piece { recovery.restore(change) }
            queue.withLock { $0.used.append(piece) }
        }
    }

    private static func fill(_ queue: ConditionLock<Queue>, from journal: SQLiteJournal) {
        var piece: [Change] = []
        // The error can be ignored here: the journal keeps it, and `JournalMonitor` reports it to the engine.
        try? journal.load { change in
            piece.append(change)
            guard piece.count == limits.changes else { return }
            queue.wait { $0.pieces.count < limits.pieces ? () : nil }
            _ = queue.change { queue in
                queue.pieces.append(piece)
                return exchange(&queue.used, with: [])
            }
            piece.removeAll(keepingCapacity: true)
        }
        queue.change { queue in
            queue.pieces.append(piece)
            queue.isComplete = true
        }
    }
}
