import AMCore
import AMStore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// From Alertmanager to this server, and back.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct MigrationTests {
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"
    private static func text(_ silence: Silence) -> String { silence.comment }

    /// A silence of about a year from another server.
    private static func silence(_ id: Int, _ comment: String, at moment: Timestamp) throws -> Silence {
        let matcher = try Matcher(name: "alertname", op: .equal, value: "A\(id)")
        return Silence(
            id: "3d2f0c4e-0b1a-4c5d-9e8f-00000000000\(id)", matcherSets: [[.matcher(matcher)]],
            startsAt: moment, endsAt: moment + .hours(8000), updatedAt: moment, createdBy: "other",
            comment: comment, expiresAt: moment + .hours(9000))
    }

    private static func comments(_ node: TestNode) async throws -> [String] {
        let text = try await node.get("/api/v2/silences").text
        let list = try JSONValue(parsing: Array(text.utf8)).array ?? []
        return list.compactMap { $0["comment"]?.string }.sorted()
    }

    private static let taken = "INFO \"Importing the state files of another Alertmanager\""

    @Test func `state of Alertmanager is taken over once, and again only after it has changed`() async throws
    {
        let directory = TestDirectory()
        directory.makeDirectory("data")
        let files = SnapshotFiles(directory: directory.path + "/data")
        let now = SystemClock.now().wall
        _ = try files.write([Self.silence(1, "one", at: now), Self.silence(2, "two", at: now)])
        let key = LogKey(groupKey: "{}:{}", receiver: "a", integration: "webhook", index: 0)
        let entry = LogEntry(
            key: key, timestamp: now, firing: [1], resolved: [], expiresAt: now + .hours(100))
        _ = try files.write([entry])

        let first = try TestNode(Self.plain, in: directory)
        let found = try await Self.comments(first)
        let entries = try await first.metric("amserver_notification_log_entries")
        _ = try await first.silence("B", comment: "own")
        first.server.stop()
        let bytes = directory.read("data/silences")
        let left = try ClusterCodec.decodeSilences(bytes).map(\.comment).sorted()
        let log = try ClusterCodec.decodeLogEntries(directory.read("data/nflog"))

        let second = try TestNode(Self.plain, in: directory)
        let kept = try await Self.comments(second)
        second.server.stop()
        // The other server ran meanwhile: it changed one silence and had an older version of another.
        let (earlier, later) = (now - .seconds(5), now + .seconds(5))
        _ = try files.write([Self.silence(1, "changed", at: later), Self.silence(2, "older", at: earlier)])
        let third = try TestNode(Self.plain, in: directory)
        let merged = try await Self.comments(third)
        third.server.stop()
        #expect(found == ["one", "two"])
        #expect(entries == 1)
        #expect(left == ["one", "own", "two"])
        #expect(log == [entry])
        #expect(kept == left)
        #expect(merged == ["changed", "own", "two"])
        #expect(
            first.log.messages.contains(
                "\(Self.taken) files=\"[nflog silences]\" silences=2 log_entries=1 known_or_expired=0"))
        #expect(!second.log.messages.contains { $0.hasPrefix(Self.taken) })
        #expect(
            third.log.messages.contains(
                "\(Self.taken) files=[silences] silences=1 log_entries=0 known_or_expired=1"))
    }

    @Test func `the state files are written while the server runs, and counted`() async throws {
        let node = try TestNode(Self.plain, ["--data.maintenance-interval=30ms"])
        _ = try await node.silence("A", comment: "seen")
        func written() throws -> [String] {
            try ClusterCodec.decodeSilences(node.directory.read("data/silences")).map(\.comment)
        }
        try await pollWhile { try written() != ["seen"] }
        // The metrics follow a moment after the write.
        let size = Double(node.directory.read("data/silences").count)
        try await pollWhile { try await node.metric("alertmanager_silences_snapshot_size_bytes") != size }
        let count = try await node.metric("alertmanager_nflog_snapshot_duration_seconds_count") ?? 0
        // From here on the file cannot be written; the temporary name is free between two writes.
        let errors = "alertmanager_nflog_maintenance_errors_total"
        while try await node.metric(errors) == 0 { node.directory.makeDirectory("data/nflog.amserver-new") }
        node.server.stop()
        let line = "ERROR \"Running maintenance failed\" component=nflog"
        #expect(size > 0)
        #expect(count > 0)
        #expect(node.log.messages.contains { $0.hasPrefix(line) })
    }

    @Test func `export-state writes the state of a stopped server`() async throws {
        let node = try TestNode(Self.plain)
        _ = try await node.silence("A", comment: "exported")
        let target = TestDirectory()
        func export(_ storage: String) -> CheckConfigCommand.CommandResult {
            ExportStateCommand(
                options: .init(storagePath: storage, target: target.path),
                isThere: { access($0, F_OK) == 0 }, now: SystemClock.now().wall
            ).run()
        }
        let data = node.directory.path + "/data"
        let running = export(data)
        node.server.stop()
        let stopped = export(data)
        let nowhere = export(target.path + "/none")
        let silences = try ClusterCodec.decodeSilences(target.read("silences")).map(\.comment)
        #expect(running.code == 1)
        #expect(
            running.problem
                == "\(data) is in use by another process (pid \(getpid()) on host \(HostName.current()))")
        #expect(stopped.code == 0)
        #expect(silences == ["exported"])
        #expect(
            String(decoding: stopped.out, as: UTF8.self).hasPrefix("\(target.path)/silences: 1 records, "))
        #expect(nowhere.problem == "open \(target.path)/none/amserver.db: no such file or directory")
    }

    @Test(.needsRoot)
    func `export-state as root gives its files to the owner of the journal`() throws {
        let node = try TestNode(Self.plain)
        node.server.stop()
        let data = node.directory.path + "/data"
        try #require(withRootCapabilities { chown(data + "/amserver.db", 1234, 5678) } == 0)
        // A restored backup has none, so the command creates it.
        try #require(unlink(data + "/amserver.lock") == 0)
        let elsewhere = TestDirectory()
        for target in [data, elsewhere.path] {
            let command = ExportStateCommand(
                options: .init(storagePath: data, target: target), isThere: { access($0, F_OK) == 0 },
                now: SystemClock.now().wall)
            #expect(withRootCapabilities { command.run().code } == 0)
            for path in [target + "/silences", target + "/nflog", data + "/amserver.lock"] {
                var status = stat()
                try #require(stat(path, &status) == 0)
                #expect([status.st_uid, status.st_gid] == [1234, 5678], "\(path)")
            }
        }
        withExtendedLifetime((node, elsewhere)) {}
    }
}
