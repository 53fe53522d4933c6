import AMCore
import AMTesting
import AMText
import CSQLite
import Testing

@testable import AMStore

/// A volume that the journal itself has filled.
@Suite(.exclusive) struct RoomTests {
    private static let capacity = 4 << 20
    private static let silences = (0..<1000).map { Change.silence(id: "s\($0)") }

    /// Options with which the files in a directory cannot grow beyond the capacity.
    private static func options(_ layer: FaultLayer, _ directory: TestDirectory) -> JournalOptions {
        let path = directory.path
        let free: @Sendable () -> Int = {
            max(0, TestDirectory.names(path).reduce(capacity) { $0 - (FileMark(path + "/" + $1)?.size ?? 0) })
        }
        layer.intercept { call, path in
            guard case .write(let bytes, let offset) = call else { return nil }
            return offset + bytes.count - (FileMark(path)?.size ?? 0) > free() ? SQLITE_FULL : nil
        }
        var options = layer.options
        options.calls.freeBytes = { _ in free() }
        return options
    }

    private static func size(alerts: Int) -> StateSize {
        var size = StateSize()
        size.lasting += silences.count * 280
        size.alerts = alerts * 700
        return size
    }

    /// Commits alerts until the volume is full.
    /// - Returns: Their number.
    private static func fill(_ journal: SQLiteJournal) throws -> Int {
        try journal.commit(silences)
        var count: UInt32 = 0
        while journal.isHealthy {
            try? journal.commit(Change.alerts(count..<count + 100))
            count += 100
            if journal.isHealthy { journal.keepReserve() }
            if count % 400 == 0 { try? journal.checkpoint() }
        }
        return Int(count)
    }

    @Test(arguments: [0, 1500], [false, true])
    func `it is written anew once enough alerts are gone, and not tried before`(left: Int, restarts: Bool)
        throws
    {
        let (layer, directory) = (FaultLayer("room-\(left)-\(restarts)"), TestDirectory())
        let options = Self.options(layer, directory)
        var journal = try directory.start(options)
        let count = try Self.fill(journal)
        let failure = #expect(throws: JournalFailure.self) {
            try journal.probe(for: Self.size(alerts: count))
        }
        #expect(failure?.text.hasSuffix("the volume is full: free space on it or enlarge it") == true)
        if restarts {
            journal.close()
            journal = try directory.start(options)
            #expect(try journal.load().silences.count == Self.silences.count)
            try? journal.commit(Change.alerts(10_000..<15_000))
        }
        try journal.probe(for: Self.size(alerts: left))
        #expect(journal.room.fitsOnlyWithoutOldFile == (left > 0))
        let state = Self.silences + Change.alerts(0..<UInt32(left))
        try journal.rewrite { put in put(state) }
        try journal.commit([.silence(id: "new")])
        journal.close()
        #expect(try directory.recovered() == JournalContents(state + [.silence(id: "new")]))
        #expect(!directory.names.contains { $0.contains("damaged") })
    }

    @Test(arguments: [(1024, false), (256, true)])
    func `a small state of alerts is written only with room for the whole log`(pages: Int, fits: Bool) throws
    {
        let (layer, directory) = (FaultLayer("room-log-\(pages)"), TestDirectory())
        var options = Self.options(layer, directory)
        options.maxLogPages = pages
        let journal = try directory.start(options)
        var size = StateSize()
        (size.alerts, size.partitions) = (100_000, 1)
        #expect(((try? journal.findRoom(for: size)) != nil) == fits)
    }

    @Test func `the old file stays if others have taken the reserve`() throws {
        let (layer, directory) = (FaultLayer("room-taken"), TestDirectory())
        let journal = try directory.start(Self.options(layer, directory))
        _ = try Self.fill(journal)
        directory.write("other", repeatElement(0, count: Self.capacity))
        #expect(throws: JournalFailure.self) { try journal.rewrite { put in put(Self.silences) } }
        journal.close()
        #expect(try directory.recovered().silences.count == Self.silences.count)
    }

    @Test func `copies that a foreign checkpoint has caused give way to the journal`() throws {
        let (layer, directory) = (FaultLayer("room-copies"), TestDirectory())
        let journal = try directory.start(Self.options(layer, directory))
        let state = Self.silences + Change.alerts(0..<1000)
        try journal.commit(state)
        for round in 0..<6 {
            try journal.commit([.alive(Timestamp(seconds: Int64(round)))])
            OpeningTests.sql(directory, "SELECT 1 FROM node; PRAGMA wal_checkpoint(TRUNCATE)")
            #expect(throws: JournalFailure.self) { try journal.commit([.alive(.epoch)]) }
            try journal.probe(for: Self.size(alerts: 1000))
            try journal.rewrite { put in put(state) }
        }
        #expect(journal.takeNotices().contains { $0.message.hasSuffix("to free disk space") })
    }

    @Test func `deleted rows are not overwritten, whatever the build of SQLite does`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        #expect(try journal.database.integer("PRAGMA secure_delete") == 0)
        try journal.rewrite { _ in }
        #expect(try journal.database.integer("PRAGMA secure_delete") == 0)
        withExtendedLifetime(directory) {}
    }

    @Test func `the reserve shrinks with the journal`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        try journal.commit(Change.alerts(0..<3000))
        journal.keepReserve()
        #expect(journal.reserve.size > 200_000)
        try journal.rewrite { _ in }
        journal.keepReserve()
        #expect(!directory.names.contains(Reserve.name))
    }
}
