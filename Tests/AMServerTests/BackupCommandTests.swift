import AMTesting
import AMText
import Testing

@testable import AMServer

@Suite(.exclusive, .timeLimit(.minutes(5))) struct BackupCommandTests {
    private static let quiet = "route: {receiver: a}\nreceivers: [{name: a}]\n"

    private static func backup(_ arguments: String...) throws -> BackupCommand.Outcome {
        let flags = BackupCommand.flagSet(program: "amserver")
        switch try flags.parse(arguments, readFile: { path in .failure(FlagError(path)) }) {
        case .run(let options, _, _): return BackupCommand(options: options).run()
        case .print(let text): throw FlagError(text)
        }
    }

    @Test(.needsAmpleOpenFiles, arguments: [true, false])
    func `a server starts on a backup with its alerts, silences and history`(isRunning: Bool) async throws {
        let node = try TestNode(Self.quiet)
        _ = try await node.post("Down")
        _ = try await node.silence("Down", comment: "backed up")
        // A query waits until the records before it are written.
        _ = try await node.get("/api/amserver/v1/history")
        if !isRunning { node.server.stop() }
        let directory = TestDirectory()
        let outcome = try Self.backup("--storage.path=\(node.directory.path)/data", directory.path + "/data")
        if isRunning { node.server.stop() }
        #expect(outcome.code == 0)
        #expect(outcome.lines.first?.hasPrefix("backed up 1 alerts, 1 silences and the history") == true)
        let again = try TestNode(Self.quiet, in: directory)
        defer { again.server.stop() }
        #expect(try await again.get("/api/v2/alerts").text.contains(#""state":"suppressed""#))
        #expect(try await again.get("/api/amserver/v1/history").text.contains("backed up"))
        #expect(try await again.silence("Other").status == 200)
        #expect(try await again.metric("amserver_journal_damaged_files") == 0)
        #expect(again.log.messages.filter { !$0.hasPrefix("INFO") } == [])
    }

    @Test func `a wrong command line names its cause`() throws {
        let directory = TestDirectory()
        let neither = BackupCommand.Outcome(lines: ["error: specify either a directory or --stdout"], code: 1)
        #expect(try Self.backup() == neither)
        #expect(try Self.backup("--stdout", directory.path + "/new") == neither)
        #expect(
            try Self.backup("--temp.path=" + directory.path, directory.path + "/new").lines == [
                "error: --temp.path is only for --stdout"
            ])
        #expect(
            try Self.backup("--storage.path=" + directory.path, directory.path + "/new").lines == [
                "error: open \(directory.path)/amserver.db: no such file or directory"
            ])
    }
}
