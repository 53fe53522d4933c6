import AMCore
import AMMessages
import AMStore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// A storage directory that is full, damaged or removed: notifications go on, and later everything is
/// written.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct StorageTests {
    private static let quick: @Sendable (inout ServerOptions) -> Void = {
        $0.journalProbe = .milliseconds(20)
    }

    /// Posts a silence until it is accepted.
    private static func keptSilence(_ node: TestNode, _ name: String) async throws {
        try await pollWhile { try await node.silence(name, comment: name).status != 200 }
    }

    /// Waits until a receiver gets a notification about an alert; others may come before it.
    private static func isNotified(of name: String, _ receiver: TestReceiver) async -> Bool {
        while let request = await receiver.next() {
            if String(decoding: request.body, as: UTF8.self).contains(name) { return true }
        }
        return false
    }

    private static func comments(_ node: TestNode) async throws -> [String] {
        let text = try await node.get("/api/v2/silences").text
        return try (JSONValue(parsing: Array(text.utf8)).array ?? []).compactMap { $0["comment"]?.string }
            .sorted()
    }

    /// The state that a kill would leave in the storage directory.
    private static func killed(_ node: TestNode) throws -> JournalContents {
        let copy = TestDirectory()
        for name in ["amserver.db", "amserver.db-wal"] {
            copy.write(name, node.directory.read("data/" + name))
        }
        let journal = try SQLiteJournal.start(directory: copy.path, at: SystemClock.now().wall)
        try #require(journal.failure == nil)
        defer { journal.close() }
        return try journal.load()
    }

    @Test func `a start without a writable directory notifies from memory, and writes everything later`()
        async throws
    {
        let receiver = try TestReceiver()
        let configuration = TestNode.configuration(receiver)
        let directory = TestDirectory()
        let first = try TestNode(configuration, in: directory)
        _ = try await first.silence("Old", comment: "Old")
        _ = try await first.post("Before")
        let before = await receiver.next()
        first.server.stop()
        // The lock file cannot be created, not even by root.
        let lock = directory.path + "/data/amserver.lock"
        unlink(lock)
        symlink(directory.path + "/none/lock", lock)

        let node = try TestNode(configuration, in: directory, change: Self.quick)
        let posted = try await node.post("During")
        let isNotified = await Self.isNotified(of: "During", receiver)
        let refused = try await node.silence("New")
        #expect(before != nil)
        #expect(posted.status == 200)
        #expect(isNotified)
        #expect(refused.status == 503)
        #expect(try await Self.comments(node) == ["Old"])
        #expect(try await node.get("/api/v2/alerts").text.contains("Before"))
        #expect(try await node.metric("amserver_journal_healthy") == 0)
        #expect(try await node.get("/-/ready").status == 200)
        #expect(node.log.messages.contains { $0.hasPrefix("ERROR \"The journal cannot be written") })
        unlink(lock)
        try await Self.keptSilence(node, "New")
        let left = try Self.killed(node)
        let healthy = try await node.metric("amserver_journal_healthy")
        node.server.stop()
        #expect(left.silences.values.map(\.comment).sorted() == ["New", "Old"] && left.alerts.count == 2)
        #expect(healthy == 1)
    }

    @Test func `state that could not be read at the start is loaded later`() async throws {
        let plain = "route: {receiver: a}\nreceivers: [{name: a}]"
        let source = try TestNode(plain)
        _ = try await source.silence("Old", comment: "Old")
        _ = try await source.post("Old")
        _ = try await source.post("Ended")
        source.server.stop()
        let directory = TestDirectory()
        // Like a disk that is not mounted yet.
        symlink(directory.path + "/none", directory.path + "/data")
        let node = try TestNode(plain, in: directory, change: Self.quick)
        _ = try await node.post("New")
        _ = try await node.post("Ended", ",\"endsAt\":\"2020-01-01T00:00:00Z\"")
        let empty = try await Self.comments(node)
        // In one step, so that no directory can be created in between.
        symlink(source.directory.path + "/data", directory.path + "/link")
        rename(directory.path + "/link", directory.path + "/data")
        try await Self.keptSilence(node, "New")
        let silences = try await Self.comments(node)
        let alerts = try await node.get("/api/v2/alerts").text
        let shown = ["Old", "New", "Ended"].filter { alerts.contains("\"alertname\":\"\($0)\"") }
        let left = try Self.killed(node)
        node.server.stop()
        unlink(directory.path + "/data")
        #expect(
            empty == [] && silences == ["New", "Old"] && shown == ["Old", "New"], "\(silences) \(alerts)")
        #expect(left.silences.count == 2 && left.alerts.count >= 2)
    }

    @Test func `damaged state files are set aside and logged, and the readable rest is taken over`()
        async throws
    {
        let plain = "route: {receiver: a}\nreceivers: [{name: a}]"
        let node = try TestNode(plain)
        _ = try await node.silence("First", comment: "First")
        _ = try await node.silence("Second", comment: "Second")
        node.server.stop()
        let directory = node.directory
        let whole = directory.read("data/silences")
        directory.write("data/silences", whole + Array("garbage".utf8))
        directory.write("data/nflog", Array("garbage\0\u{7F}".utf8))
        let again = try TestNode(plain, in: directory)
        let silences = try await Self.comments(again)
        again.server.stop()
        let errors = again.log.messages.filter { $0.hasPrefix("ERROR \"Renamed a damaged state file") }
        let names = SystemFile.names(in: directory.path + "/data").filter { $0.contains(".damaged-") }
            .sorted()
        #expect(
            silences == ["First", "Second"] && errors.count == 2 && names.count == 2, "\(again.log.messages)")
        #expect(errors.contains { $0.contains("kept_records=2 lost=1") && $0.contains("file=silences") })
        #expect(names.first?.hasPrefix("nflog.") == true && directory.read("data/silences") == whole)
    }

    /// A directory with a silence in the file `silences`, and in a journal whose page of silences is lost.
    private static func directoryWithDamagedJournal() async throws -> TestDirectory {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]")
        _ = try await node.silence("Kept", comment: "Kept")
        node.server.stop()
        var bytes = node.directory.read("data/amserver.db")
        let start = try #require(bytes.firstRange(of: Array("Kept".utf8))).lowerBound / 4096 * 4096
        bytes.replaceSubrange(start..<start + 4096, with: repeatElement(0, count: 4096))
        node.directory.write("data/amserver.db", bytes)
        return node.directory
    }

    @Test func `what a damaged journal has lost is taken from the intact snapshot file`() async throws {
        let directory = try await Self.directoryWithDamagedJournal()
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", in: directory)
        _ = try await node.post("Up")
        #expect(try await Self.comments(node) == ["Kept"])
        #expect(try await node.metric("amserver_journal_damaged_files") == 1)
        node.server.stop()
        #expect(try ClusterCodec.decodeSilences(directory.read("data/silences")).map(\.comment) == ["Kept"])
    }

    @Test func `an export from a damaged journal does not empty the intact snapshot file`() async throws {
        let directory = try await Self.directoryWithDamagedJournal()
        let data = directory.path + "/data"
        let command = ExportStateCommand(
            options: .init(storagePath: data, target: data), isThere: { _ in true },
            now: SystemClock.now().wall)
        #expect(command.run().code == 0)
        #expect(try ClusterCodec.decodeSilences(directory.read("data/silences")).map(\.comment) == ["Kept"])
    }

    @Test func `a state that does not fit is not tried, and the status mentions the failure afterwards`()
        async throws
    {
        let route = "route: {receiver: a, group_wait: 1ms, group_interval: 20ms}\nreceivers: [{name: a}]"
        let node = try TestNode(route, ["--alerts.gc-interval=20ms"]) {
            ($0.journal.pageLimit, $0.journalProbe) = (256, .milliseconds(20))
        }
        // The journal would shorten a string that repeats.
        var random = SeededRandom(seed: 1)
        let large = (0..<120_000).map { _ in String(random.next(), radix: 36) }.joined()
        _ = try await node.post("Large", ",\"annotations\":{\"a\":\"\(large)\"}")
        try await pollWhile { try await node.metric("amserver_journal_failures_total") ?? 0 < 6 }
        #expect(try await node.get("/api/v2/status").text.contains("the volume is full"))
        _ = try await node.post("Large", ",\"endsAt\":\"2020-01-01T00:00:00Z\"")
        try await Self.keptSilence(node, "Kept")
        #expect(try await node.get("/api/v2/status").text.contains("the journal was rewritten"))
        node.server.stop()
        #expect(node.log.messages.count { $0.hasPrefix("ERROR \"The journal cannot be written") } == 1)
        #expect(node.log.messages.count { $0.hasPrefix("INFO \"The journal works again") } == 1)
    }

    private static func removeData(_ node: TestNode) {
        // In one step, so that the server cannot restore files while others are still being removed.
        let data = node.directory.path + "/removed"
        rename(node.directory.path + "/data", data)
        for name in SystemFile.names(in: data) { unlink(data + "/" + name) }
        rmdir(data)
    }

    @Test func `a storage directory that is removed is created again before a request is answered`()
        async throws
    {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", change: Self.quick)
        _ = try await node.silence("Before", comment: "Before")
        _ = try await node.post("Before")
        Self.removeData(node)
        let posted = try await node.post("After").status
        let first = try Self.killed(node)
        Self.removeData(node)
        let silenced = try await node.silence("After", comment: "After").status
        let second = try Self.killed(node)
        node.server.stop()
        #expect(posted == 200 && first.alerts.count == 2 && first.silences.count == 1)
        #expect(silenced == 200 && second.alerts.count == 2)
        #expect(second.silences.values.map(\.comment).sorted() == ["After", "Before"])
        #expect(node.log.messages.count { $0.hasPrefix("ERROR \"The journal file was missing") } == 2)
    }

    @Test func `a storage directory that is removed before the stop exists after it`() async throws {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", change: Self.quick)
        _ = try await node.silence("Kept", comment: "Kept")
        _ = try await node.post("Kept")
        Self.removeData(node)
        node.server.stop()
        let left = try Self.killed(node)
        #expect(left.alerts.count == 1 && left.silences.count == 1)
    }

    @Test func `a disk that works again at the stop gets the whole state`() async throws {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]") {
            $0.journalProbe = .hours(1)
        }
        _ = try await node.silence("Kept", comment: "Kept")
        let data = node.directory.path + "/data"
        rename(data, data + "-gone")
        node.directory.write("data", "no folder")
        _ = try await node.post("Late")
        // The commit, and the only probe before the hour is over.
        try await pollWhile { try await node.metric("amserver_journal_failures_total") ?? 0 < 2 }
        unlink(data)
        node.server.stop()
        let left = try Self.killed(node)
        #expect(left.silences.count == 1 && left.alerts.count == 1)
    }
}
