import AMCore
import AMStore
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

/// A kill at any write: the next start finds everything that was acknowledged, and of the unfinished
/// operation all or nothing.
@Suite(.exclusive) struct KillTests {
    private static func isDone(_ body: () throws(JournalFailure) -> Void) -> Bool {
        do throws(JournalFailure) {
            try body()
            return true
        } catch {
            return false
        }
    }

    private static func options(_ layer: FaultLayer) -> JournalOptions {
        var options = JournalOptions()
        options.fileLayer = layer.name
        options.foldBytes = 300
        options.foldChanges = 3
        options.recentPages = 4
        options.sparePages = 4
        return options
    }

    /// Random operations until one fails.
    /// - Returns: The states that may be found afterwards: the acknowledged one, and the one that includes
    ///   the failed operation.
    private static func work(
        _ journal: SQLiteJournal, from start: JournalContents, _ random: inout RandomChanges
    ) -> [JournalContents] {
        var state = start
        var next = start
        while true {
            let isDone: Bool
            switch random.number(0...9) {
            case 0: isDone = Self.isDone { () throws(JournalFailure) in try journal.checkpoint() }
            case 1, 2: isDone = Self.isDone { () throws(JournalFailure) in try journal.upkeep() }
            case 3:
                next = JournalContents(random.batch(upTo: 30))
                let changes = next.changes
                isDone = Self.isDone { () throws(JournalFailure) in
                    try journal.rewrite { put in put(changes) }
                }
            default:
                let batch = random.batch()
                for change in batch { next.apply(change) }
                isDone = Self.isDone { () throws(JournalFailure) in try journal.commit(batch) }
            }
            guard isDone else { return [state, next] }
            state = next
        }
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `nothing acknowledged is lost by a kill at any write`(seed: UInt64) throws {
        let layer = FaultLayer("kill-\(seed)")
        var directory = TestDirectory()
        var random = RandomChanges(seed: 100 + seed)
        var possible = [JournalContents()]
        for life in 0..<25 {
            let journal = try directory.open(Self.options(layer))
            let found = try journal.load()
            #expect(possible.contains(found), "life \(life)")
            layer.failWrites(
                after: random.number(0...120), with: random.pick([SQLITE_FULL, SQLITE_IOERR | 3 << 8]))
            possible = Self.work(journal, from: found, &random)
            // The files on disk now are those that a kill leaves.
            let left = TestDirectory()
            directory.copyAll(to: left)
            journal.close()
            layer.allowWrites()
            directory = left
        }
    }

    /// A directory with a journal that has one unreadable record, and the state without it.
    private static func damaged() throws -> (TestDirectory, JournalContents) {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 71)
        let journal = try directory.open()
        try journal.commit(Change.alerts(0..<130) + [.silence(random.silence())])
        var state = try journal.load()
        journal.close()
        OpeningTests.sql(directory, "UPDATE record SET entries = x'01' WHERE id = 1")
        for slot in 64..<128 as Range<AlertSlot> { state.alerts[slot] = nil }
        return (directory, state)
    }

    @Test func `a kill during the replacement of a damaged file loses nothing readable`() throws {
        let layer = FaultLayer("kill-replacing")
        let (source, state) = try Self.damaged()
        var wrong: [String] = []
        var budget = 0
        while budget < 300 {
            let directory = TestDirectory()
            source.copyAll(to: directory)
            let journal = try directory.open(Self.options(layer))
            layer.failWrites(after: budget)
            let isLoaded = Self.isDone { () throws(JournalFailure) in _ = try journal.load() }
            let isDone = isLoaded && journal.failure == nil
            let left = TestDirectory()
            directory.copyAll(to: left)
            journal.close()
            layer.allowWrites()
            if try left.recovered() != state { wrong.append("\(budget)") }
            if isDone { break }
            budget += 1
        }
        #expect(wrong == [] && budget > 5 && budget < 300)
    }

    @Test func `a kill between two renames loses nothing`() throws {
        let (new, old) = (TestDirectory(), TestDirectory())
        for (directory, second) in [(new, 1), (old, 2)] as [(TestDirectory, Int64)] {
            let journal = try directory.open()
            try journal.commit([.alive(Timestamp(seconds: second))])
            journal.close()
        }
        // The old log is renamed first, then the old file, then the new file gets its name.
        let steps = ["amserver.db-wal", "amserver.db", "amserver.db.new"]
        var wrong: [String] = []
        for done in 0...steps.count {
            let directory = TestDirectory()
            directory.write("amserver.db", old.read("amserver.db"))
            directory.write("amserver.db-wal", [1, 2, 3])
            directory.write("amserver.db.new", new.read("amserver.db"))
            for step in steps.prefix(done) {
                let target = step.hasSuffix("new") ? "amserver.db" : "aside-" + step
                rename(directory.path + "/" + step, directory.path + "/" + target)
            }
            if try directory.recovered().aliveAt != Timestamp(seconds: 1) { wrong.append("\(done)") }
            if directory.names.contains("amserver.db.new") { wrong.append("\(done): \(directory.names)") }
        }
        #expect(wrong == [])
    }
}
