import AMCore
import AMGossip
import AMNotify
import AMSystem
import AMTesting
import AMText
import AMWeb
import Synchronization
import Testing

@testable import AMServer
@testable import AMStore

/// The engine loop.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct EngineLoopTests {
    /// Starts an engine. Inputs that are in the inbox already are taken in its first turns.
    @discardableResult
    private static func start(
        _ inbox: Inbox, in directory: TestDirectory, change: (inout ServerOptions) -> Void = { _ in }
    ) throws -> RunningEngine {
        directory.write("alertmanager.yml", "route: {receiver: a}\nreceivers: [{name: a}]")
        var options = try TestNode.options([
            "--config.file=\(directory.path)/alertmanager.yml", "--storage.path=\(directory.path)/data",
            "--cluster.listen-address=", "--history.retention=0s",
        ])
        change(&options)
        let services = Services(
            options, try FeatureFlags(options.features), TestLog().sink(), ZoneFiles.database(),
            externalURL: "http://127.0.0.1", started: SystemClock.now())
        // The receiver has no integrations.
        services.clients?.stop()
        let file = ConfigurationFile(options, services.features, services.zones, log: services.log)
        let configuration = try file.loadFirst()
        return RunningEngine(services, inbox, try SQLiteJournal.start(options), nil, file, configuration)
    }

    @Test func `restoring state change by change gives the same engine as restoring it at once`() throws {
        let route = Route(receiver: "a")
        let settings = Settings(route: route, receivers: [Receiver(name: "a")])
        let now = SystemClock.now()
        let options = EngineOptions(dispatchAt: now.steady)
        var first = Alertmanager(
            options: options, settings: settings, randomSource: SeededRandom(seed: 3), now: now)
        let alerts = (0..<9000).map { PlainAlert(labels: LabelSet([Label("a", "\($0)")])) }
        let intake = AlertBatch(alerts: alerts, now: now.wall)
        _ = first.turn(
            [.alerts(intake, RequestID(number: 1)), .setSilence(Self.draft(), RequestID(number: 2))], at: now)
        let whole = first.wholeState() + [.alive(now.wall)]
        var recovered = JournalContents()
        for change in whole { recovered.apply(change) }
        let later = Now(wall: now.wall + .seconds(9), steady: now.steady + .seconds(9))
        let one = Alertmanager(
            options: options, settings: settings, recovered: recovered, randomSource: SeededRandom(seed: 4),
            now: later)
        var recovery = Recovery(
            options: options, settings: settings, randomSource: SeededRandom(seed: 4), now: later)
        let directory = TestDirectory()
        let journal = try SQLiteJournal.start(directory: directory.path, at: now.wall)
        try #require(journal.failure == nil)
        defer { withExtendedLifetime(directory) { journal.close() } }
        try journal.commit(whole)
        let other = recovery.engine(from: journal)
        #expect(one.wholeState() == other.wholeState() && one.tableSizes == other.tableSizes)
        #expect(one.tableSizes.alerts == 9000 && other.brokenInvariants() == [])

        // A damaged file may repeat rows.
        try journal.load { change in
            recovery.restore(change)
            if case .alert = change { return }
            recovery.restore(change)
        }
        #expect(recovery.finish().wholeState() == one.wholeState())
    }

    private static func draft() -> SilenceDraft {
        let now = SystemClock.now().wall
        return SilenceDraft(
            matchers: [SilenceDraft.DraftMatcher(name: "a", value: "b", op: .equal)], startsAt: now,
            endsAt: now + .hours(1), createdBy: "me", comment: "")
    }

    @Test func `a silence is refused if the journal fails in the same turn`() async throws {
        let directory = TestDirectory()
        let inbox = Inbox()
        let reply: Reply = try await withCheckedThrowingContinuation { done in
            // Both are taken in one turn, since the engine has not started yet.
            _ = inbox.submit({ .setSilence(Self.draft(), $0) }, reply: { done.resume(returning: $0) })
            inbox.submit(.journal(failure: "the disk is gone"))
            do {
                try Self.start(inbox, in: directory)
            } catch {
                done.resume(throwing: error)
            }
        }
        inbox.stop()
        var isRejected = false
        if case .unavailable = reply { isRejected = true }
        #expect(isRejected, "\(reply)")
    }

    /// The node would confirm an alert that it never notifies, and steady requests would put off the stop.
    @Test func `after a stop has begun, only what the node needs to leave is accepted`() {
        let inbox = Inbox()
        defer { inbox.close() }
        SystemThread.detached { inbox.stop() }
        while !inbox.next(until: nil, withPart: true).contains(where: { $0.isStop }) {}
        let isRequestTaken = inbox.submit({ .setSilence(Self.draft(), $0) }, reply: { _ in })
        #expect(!isRequestTaken && !inbox.submit(.wake))
        #expect(inbox.submit(.journal(failure: "the disk is gone")))
    }

    @Test func `a small request is answered before an earlier large one, each once`() throws {
        let directory = TestDirectory()
        let inbox = Inbox()
        let replies = Mutex<[Int]>([])
        for count in [5000, 3, 2000, 1] {
            let alerts = (0..<count).map { PlainAlert(labels: LabelSet([Label("n\(count)", "\($0)")])) }
            let intake = AlertBatch(alerts: alerts, now: SystemClock.now().wall)
            let isTaken = inbox.submit(
                { .alerts(intake, $0) }, reply: { _ in replies.withLock { $0.append(count) } })
            #expect(isTaken)
        }
        try Self.start(inbox, in: directory)
        // Requests that were accepted before the stop are answered.
        inbox.stop()
        #expect(replies.withLock { $0 } == [3, 1, 5000, 2000])
    }

    @Test func `a large request goes on if the journal fails while its first parts wait for the disk`()
        async throws
    {
        let (directory, inbox) = (TestDirectory(), Inbox())
        FreezingLayer.thaw()
        let engine = try Self.start(inbox, in: directory) {
            ($0.journal.fileLayer, $0.journal.deadline) = (FreezingLayer.name, .minutes(5))
        }
        FreezingLayer.freeze()
        defer {
            FreezingLayer.thaw()
            withExtendedLifetime(directory) { inbox.stop() }
        }
        // The loop takes three parts, and then waits for the disk.
        let taken = 3 * LargePost.partSize
        let alerts = (0...taken).map { PlainAlert(labels: LabelSet([Label("a", "\($0)")])) }
        let (intake, isAnswered) = (
            AlertBatch(alerts: alerts, now: SystemClock.now().wall), ConditionLock(false)
        )
        let isTaken = inbox.submit({ .alerts(intake, $0) }, reply: { _ in isAnswered.change { $0 = true } })
        try #require(isTaken)
        func count() async -> Int {
            await withCheckedContinuation { done in
                engine.views.read { done.resume(returning: $0.alertCount) }
            }
        }
        try await pollWhile { await count() < taken }
        inbox.submit(.journal(failure: "the disk is gone"))
        #expect(isAnswered.wait(until: SystemClock.steady() + .minutes(1)) { $0 ? true : nil } == true)
        #expect(await count() == alerts.count)
    }

    @Test func `a full inbox refuses requests and accepts all else, until the engine stops`() throws {
        let directory = TestDirectory()
        let inbox = Inbox()
        let replies = Mutex(0)
        func ask() -> Bool {
            inbox.submit({ .expireSilence(id: "x", $0) }, reply: { _ in replies.withLock { $0 += 1 } })
        }
        var taken = 0
        while taken < 30_000, ask() { taken += 1 }
        let isAccepted = inbox.submit(.wake)
        let count = inbox.count
        try Self.start(inbox, in: directory)
        inbox.submitAndWait(.wake)
        let isFree = ask()
        inbox.stop()
        let isLate = ask() || inbox.submit(.wake) || inbox.submit(.gossip(.wake))
        #expect(taken == Limits().waitingInputs && isAccepted && count == taken + 1 && isFree && !isLate)
        #expect(replies.withLock { $0 } == taken + 1)
    }

    @Test func `requests during a reload share the next one`() async {
        let loads = Mutex(0)
        let (begun, began) = AsyncStream.makeStream(of: Void.self)
        let mayEnd = Latch()
        let reloader = Reloader { _ in
            let number = loads.withLock { count in
                count += 1
                return count
            }
            began.yield()
            if number == 1 { mayEnd.wait() }
            return .failed("\(number)")
        }
        let (failures, continuation) = AsyncStream.makeStream(of: String.self)
        let report: @Sendable (ReloadOutcome) -> Void = { outcome in
            if case .failed(let text) = outcome { continuation.yield(text) }
        }
        reloader.request(report)
        var starts = begun.makeAsyncIterator()
        await starts.next()
        for _ in 0..<3 { reloader.request(report) }
        mayEnd.open()
        var all: [String] = []
        for await text in failures.prefix(4) { all.append(text) }
        #expect(all == ["1", "2", "2", "2"])
    }
}
