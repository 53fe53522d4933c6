import AMCore
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMStore

/// The journal's writer.
@Suite(.exclusive) struct WriterTests {
    /// Records the reports of the writer in order, and can block it during a report.
    private final class Reported: Sendable {
        private struct State {
            var all: [(number: UInt64, text: String?)] = []
            var isBlocked = false
        }
        private let state: ConditionLock<State>

        init(isBlocked: Bool = false) { state = ConditionLock(State(isBlocked: isBlocked)) }

        func note(_ number: UInt64, _ result: Result<Void, JournalFailure>) {
            var text: String?
            if case .failure(let failure) = result { text = failure.text }
            state.change { $0.all.append((number, text)) }
            _ = state.wait { $0.isBlocked ? nil : true }
        }

        func unblock() { state.change { $0.isBlocked = false } }

        /// Waits until there are `count` reports, for half a minute at most.
        func settle(_ count: Int) {
            let limit = SystemClock.steady() + .seconds(30)
            _ = state.wait(until: limit) { $0.all.count >= count ? true : nil }
        }

        var numbers: [UInt64] { state.withLock { $0.all.map(\.number) } }
        var durable: UInt64 { state.withLock { $0.all.last { $0.text == nil }?.number ?? 0 } }
        var refused: [UInt64] { state.withLock { $0.all.filter { $0.text != nil }.map(\.number) } }
    }

    @Test func `all submitted changes are reported in order and are on disk afterwards`() throws {
        let directory = TestDirectory()
        let reported = Reported()
        let writer = try JournalWriter(directory.open()) { reported.note($0, $1) }
        var random = RandomChanges(seed: 41)
        var all: [Change] = []
        for number in 1...200 as ClosedRange<UInt64> {
            let batch = random.batch(upTo: 4)
            all += batch
            writer.submit(batch, number: number)
        }
        writer.stop()
        #expect(
            reported.numbers == reported.numbers.sorted() && reported.durable == 200 && reported.refused == []
        )
        #expect(try directory.recovered() == JournalContents(all))
        writer.submit([.alive(.epoch)], number: 201)
        #expect(reported.refused == [201])
    }

    @Test func `waiting batches are committed together`() throws {
        let directory = TestDirectory()
        let reported = Reported(isBlocked: true)
        let writer = try JournalWriter(directory.open()) { reported.note($0, $1) }
        writer.submit([.alive(.epoch)], number: 1)
        reported.settle(1)
        for number in 2...50 as ClosedRange<UInt64> { writer.submit([.alive(.epoch)], number: number) }
        let waiting = writer.stats.waiting
        reported.unblock()
        writer.stop()
        #expect(reported.numbers == [1, 50] && writer.stats.commits == 2 && writer.stats.changes == 50)
        #expect(waiting == 98)
    }

    @Test func `changes that nobody waits for are written when somebody does, at a stop, or soon`() throws {
        let directory = TestDirectory()
        let reported = Reported()
        var options = JournalOptions()
        options.unawaitedMilliseconds = 3_600_000
        let writer = try JournalWriter(directory.open(options)) { reported.note($0, $1) }
        for number in 1...3 as ClosedRange<UInt64> {
            writer.submit([.alive(.epoch)], number: number, waiters: 0)
        }
        writer.addWaiters(1)
        reported.settle(1)
        writer.submit([.alive(.epoch)], number: 4, waiters: 0)
        writer.submit([.alive(.epoch)], number: 5, waiters: 1)
        reported.settle(2)
        writer.submit([.alive(.epoch)], number: 6, waiters: 0)
        writer.stop()
        let usual = try JournalWriter(directory.open()) { reported.note($0, $1) }
        usual.submit([.alive(.epoch)], number: 7, waiters: 0)
        reported.settle(4)
        #expect(reported.numbers == [3, 5, 6, 7] && reported.refused == [])
    }

    @Test func `a caller waits only at the limit`() throws {
        let directory = TestDirectory()
        let reported = Reported(isBlocked: true)
        var options = JournalOptions()
        options.waitingChanges = 10
        let writer = try JournalWriter(directory.open(options)) { reported.note($0, $1) }
        writer.submit([.alive(.epoch)], number: 1)
        reported.settle(1)
        // Each batch counts as two changes. The deadline has passed, so a caller that must wait gives up.
        let taken = (2...7 as ClosedRange<UInt64>).filter {
            writer.submit([.alive(.epoch)], number: $0, until: SystemClock.steady())
        }
        let waiting = writer.stats.waiting
        reported.unblock()
        writer.stop()
        #expect(taken == [2, 3, 4, 5, 6] && waiting == 10)
        #expect(reported.durable == 6 && reported.refused == [])
    }

    @Test func `callers at the limit continue, also with a batch that exceeds it`() throws {
        let directory = TestDirectory()
        let reported = Reported()
        var options = JournalOptions()
        options.waitingChanges = 10
        let writer = try JournalWriter(directory.open(options)) { reported.note($0, $1) }
        let many = (0..<100).map { Change.dropGroup(number: $0) }
        for number in 1...300 as ClosedRange<UInt64> {
            writer.submit(number % 10 == 0 ? many : [.dropGroup(number: 1)], number: number)
        }
        writer.stop()
        #expect(reported.durable == 300 && writer.stats.changes == 270 + 3000)
    }

    @Test func `after a failure all changes are refused until the state is written anew`() throws {
        let layer = FaultLayer("writer")
        let directory = TestDirectory()
        let reported = Reported()
        let probes = Mutex<[Bool]>([])
        var options = JournalOptions()
        options.fileLayer = layer.name
        let writer = try JournalWriter(directory.open(options)) { reported.note($0, $1) }
        let note: @Sendable (Result<Void, JournalFailure>) -> Void = { result in
            probes.withLock { $0.append((try? result.get()) != nil) }
        }
        writer.submit([.alive(Timestamp(seconds: 1))], number: 1)
        reported.settle(1)
        layer.failWrites(after: 0)
        writer.submit([.alive(Timestamp(seconds: 2))], number: 2)
        reported.settle(2)
        writer.probe(note)
        writer.rewrite(number: 3) { put in put([.alive(Timestamp(seconds: 3))]) }
        reported.settle(3)
        layer.allowWrites()
        writer.submit([.alive(Timestamp(seconds: 4))], number: 4)
        writer.probe(note)
        reported.settle(4)
        let isHealthy = writer.stats.isHealthy
        writer.submit([.alive(Timestamp(seconds: 5))], number: 5)
        writer.rewrite(number: 6) { put in
            put([.alive(Timestamp(seconds: 6))])
            put([.dropGroup(number: 1)])
        }
        writer.submit([.dropGroup(number: 2)], number: 7)
        writer.stop()
        #expect(
            reported.refused == [2, 3, 4, 5] && reported.durable == 7
                && probes.withLock { $0 } == [false, true])
        #expect(!isHealthy && writer.stats.isHealthy && writer.stats.failures == 3)
        #expect(try directory.recovered() == JournalContents([.alive(Timestamp(seconds: 6))]))
    }

    @Test func `the log is copied beside the commits and stays bounded`() throws {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.checkpointFrames = 20
        options.maxLogPages = 100
        options.foldBytes = 500
        let reported = Reported()
        let writer = try JournalWriter(directory.open(options)) { reported.note($0, $1) }
        var random = RandomChanges(seed: 42)
        let row = random.row()
        var all: [Change] = []
        var longest = 0
        for number in 1...600 as ClosedRange<UInt64> {
            let slot = AlertSlot(ordinal: Int(number) % 50)
            let batch: [Change] = [
                .alert(slot: slot, row), .refresh([.init(slot: slot, times: random.times())]),
            ]
            all += batch
            writer.submit(batch, number: number)
            reported.settle(Int(number))
            longest = max(longest, writer.stats.logFrames)
        }
        let stats = writer.stats
        writer.stop()
        #expect(
            stats.checkpoints > 10 && stats.checkpointFailures == 0 && longest < 1000, "\(stats) \(longest)")
        #expect(try directory.recovered() == JournalContents(all))
    }
}
