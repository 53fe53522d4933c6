import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Testing

@testable import AMStore

/// Each write, fsync, truncation, rename and removal in a journal's life fails in turn, and power is lost
/// before and after it. A restart finds every change that was acknowledged.
@Suite(.exclusive) struct PowerLossTests {
    /// Silences and alerts alternate, so that a lost page is not made good by the next commit.
    private static let batches: [[Change]] = (0..<6 as Range<UInt32>).map { step in
        step % 2 == 0 ? [.silence(id: "s\(step)")] : Change.alerts(step * 100..<step * 100 + 8)
    }
    /// The state after each number of batches.
    private static let states = (0...batches.count).map { JournalContents(batches.prefix($0).flatMap { $0 }) }

    /// A journal that is used as a server uses it.
    private final class Life {
        private let writer: JournalWriter
        private let disk: VolatileDisk
        private let path: String
        private var number: UInt64 = 0

        init(_ directory: TestDirectory, _ disk: VolatileDisk, _ options: JournalOptions) throws {
            let journal = try SQLiteJournal.start(directory: directory.path, options: options, at: .epoch)
            _ = try journal.load()
            path = directory.path + "/amserver.db"
            self.disk = disk
            writer = JournalWriter(journal) { number, result in
                if case .success = result { disk.recordConfirmed(Int(number / 100)) }
            }
        }

        /// Waits for the writer and the checkpointer.
        private func isHealthy() -> Bool {
            let writer = writer
            _ = waitForResult { writer.probe($0) }
            return writer.stats.isHealthy
        }

        private func rewrite(upTo count: Int) {
            number += 1
            let changes = PowerLossTests.states[count].changes
            writer.rewrite(number: number) { put in put(changes) }
        }

        func run(withReader: Bool) {
            for (step, batch) in PowerLossTests.batches.enumerated() {
                // Beside a reader a checkpoint copies only a part of the log, as it does beside commits.
                // SQLite does not synchronize that.
                let reader = withReader && step % 2 == 1 ? try? Database(path: path, creates: false) : nil
                reader?.setKeepsLogOnClose(true)
                try? reader?.run("BEGIN; SELECT count(*) FROM node")
                number = UInt64(step + 1) * 100
                writer.submit(batch, number: number)
                if step == 1 { rewrite(upTo: step + 1) }
                for _ in 0..<2 where !isHealthy() {
                    disk.takeImages()
                    rewrite(upTo: step + 1)
                    // The next reader must not open the file while it is replaced: the disk would not see its calls.
                    #expect(isHealthy())
                }
                reader?.close()
            }
            #expect(writer.stats.damagedFiles == 0)
            disk.takeImages()
            writer.stop()
            disk.takeImages()
        }
    }

    /// A layer that does not wait for the disk.
    private static func quickLayer(_ name: String) -> FaultLayer {
        let layer = FaultLayer(name)
        layer.intercept { call, _ in if case .synchronize = call { SQLITE_OK } else { nil } }
        return layer
    }

    /// The state that a restart finds in an image.
    private static func recover(_ image: VolatileDisk.Image, _ layer: FaultLayer) throws -> JournalContents {
        let directory = TestDirectory()
        for (name, bytes) in image.files { directory.write(name, bytes) }
        var options = layer.options
        options.calls.synchronize = { _ in 0 }
        return try directory.recovered(options)
    }

    @Test(arguments: [(seed: 1, hasMappings: true), (seed: 2, hasMappings: false)] as [(UInt64, Bool)])
    func `what was answered survives the failure of any call and a loss of power`(
        seed: UInt64, hasMappings: Bool
    ) throws {
        let (layer, quick) = (FaultLayer("power-\(seed)"), Self.quickLayer("power-start-\(seed)"))
        var options = layer.options
        (options.checkpointFrames, options.maxLogPages, options.keptLog) = (7, 9, 4)
        var failedCalls: Set<String> = []
        for call in 0... {
            let (directory, disk) = (
                TestDirectory(), VolatileDisk(failingCall: call, seed: seed << 32 + UInt64(call))
            )
            layer.intercept { call, path in
                if case .map = call, !hasMappings { SQLITE_IOERR | 21 << 8 } else { disk.take(call, path) }
            }
            options.calls = disk.calls
            try Life(directory, disk, options).run(withReader: hasMappings)
            for image in disk.images {
                let isKept = Self.states[image.confirmed...].contains(try Self.recover(image, quick))
                try #require(
                    isKept, "call \(call), \(disk.failedCall ?? "none"), after answer \(image.confirmed)")
            }
            withExtendedLifetime(directory) {}
            #expect(disk.images.last?.confirmed == Self.batches.count, "call \(call)")
            guard let failed = disk.failedCall else { break }
            failedCalls.insert(failed)
        }
        #expect(failedCalls == ["write", "sync", "truncate", "rename", "remove", "sync of the folder"])
    }

    /// The files of a journal that was killed, and its state. Most of that is in pages which a new file would
    /// use differently, and one commit is in the log. SQLite would replay this log over any file of that name.
    private static func killed() throws -> (files: [String: [UInt8]], state: JournalContents) {
        let directory = TestDirectory()
        let added = (0..<90).map { Change.silence(id: "s\($0)") }
        let dropped = (0..<45).map { Change.dropSilence(id: "s\($0)") }
        let closed = try directory.open()
        try closed.commit(added)
        closed.close()
        let journal = try directory.open()
        defer { journal.close() }
        _ = try journal.load()
        try journal.commit(dropped)
        let files = ["amserver.db", "amserver.db-wal"].map { ($0, directory.read($0)) }
        return (Dictionary(uniqueKeysWithValues: files), JournalContents(added + dropped))
    }

    /// Starts a journal on `files`, and requires that a restart finds `state` wherever power is lost.
    private static func requireKept(
        _ state: JournalContents, from files: [String: [UInt8]], layer name: String,
        during action: (SQLiteJournal) throws -> Void
    ) throws {
        let (directory, disk) = (TestDirectory(), VolatileDisk(files: files))
        let (layer, quick) = (FaultLayer(name), quickLayer("\(name)-start"))
        for (name, bytes) in files { directory.write(name, bytes) }
        layer.intercept { disk.take($0, $1) }
        var options = layer.options
        options.calls = disk.calls
        let journal = try directory.open(options)
        try action(journal)
        journal.close()
        #expect(disk.images.contains { $0.files["amserver.db"] == nil })
        for image in disk.images {
            let isKept = try recover(image, quick) == state
            try #require(isKept, "\(image.files.keys.sorted())")
        }
    }

    @Test func `a loss of power during a replacement never applies the old log to the new file`() throws {
        let (files, state) = try Self.killed()
        try Self.requireKept(state, from: files, layer: "power-replacing") { journal in
            _ = try journal.load()
            try journal.rewrite { put in put(state.changes) }
        }
    }

    @Test func `a loss of power during the startup that completes a replacement loses nothing`() throws {
        let new = TestDirectory()
        let replacement = try new.open()
        try replacement.commit(Self.states[4].changes)
        replacement.close()
        var files = try Self.killed().files
        files["amserver.db.new"] = new.read("amserver.db")
        try Self.requireKept(Self.states[4], from: files, layer: "power-completing") { _ in }
    }
}
