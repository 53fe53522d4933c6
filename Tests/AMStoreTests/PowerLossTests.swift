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
                    disk.takeImage()
                    rewrite(upTo: step + 1)
                    // The next reader must not open the file while it is replaced: the disk would not see its calls.
                    #expect(isHealthy())
                }
                reader?.close()
            }
            #expect(writer.stats.damagedFiles == 0)
            disk.takeImage()
            writer.stop()
            disk.takeImage()
        }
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
        let (layer, quick) = (FaultLayer("power-\(seed)"), FaultLayer("power-start-\(seed)"))
        quick.intercept { call, _ in if case .synchronize = call { SQLITE_OK } else { nil } }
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
}
