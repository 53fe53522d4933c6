import AMCore
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer
@testable import AMStore

/// A volume that neither writes nor fails: no use of a file holds up notifications.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct HangingVolumeTests {
    private let receiver: TestReceiver
    private let directory = TestDirectory()

    init() throws {
        FreezingLayer.thaw()
        receiver = try TestReceiver()
    }

    private func start(_ flags: [String] = [], change: (inout ServerOptions) -> Void = { _ in }) throws
        -> TestNode
    {
        try TestNode(TestNode.configuration(receiver), flags, in: directory) { options in
            options.journalProbe = .milliseconds(20)
            options.journal.deadline = .seconds(2)
            options.journal.fileLayer = FreezingLayer.name
            options.history.patience = HistoryOptions().patience
            options.history.fileLayer = FreezingLayer.name
            options.journal.calls.synchronize = { file in
                FreezingLayer.waitForThaw()
                return SystemCalls().synchronize(file)
            }
            change(&options)
        }
    }

    /// Posts an alert, and expects that it is the next one to be notified.
    private func page(_ name: String, _ node: TestNode, at location: SourceLocation = #_sourceLocation)
        async throws
    {
        #expect(try await node.post(name).status == 200, sourceLocation: location)
        let body = String(decoding: await receiver.next()?.body ?? [], as: UTF8.self)
        #expect(body.contains("\"alertname\":\"\(name)\""), sourceLocation: location)
    }

    private func keepSilence(_ name: String, _ node: TestNode) async throws {
        try await pollWhile { try await node.silence(name, comment: name).status != 200 }
    }

    /// Waits until so many notifications are in the log.
    private func awaitLog(_ count: Double, _ node: TestNode) async throws {
        try await pollWhile { try await node.metric("amserver_notification_log_entries") != count }
    }

    @Test(arguments: [500_000, 1])
    func `pages go on and the server tells of it, and the thaw loses and repeats nothing`(waitingChanges: Int)
        async throws
    {
        // With room for one change, the engine itself waits for the writer.
        let node = try start(["--data.maintenance-interval=300ms"]) {
            $0.journal.waitingChanges = waitingChanges
        }
        try await page("Before", node)
        FreezingLayer.freeze()
        try await page("During", node)
        #expect(try await node.send("POST", "/-/reload").status == 200)
        try await page("Reloaded", node)
        #expect(try await node.silence("Refused").status == 503)
        #expect(try await node.metric("amserver_journal_healthy") == 0)
        #expect(try await node.metric("amserver_journal_failures_total") ?? 0 >= 1)
        #expect(try await node.get("/api/v2/status").text.contains("no answer within 2s; the volume hangs"))
        #expect(node.log.messages.contains { $0.hasPrefix("ERROR \"The journal cannot be written") })
        FreezingLayer.thaw()
        try await keepSilence("Kept", node)
        #expect(node.log.messages.contains { $0.hasPrefix("INFO \"The journal works again") })
        try await page("After", node)
        try await awaitLog(4, node)
        node.server.stop()

        let again = try start { $0.journal.deadline = .minutes(1) }
        try await page("Restarted", again)
        let alerts = try await again.get("/api/v2/alerts").text
        #expect(["Before", "During", "Reloaded", "After"].allSatisfy { alerts.contains($0) })
        again.server.stop()
    }

    @Test func `a volume that hangs again while the whole state is written holds nothing up`() async throws {
        let hasFrozen = ConditionLock(false)
        let node = try start { options in
            // Only a rewrite renames the journal.
            options.journal.calls.rename = { old, new in
                if old.hasSuffix(".part"), !hasFrozen.change({ exchange(&$0, with: true) }) {
                    FreezingLayer.freeze()
                }
                return SystemCalls().rename(old, new)
            }
        }
        FreezingLayer.freeze()
        try await page("First", node)
        FreezingLayer.thaw()
        hasFrozen.wait { $0 ? () : nil }
        try await page("Second", node)
        FreezingLayer.thaw()
        try await keepSilence("Kept", node)
        node.server.stop()
        let journal = try SQLiteJournal.start(directory: directory.path + "/data", at: SystemClock.wall())
        try #require(journal.failure == nil)
        #expect(try journal.load().alerts.count == 2)
        journal.close()
    }

    @Test func `a stop does not wait for the thaw`() async throws {
        let node = try start()
        try await page("Before", node)
        FreezingLayer.freeze()
        node.server.stop()
        FreezingLayer.thaw()
        #expect(
            node.log.messages.contains { $0.hasPrefix("ERROR \"The disk is not responding; shutting down") })
    }

    @Test func `a start does not wait for the thaw, has the silences, and takes up the journal later`()
        async throws
    {
        let first = try start { $0.journal.deadline = .minutes(1) }
        try await keepSilence("Muted", first)
        try await page("Before", first)
        try await awaitLog(1, first)
        first.server.stop()
        FreezingLayer.freeze()
        let node = try start()
        try await pollWhile { try await !node.get("/api/v2/silences").text.contains("Muted") }
        _ = try await node.post("Muted")
        try await page("During", node)
        #expect(try await node.metric("amserver_journal_healthy") == 0)
        FreezingLayer.thaw()
        try await keepSilence("Kept", node)
        #expect(try await node.get("/api/v2/alerts").text.contains("Before"))
        try await page("After", node)
        node.server.stop()
    }

    @Test func `a start does not wait for state files that cannot be read before the thaw`() async throws {
        directory.makeDirectory("data")
        directory.write("data/silences", "")
        FreezingLayer.freeze()
        let node = try start {
            $0.journal.calls.openForReading = { path in
                FreezingLayer.waitForThaw()
                return SystemCalls().openForReading(path)
            }
        }
        try await page("During", node)
        FreezingLayer.thaw()
        try await keepSilence("Kept", node)
        node.server.stop()
    }

    @Test func `a history that hangs says so, and keeps neither pages nor readers waiting`() async throws {
        let node = try start { options in
            options.journal = JournalOptions()
            options.journal.deadline = .minutes(1)
            options.history.patience = .milliseconds(100)
        }
        FreezingLayer.freeze()
        try await page("During", node)
        try await pollWhile { try await node.metric("amserver_history_healthy") != 0 }
        #expect(try await node.get("/api/amserver/v1/history").status == 503)
        #expect(try await node.get("/api/v2/status").text.contains("The history cannot be written"))
        FreezingLayer.thaw()
        try await pollWhile { try await !node.get("/api/amserver/v1/history").text.contains("During") }
        node.server.stop()
    }

    /// Opening a pipe waits until it has a writer.
    @Test(arguments: ["alertmanager.yml", "web.yml"])
    func `a configuration file that hangs holds up neither posts nor pages`(name: String) async throws {
        directory.write("web.yml", "{}")
        let node = try start(["--web.config.file=\(directory.path)/web.yml"])
        mkfifo(directory.path + "/pipe", 0o644)
        rename(directory.path + "/pipe", directory.path + "/" + name)
        node.server.reload()
        try await page("First", node)
        try await page("Second", node)
        node.server.stop()
        close(open(directory.path + "/" + name, O_WRONLY | O_NONBLOCK))
    }
}

@Suite(.exclusive) struct CommitDeadlineTests {
    private static func at(_ seconds: Double) -> SteadyTime { SteadyTime(nanoseconds: Int64(seconds * 1e9)) }

    @Test func `the time counts from the last progress, and only while something waits`() {
        var deadline = CommitDeadline(.seconds(5))
        deadline.submit([.alive(.epoch)], turn: 1, at: Self.at(0))
        deadline.submit([.alive(.epoch)], turn: 2, at: Self.at(3))
        #expect(deadline.dueAt == Self.at(5))
        deadline.advance(to: 1, at: Self.at(4))
        #expect([8.9, 9].map { deadline.hasPassed(at: Self.at($0)) } == [false, true])
        deadline.advance(to: 2, at: Self.at(9))
        #expect(deadline.dueAt == nil)
    }

    @Test func `a large whole state has more time, so that it is not begun again for ever`() {
        var deadline = CommitDeadline(.seconds(5))
        deadline.submit([.startOver] + repeatElement(.alive(.epoch), count: 200_000), turn: 1, at: Self.at(0))
        deadline.submit([.alive(.epoch)], turn: 2, at: Self.at(1))
        #expect(deadline.dueAt == Self.at(15))
        deadline.advance(to: 1, at: Self.at(14))
        #expect(deadline.dueAt == Self.at(19))
    }

    @Test func `after a standstill of the process the writer gets one more second`() {
        var deadline = CommitDeadline(.seconds(5))
        deadline.submit([.alive(.epoch)], turn: 1, at: Self.at(0))
        #expect([60, 60.5, 120].map { deadline.hasPassed(at: Self.at($0)) } == [false, false, true])
    }
}
