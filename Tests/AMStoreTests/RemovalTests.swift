import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// Another process removes or replaces files of an open journal: this is detected before a commit is
/// acknowledged, and the whole state is written again.
@Suite(.exclusive) struct RemovalTests {
    /// A change of a directory by another process, which has an older copy of it.
    private typealias DirectoryChange = @Sendable (_ directory: TestDirectory, _ copy: TestDirectory) -> Void

    private static let directoryChanges: [(name: String, run: DirectoryChange)] = [
        (
            "all files removed",
            { directory, _ in for name in directory.names { unlink(directory.path + "/" + name) } }
        ),
        ("folder removed", { directory, _ in directory.removeAll() }),
        ("folder renamed", { directory, copy in rename(directory.path, copy.path + "/moved") }),
        (
            "file renamed",
            { directory, _ in rename(directory.path + "/amserver.db", directory.path + "/mine") }
        ),
        ("log removed", { directory, _ in unlink(directory.path + "/amserver.db-wal") }),
        ("index removed", { directory, _ in unlink(directory.path + "/amserver.db-shm") }),
        (
            "file replaced",
            { directory, copy in rename(copy.path + "/amserver.db", directory.path + "/amserver.db") }
        ),
        ("file copied over", { directory, copy in directory.write("amserver.db", copy.read("amserver.db")) }),
        ("file emptied", { directory, _ in directory.write("amserver.db", []) }),
        ("log emptied", { directory, _ in directory.write("amserver.db-wal", []) }),
        ("index emptied", { directory, _ in directory.write("amserver.db-shm", []) }),
        (
            "log copied over",
            { directory, copy in directory.write("amserver.db-wal", copy.read("amserver.db-wal")) }
        ),
    ]

    /// A journal with content in the file and in its log, and an older copy of the directory.
    private static func begun(_ directory: TestDirectory, _ copy: TestDirectory) throws -> (
        SQLiteJournal, JournalContents
    ) {
        var random = RandomChanges(seed: 61)
        let journal = try directory.open()
        var state = JournalContents()
        for round in 0..<3 {
            let batch = (0..<100).map { _ in random.change() }
            try journal.commit(batch)
            for change in batch { state.apply(change) }
            if round == 0 { directory.copy(to: copy) }
            if round == 1 { try journal.checkpoint() }
        }
        return (journal, state)
    }

    @Test func `an older copy over a log that has started again is detected, although it has the same size`()
        throws
    {
        let directory = TestDirectory()
        let (journal, _) = try Self.begun(directory, TestDirectory())
        try journal.checkpoint()
        try journal.commit([.alive(.zero)])
        let older = directory.read("amserver.db-wal")
        try journal.commit([.alive(.epoch)])
        #expect(directory.read("amserver.db-wal").count == older.count)
        directory.write("amserver.db-wal", older)
        let failure = #expect(throws: JournalFailure.self) { try journal.commit([.alive(.zero)]) }
        #expect(failure?.needsWholeState == true)
    }

    @Test(arguments: [false, true])
    func `an older file of the same size is detected, and a new time alone is no change`(isOlder: Bool) throws
    {
        let directory = TestDirectory()
        let (journal, _) = try Self.begun(directory, TestDirectory())
        try journal.checkpoint()
        let older = directory.read("amserver.db")
        try journal.commit([.alive(.epoch)])
        try journal.checkpoint()
        #expect(directory.read("amserver.db").count == older.count)
        if isOlder { directory.write("amserver.db", older) }
        utimes(journal.path, [timeval(), timeval()])
        try? journal.commit([.alive(.zero)])
        #expect((journal.failure?.needsWholeState == true) == isOlder)
    }

    @Test(arguments: directoryChanges.map(\.name))
    func `removed and replaced files are detected and written anew`(name: String) throws {
        let (directory, copy) = (TestDirectory(), TestDirectory())
        let (journal, state) = try Self.begun(directory, copy)
        for change in Self.directoryChanges where change.name == name { change.run(directory, copy) }
        var failure = JournalFailure(text: "acknowledged")
        do throws(JournalFailure) { try journal.commit([.alive(.zero)]) } catch { failure = error }
        try journal.probe()
        var after = state
        after.apply(.alive(.zero))
        try journal.rewrite { put in put(after.changes) }
        // A kill from here on loses nothing.
        let killed = TestDirectory()
        directory.copyAll(to: killed)
        let isWhole = try killed.recovered() == after
        let notices = journal.takeNotices()
        try journal.commit([.alive(.epoch)])
        journal.close()
        after.apply(.alive(.epoch))
        let isNoticed = failure.text.hasSuffix(" while in use") && failure.needsWholeState
        #expect(isNoticed && isWhole && notices.count == 1, "\(failure) \(notices)")
        #expect(try directory.recovered() == after)
    }

    @Test(arguments: [false, true])
    func `a new file that is removed at once is detected`(whenOpen: Bool) throws {
        let layer = FaultLayer("removal-\(whenOpen)")
        var options = JournalOptions()
        options.fileLayer = layer.name
        let directory = TestDirectory()
        let journal = try directory.open(options)
        let state: [Change] = [.alive(.epoch), .dropGroup(number: 1)]
        try journal.commit(state)
        directory.removeAll()
        let removals = ConditionLock(0)
        layer.control.watch.withLock {
            $0 = { [path = journal.path] name, isOpen in
                guard name == path, isOpen == whenOpen else { return }
                // Only the first two times.
                removals.change { $0 += 1 }
                if removals.withLock({ $0 }) < 3 { unlink(name) }
            }
        }
        var attempts = 0
        var isKept = false
        while !isKept, attempts < 9 {
            attempts += 1
            do throws(JournalFailure) {
                if journal.failure != nil { try journal.rewrite { put in put(state) } }
                try journal.commit([.alive(.zero)])
                isKept = true
            } catch {}
        }
        let left = TestDirectory()
        directory.copyAll(to: left)
        journal.close()
        #expect(isKept && attempts == 4, "\(attempts)")
        #expect(try left.recovered() == JournalContents(state + [.alive(.zero)]))
    }

    @Test func `a directory that another server uses meanwhile is left alone`() throws {
        let (directory, copy) = (TestDirectory(), TestDirectory())
        let (journal, _) = try Self.begun(directory, copy)
        directory.removeAll()
        let other = try directory.open()
        try other.commit([.alive(.epoch)])
        var texts: [String] = []
        for _ in 0..<2 {
            do throws(JournalFailure) { try journal.commit([.alive(.zero)]) } catch {
                texts.append(error.text)
            }
            do throws(JournalFailure) { try journal.probe() } catch { texts.append(error.text) }
            do throws(JournalFailure) { try journal.rewrite { _ in } } catch { texts.append(error.text) }
        }
        journal.close()
        let state = try other.load()
        other.close()
        let inUse = texts.filter {
            $0
                == "\(directory.path) is in use by another process (pid \(getpid()) on host \(HostName.current()))"
        }
        #expect(
            texts.count == 6 && inUse.count == 4 && state == JournalContents([.alive(.epoch)]), "\(texts)")
    }

    @Test func `copies of the log into the file do not count as changes by others`() throws {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.checkpointFrames = 3
        options.maxLogPages = 12
        let failures = ConditionLock(0)
        let writer = try JournalWriter(directory.open(options)) { _, result in
            if case .failure = result { failures.change { $0 += 1 } }
        }
        var random = RandomChanges(seed: 62)
        var all: [Change] = []
        for number in 1...400 as ClosedRange<UInt64> {
            let batch = [Change.alert(slot: AlertSlot(ordinal: Int(number)), random.row())]
            all += batch
            writer.submit(batch, number: number)
        }
        writer.stop()
        #expect(failures.withLock { $0 } == 0 && writer.stats.damagedFiles == 0)
        #expect(try directory.recovered() == JournalContents(all))
    }
}

extension JournalContents {
    /// Changes that restore this state from nothing.
    var changes: [Change] {
        var all = alerts.map { Change.alert(slot: $0.key, $0.value) } + groups.values.map { .group($0) }
        all += silences.values.map { .silence($0) }
        all += logEntries.values.map { .logEntry($0) }
        if let aliveAt { all.append(.alive(aliveAt)) }
        return all + [.stateFiles(stateFiles)]
    }
}
