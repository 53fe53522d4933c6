import AMCore
import AMSystem
import AMText
import CSQLite
import Glibc
import Synchronization
import Testing

@testable import AMStore

/// The history on a disk that misbehaves.
extension HistoryTests {
    private static let blockCount = 12

    /// A closed file whose blocks have one record and three pages each; every third is a failed attempt.
    private func fill() throws -> [UInt8] {
        let file = try file()
        let padding = String.noise(10_000, seed: 1)
        for n in 0..<Self.blockCount {
            let event = notification("r\(n)", [["p": "pad\(n)-\(padding)"]], failure: n % 3 == 0 ? "no" : nil)
            try file.append([EventBatch([event], at: now - .hours(2 * Int64(n)))], at: now)
        }
        try file.close()
        return directory.read("history.db")
    }

    private func storage(_ options: HistoryOptions = HistoryOptions()) -> HistoryStorage {
        HistoryStorage(directory: StorageDirectory(directory.path), node: "", options: options) { _ in }
    }

    private func everything(_ storage: inout HistoryStorage) throws -> (whole: Int, page: HistoryPage) {
        let page = try storage.page(HistoryQuery(), until: SystemClock.steady() + .hours(1)).get()
        let whole = page.records.count { record in
            if case .notification(let sent) = record.content { sent.alerts.count == 1 } else { false }
        }
        return (whole, page)
    }

    @Test(arguments: [("key of r4", 4), ("pad6-", 6)])
    func `a changed bit costs its block or list, and each search of that time says so`(marker: String, n: Int)
        throws
    {
        var bytes = try fill()
        bytes[try #require(bytes.firstRange(of: Array(marker.utf8))).lowerBound] ^= 1
        directory.write("history.db", bytes)
        var storage = storage()
        let time = now - .hours(2 * Int64(n))
        for _ in 0..<2 {
            let (whole, page) = try everything(&storage)
            #expect(whole == Self.blockCount - 1)
            #expect(page.missing == time...time)
        }
        var later = HistoryQuery()
        later.start = HistoryPosition(time + .seconds(1))
        let page = try storage.page(later, until: SystemClock.steady() + .hours(1)).get()
        #expect(page.missing == nil)
        #expect(storage.stats.damaged == 1)
    }

    @Test func `a zeroed page costs the blocks in it, also after a restart`() throws {
        let sound = try fill()
        var fewest = Self.blockCount
        // The first page has the names of the tables; the third and the fifth are their roots.
        for number in 1..<sound.count / 4096 where number != 2 && number != 4 {
            var bytes = sound
            bytes.replaceSubrange(number * 4096..<(number + 1) * 4096, with: repeatElement(0, count: 4096))
            directory.write("history.db", bytes)
            for _ in 0..<2 {
                var storage = storage()
                let isWritten = storage.write([EventBatch([.configuration(.loaded)], at: now)])
                let (whole, page) = try everything(&storage)
                storage.close()
                #expect(isWritten, "page \(number)")
                // Up to three of these blocks begin in one page.
                #expect(whole >= Self.blockCount - 3, "page \(number)")
                #expect((page.missing == nil) == (whole == Self.blockCount), "page \(number)")
                fewest = min(fewest, whole)
            }
        }
        #expect(fewest < Self.blockCount)
        #expect(directory.names.count { $0.hasPrefix("history.db.damaged-") && !$0.hasSuffix("-wal") } <= 1)
    }

    @Test(arguments: [true, false])
    func `a file that is cut or is no database says what it lacks`(isCut: Bool) throws {
        let sound = try fill()
        directory.write(
            "history.db", isCut ? Array(sound.prefix(sound.count * 3 / 4)) : Array(sound.reversed()))
        var storage = storage()
        let (whole, page) = try everything(&storage)
        #expect(isCut ? whole >= Self.blockCount / 2 : whole == 0)
        #expect(page.missing != nil)
        #expect(storage.stats.damaged == 1)
        let isWritten = storage.write([EventBatch([notification("new", [["a": "b"]])], at: now)])
        #expect(isWritten)
        let after = try everything(&storage)
        #expect(after.whole == whole + 1)
    }

    @Test(arguments: [true, false])
    func `a repair that was interrupted leaves one whole file`(isOldGone: Bool) throws {
        let sound = try fill()
        directory.write("history.db.part", isOldGone ? sound : Array(sound.prefix(5000)))
        if isOldGone { unlink(directory.path + "/history.db") }
        var storage = storage()
        let found = try everything(&storage)
        #expect(found.whole == Self.blockCount)
        #expect(!directory.names.contains("history.db.part"))
    }

    @Test func `a failure in a commit or a checkpoint is reported, and loses no written record`() throws {
        let layer = FaultLayer("history-faults")
        var options = HistoryOptions()
        options.fileLayer = layer.name
        // Its commit fills the log, so that a checkpoint follows.
        let large = [
            EventBatch([notification("x", [["p": .noise(600_000, seed: 1)]])], at: now)
        ]
        var storage = storage(options)
        func write(failingAfter allowed: Int) -> (isWritten: Bool, calls: Int) {
            storage.close()
            StorageDirectory(directory.path).remove(directory.names)
            _ = storage.write([])
            layer.failWrites(after: allowed)
            defer { layer.allowWrites() }
            let isWritten = storage.write(large)
            return (isWritten, allowed - layer.control.budget.load(ordering: .relaxed))
        }
        let calls = write(failingAfter: 10_000).calls
        // The commit takes two thirds of the calls. The last one synchronizes what the checkpoint has copied.
        for allowed in [0, calls / 3, calls * 5 / 6, calls - 2, calls - 1] {
            let isWritten = write(failingAfter: allowed).isWritten
            #expect(isWritten == (allowed > calls / 2), "after \(allowed)")
            #expect(!storage.stats.isHealthy, "after \(allowed)")
            let isWrittenAgain = storage.write([EventBatch([notification("y", [["a": "b"]])], at: now)])
            let found = try everything(&storage)
            #expect(isWrittenAgain, "after \(allowed)")
            #expect(storage.stats.isHealthy, "after \(allowed)")
            #expect(found.whole == (isWritten ? 2 : 1), "after \(allowed)")
        }
    }

    /// Reads start to fail at each call in turn: while opening, in a search and in a write.
    @Test(arguments: [
        (SQLITE_IOERR | 33 << 8, EIO), (SQLITE_IOERR | 1 << 8, EIO), (SQLITE_IOERR | 1 << 8, ESTALE),
    ])
    func `reads that fail for a while are reported, and cost no record`(code: Int32, reason: Int32) throws {
        let sound = try fill()
        let layer = FaultLayer("history-reads-\(code)-\(reason)")
        var options = HistoryOptions()
        options.fileLayer = layer.name
        for allowed in [0, 1, 2, 4, 8, 16] {
            StorageDirectory(directory.path).remove(directory.names)
            directory.write("history.db", sound)
            var storage = storage(options)
            let left = ConditionLock(allowed)
            layer.intercept { call, _ in
                guard case .read = call else { return nil }
                left.withLock { $0 -= 1 }
                guard left.withLock({ $0 < 0 }) else { return nil }
                errno = reason
                return code
            }
            #expect(throws: HistoryFailure.self, "after \(allowed)") { try everything(&storage) }
            _ = storage.write([])
            layer.intercept(nil)
            let (whole, page) = try everything(&storage)
            storage.close()
            #expect(whole == Self.blockCount && page.missing == nil, "after \(allowed)")
            #expect(
                storage.stats.damaged == 0 && directory.names == ["history.db", "history.db-wal"],
                "after \(allowed)")
        }
    }

    @Test func `a volume without locks and shared mappings holds a history`() throws {
        var options = HistoryOptions()
        options.fileLayer = LocklessLayer.name
        for count in 1...2 {
            var storage = storage(options)
            let isWritten = storage.write([EventBatch([notification("x", [["a": "b"]])], at: now)])
            let found = try everything(&storage)
            storage.close()
            #expect(isWritten)
            #expect(found.whole == count)
            #expect(directory.names == ["history.db", "history.db-wal"])
        }
    }
}

/// A file layer (VFS) of SQLite that answers as a volume without locks and shared mappings does.
private enum LocklessLayer {
    static let name: String = {
        guard let usual = sqlite3_vfs_find(nil) else { return "" }
        // SQLite uses the layer and its methods until the process exits, so they are never freed.
        let layer = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
        layer.initialize(to: usual.pointee)
        layer.pointee.zName = UnsafePointer(strdup("history-lockless"))
        layer.pointee.xOpen = { _, path, file, flags, out in
            guard let usual = sqlite3_vfs_find(nil) else { return SQLITE_MISUSE }
            let code = usual.pointee.xOpen(usual, path, file, flags, out)
            guard let known = file?.pointee.pMethods else { return code }
            let methods = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
            methods.initialize(to: known.pointee)
            methods.pointee.xLock = { _, _ in SQLITE_BUSY }
            methods.pointee.xShmMap = { _, _, _, _, _ in SQLITE_IOERR }
            file?.pointee.pMethods = UnsafePointer(methods)
            return code
        }
        sqlite3_vfs_register(layer, 0)
        return "history-lockless"
    }()
}
