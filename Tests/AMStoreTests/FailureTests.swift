import AMCore
import AMStore
import AMText
import CSQLite
import Testing

/// A disk that is full or fails: commits are never partial, and the journal works again when the disk does.
@Suite struct FailureTests {
    private static func failure(_ body: () throws(JournalFailure) -> Void) -> String? {
        do throws(JournalFailure) {
            try body()
            return nil
        } catch {
            return error.text
        }
    }

    /// Repeats a commit, each time with one more write or synchronization that succeeds, until it does not
    /// fail.
    /// Returns: what went wrong, and how many commits failed.
    private static func rounds(_ layer: FaultLayer, _ code: Int32) throws -> (wrong: [String], failed: Int) {
        let folder = TestFolder()
        var options = JournalOptions()
        options.fileLayer = layer.name
        // The commits are larger than the cache and the log's buffer, so they take many writes.
        options.cacheKiB = 128
        var random = RandomChanges(seed: 3)
        var wrong: [String] = []
        var budget = 0
        while budget < 500 {
            let journal = try folder.open(options)
            let before = try journal.load()
            var large = random.row()
            large.body = AlertBody(
                labels: ["a": "b"], annotations: [:],
                generatorURL: String(repeating: "\(budget % 10)", count: 700_000))
            let batch = [.alert(slot: 1 << 20, large)] + (0..<25).map { _ in random.change() }
            var after = before
            for change in batch { after.apply(change) }
            layer.failWrites(after: budget, with: code)
            let text = Self.failure { () throws(JournalFailure) in try journal.commit(batch) }
            layer.allowWrites()
            guard let text else { break }
            if journal.isHealthy { wrong.append("\(budget): reported as healthy") }
            if !text.hasPrefix(folder.path + "/amserver.db: ") { wrong.append("\(budget): \(text)") }
            if try journal.load() != before { wrong.append("\(budget): not rolled back") }
            let other = TestFolder()
            folder.copy(to: other)
            // A commit whose synchronization failed may still have reached the disk, but only completely.
            let killed = try other.recovered()
            if killed != before, killed != after { wrong.append("\(budget): torn") }
            try journal.probe()
            if !journal.isHealthy { wrong.append("\(budget): not healthy again") }
            try journal.commit(batch)
            if try journal.load() != after { wrong.append("\(budget): differs when repeated") }
            journal.close()
            budget += 1
        }
        return (wrong, budget)
    }

    @Test(arguments: [SQLITE_FULL, SQLITE_IOERR | 3 << 8])
    func `a commit that fails at any write is rolled back completely`(code: Int32) throws {
        let layer = FaultLayer("every-write-\(code)")
        let (wrong, failed) = try Self.rounds(layer, code)
        #expect(wrong == [] && failed > 5)
    }

    @Test func `a small commit takes one write and one synchronization`() throws {
        let (layer, folder, copy) = (FaultLayer("one-write"), TestFolder(), TestFolder())
        var options = JournalOptions()
        options.fileLayer = layer.name
        let journal = try folder.open(options)
        var random = RandomChanges(seed: 3)
        let batch = (0..<25).map { _ in random.change() }
        for budget in 0...2 {
            layer.failWrites(after: budget)
            let failure = Self.failure { () throws(JournalFailure) in try journal.commit(batch) }
            #expect((failure == nil) == (budget == 2))
        }
        layer.allowWrites()
        folder.copy(to: copy)
        #expect(try copy.recovered() == JournalContents(batch) && journal.isHealthy)
    }

    @Test func `a commit that is rolled back leaves nothing to be written later`() throws {
        let (layer, folder) = (FaultLayer("rolled-back"), TestFolder())
        var options = JournalOptions()
        (options.fileLayer, options.cacheKiB, options.pageLimit) = (layer.name, 64, 200)
        let journal = try folder.open(options)
        var random = RandomChanges(seed: 4)
        let row = random.row()
        let tooMany = (0..<50_000).map { Change.alert(slot: $0, row) }
        #expect(Self.failure { () throws(JournalFailure) in try journal.commit(tooMany) } != nil)
        layer.failWrites(after: 2)
        try journal.commit([tooMany[0]])
        #expect(try journal.load() == JournalContents([tooMany[0]]))
        layer.allowWrites()
    }

    @Test func `a full disk is reported, and a smaller state can replace the old one`() throws {
        let folder = TestFolder()
        var options = JournalOptions()
        options.pageLimit = 200
        let journal = try folder.open(options)
        var random = RandomChanges(seed: 4)
        let row = random.row()
        var slot: UInt32 = 0
        var text: String?
        while text == nil, slot < 100_000 {
            let piece = (slot..<slot + 50).map { Change.alert(slot: $0, row) }
            text = Self.failure { () throws(JournalFailure) in try journal.commit(piece) }
            if text == nil { slot += 50 }
        }
        #expect(text == "\(folder.path)/amserver.db: database or disk is full" && !journal.isHealthy)
        #expect(try journal.load().alerts.count == Int(slot))
        let anew: [Change] = [.startOver] + (0..<10).map { Change.alert(slot: $0, row) }
        try journal.commit(anew)
        #expect(try journal.load() == JournalContents(anew) && journal.isHealthy)
    }

    @Test func `a probe fails while the disk does`() throws {
        let layer = FaultLayer("probe")
        let folder = TestFolder()
        var options = JournalOptions()
        options.fileLayer = layer.name
        let journal = try folder.open(options)
        layer.failWrites(after: 0)
        let texts = (0..<3).map { _ in Self.failure { () throws(JournalFailure) in try journal.probe() } }
        layer.allowWrites()
        try journal.probe()
        #expect(texts.allSatisfy { $0?.contains("disk I/O error") == true } && journal.isHealthy)
    }

    @Test func `a checkpoint that fails loses nothing`() throws {
        let layer = FaultLayer("checkpoint")
        let folder = TestFolder()
        var options = JournalOptions()
        options.fileLayer = layer.name
        let journal = try folder.open(options)
        var random = RandomChanges(seed: 6)
        let batch = random.batch(upTo: 40)
        try journal.commit(batch)
        var budget = 0
        var isRight = true
        repeat {
            layer.failWrites(after: budget)
            let text = Self.failure { () throws(JournalFailure) in try journal.checkpoint() }
            layer.allowWrites()
            if text == nil { break }
            let other = TestFolder()
            folder.copy(to: other)
            if try other.recovered() != JournalContents(batch) { isRight = false }
            budget += 1
        } while budget < 200
        #expect(isRight && budget > 1)
    }
}
