import AMCore
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMStore

/// Only one thread at a time copies the log into the file, and no copy begins on a log without new pages:
/// SQLite before 3.51.3 may lose pages otherwise.
@Suite(.exclusive) struct CopyOrderTests {
    /// Waits for a state that another thread sets, for half a minute at most.
    private static func becomesTrue<State>(_ lock: ConditionLock<State>, _ condition: (State) -> Bool) -> Bool
    {
        lock.wait(until: SystemClock.steady() + .seconds(30)) { condition($0) ? true : nil } ?? false
    }

    /// A writer that requests a copy after each commit, and records its reports.
    private static func writer(
        _ layer: FaultLayer, _ directory: TestDirectory, _ reported: ConditionLock<Reported>
    ) throws -> JournalWriter {
        var options = JournalOptions()
        options.fileLayer = layer.name
        options.checkpointFrames = 1
        options.maxLogPages = 50
        return try JournalWriter(directory.open(options)) { number, _ in
            reported.change { $0.number = number }
            _ = reported.wait { $0.isHeld ? nil : true }
        }
    }

    /// The last number that the writer reported, and whether its report is blocked.
    private struct Reported: Sendable {
        var number: UInt64 = 0
        var isHeld = false
    }

    /// Alerts that need more pages than the log may have before the writer copies it itself.
    private static func many() -> [Change] {
        Change.alerts(0..<2000)
    }

    @Test func `the writer's own copy waits for the end of a running one`() throws {
        let (layer, directory, reported) = (FaultLayer("order"), TestDirectory(), ConditionLock(Reported()))
        let writer = try Self.writer(layer, directory, reported)
        layer.setOpeningsBlocked(true)
        writer.submit([.alive(.epoch)], number: 1)
        let isBegun = layer.waitForOpening()
        writer.submit(Self.many(), number: 2)
        let isAwaited = Self.becomesTrue(writer.checkpointer.shared) { $0.isAwaited }
        let before = writer.stats
        layer.setOpeningsBlocked(false)
        writer.stop()
        let after = writer.stats
        #expect(isBegun && isAwaited && before.checkpoints == 0 && before.checkpointFailures == 0)
        #expect(after.checkpoints == 2 && after.checkpointFailures == 0)
        #expect(try directory.recovered() == JournalContents(Self.many() + [.alive(.epoch)]))
    }

    @Test func `no copy begins on a log without new pages`() throws {
        let (layer, directory, reported) = (
            FaultLayer("nothing-new"), TestDirectory(), ConditionLock(Reported())
        )
        let writer = try Self.writer(layer, directory, reported)
        layer.setOpeningsBlocked(true)
        writer.submit([.alive(.epoch)], number: 1)
        let isBegun = layer.waitForOpening()
        // The second commit is on disk before the copy begins, so the copy includes its pages.
        reported.change { $0.isHeld = true }
        writer.submit([.alive(.zero)], number: 2)
        let isCommitted = Self.becomesTrue(reported) { $0.number == 2 }
        layer.setOpeningsBlocked(false)
        let isCopied = Self.becomesTrue(writer.checkpointer.shared) { $0.passes == 1 && !$0.isBusy }
        reported.change { $0.isHeld = false }
        // A commit without changes writes no page either.
        writer.submit([], number: 3)
        // The probe is answered when the writer has finished these commits.
        let isProbed = ConditionLock(false)
        writer.probe { _ in isProbed.change { $0 = true } }
        let isOver = Self.becomesTrue(isProbed) { $0 }
        let copies = writer.checkpointer.shared.withLock { $0.passes + ($0.isAsked || $0.isBusy ? 1 : 0) }
        writer.stop()
        #expect(isBegun && isCommitted && isCopied && isOver && copies == 1)
    }
}
