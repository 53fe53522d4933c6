import AMCore
import AMStore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Testing

/// A disk that is full or fails: commits are never partial, and the journal works again when the disk does.
@Suite(.exclusive) struct FailureTests {
    private static func failure(_ body: () throws(JournalFailure) -> Void) -> String? {
        do throws(JournalFailure) {
            try body()
            return nil
        } catch {
            return error.text
        }
    }

    /// Repeats a commit, each time with more writes and synchronizations that succeed, until it does not
    /// fail.
    /// - Returns: What went wrong, and how many commits failed.
    private static func rounds(_ layer: FaultLayer, _ code: Int32) throws -> (wrong: [String], failed: Int) {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.fileLayer = layer.name
        // The commits are larger than the cache, so they take many writes.
        options.cacheKiB = 128
        var random = RandomChanges(seed: 3)
        var wrong: [String] = []
        var budget = 0
        while budget < 500 {
            let journal = try directory.open(options)
            let before = try journal.load()
            var large = random.row()
            large.body = AlertBody(
                labels: ["a": "b"], annotations: [:],
                generatorURL: .noise(200_000, seed: UInt64(budget)))
            let batch =
                [.alert(slot: AlertSlot(rawValue: 1 << 20), large)] + (0..<3).map { _ in random.change() }
            var after = before
            for change in batch { after.apply(change) }
            layer.failWrites(after: budget, with: code)
            let text = Self.failure { () throws(JournalFailure) in try journal.commit(batch) }
            layer.allowWrites()
            guard let text else { break }
            if journal.isHealthy { wrong.append("\(budget): reported as healthy") }
            if !text.hasPrefix(directory.path + "/amserver.db: ") { wrong.append("\(budget): \(text)") }
            if try journal.load() != before { wrong.append("\(budget): not rolled back") }
            let other = TestDirectory()
            directory.copy(to: other)
            // A commit whose synchronization failed may still have reached the disk, but only completely.
            let killed = try other.recovered()
            if killed != before, killed != after { wrong.append("\(budget): torn") }
            try journal.probe()
            try journal.commit([.startOver] + after.changes)
            if !journal.isHealthy { wrong.append("\(budget): not healthy again") }
            if try journal.load() != after { wrong.append("\(budget): differs when repeated") }
            journal.close()
            budget += 7
        }
        return (wrong, budget / 7)
    }

    @Test(arguments: [SQLITE_FULL, SQLITE_IOERR | 3 << 8])
    func `a commit that fails at any write is rolled back completely`(code: Int32) throws {
        let layer = FaultLayer("every-write-\(code)")
        let (wrong, failed) = try Self.rounds(layer, code)
        #expect(wrong == [] && failed > 5)
    }

    @Test func `a commit that finds the disk full gives back the room that it took`() throws {
        let (layer, directory) = (FaultLayer("rolled-back"), TestDirectory())
        let journal = try directory.open(layer.options)
        let before = directory.read("amserver.db-wal")
        layer.intercept { call, _ in
            if case .write(_, let offset) = call, offset > before.count + 50_000 { SQLITE_FULL } else { nil }
        }
        #expect(throws: JournalFailure.self) { try journal.commit(Change.alerts(0..<500)) }
        #expect(directory.read("amserver.db-wal") == before)
    }

    @Test func `a full disk is reported, and a smaller state can replace the old one`() throws {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.pageLimit = 200
        let journal = try directory.open(options)
        var slot: UInt32 = 0
        var text: String?
        while text == nil, slot < 100_000 {
            let piece = Change.alerts(slot..<slot + 50)
            text = Self.failure { () throws(JournalFailure) in try journal.commit(piece) }
            if text == nil { slot += 50 }
        }
        let remedy = "the volume is full: free space on it or enlarge it"
        #expect(text == "\(directory.path)/amserver.db: database or disk is full; \(remedy)")
        #expect(!journal.isHealthy)
        #expect(try journal.load().alerts.count == Int(slot))
        let anew: [Change] = [.startOver] + Change.alerts(0..<10)
        try journal.commit(anew)
        #expect(try journal.load() == JournalContents(anew) && journal.isHealthy)
    }

    @Test func `a probe fails while the disk does`() throws {
        let layer = FaultLayer("probe")
        let directory = TestDirectory()
        var options = JournalOptions()
        options.fileLayer = layer.name
        let journal = try directory.open(options)
        layer.failWrites(after: 0)
        let texts = (0..<3).map { _ in Self.failure { () throws(JournalFailure) in try journal.probe() } }
        layer.allowWrites()
        try journal.probe()
        #expect(texts.allSatisfy { $0?.contains("disk I/O error") == true })
    }

    @Test func `a checkpoint that fails loses nothing, and ends the use of the file`() throws {
        let layer = FaultLayer("checkpoint")
        let batch = Change.alerts(0..<20)
        var failed = 0
        while true {
            let directory = TestDirectory()
            let journal = try directory.open(layer.options)
            try journal.commit(batch)
            layer.failWrites(after: failed)
            let text = Self.failure { () throws(JournalFailure) in try journal.checkpoint() }
            layer.allowWrites()
            if text == nil { break }
            failed += 1
            #expect(throws: JournalFailure.self) { try journal.commit([.alive(.epoch)]) }
            #expect(throws: JournalFailure.self) { try journal.checkpoint() }
            journal.close()
            #expect(!directory.read("amserver.db-wal").isEmpty)
            #expect(try directory.recovered() == JournalContents(batch))
        }
        #expect(failed > 10)
    }

    @Test func `a failed synchronization of the checkpointer is reported without waiting for a commit`()
        throws
    {
        let (layer, directory) = (FaultLayer("checkpointer"), TestDirectory())
        var options = layer.options
        options.checkpointFrames = 1
        let journal = try directory.open(options)
        layer.intercept { call, path in
            if case .synchronize = call, path.hasSuffix(".db") { SQLITE_IOERR | 4 << 8 } else { nil }
        }
        let failures = ConditionLock<[String]>([])
        let writer = JournalWriter(journal) { _, result in
            if case .failure(let failure) = result { failures.change { $0.append(failure.text) } }
        }
        writer.submit([.alive(.epoch)], number: 1)
        let text = failures.wait { $0.first }
        writer.stop()
        #expect(text.contains("amserver.db: disk I/O error in fsync"))
        #expect(!writer.stats.isHealthy)
        #expect(writer.stats.failures == 1)
        #expect(writer.stats.checkpointFailures == 1)
    }
}
