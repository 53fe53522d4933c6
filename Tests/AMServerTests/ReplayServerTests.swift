import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// `amtool config diff --replay` with a running server.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ReplayServerTests {
    private static func diff(_ node: TestNode, _ flag: String) -> String {
        RunningProgram.output([
            "amtool", "config", "diff", "-o", "json", "--alertmanager.url=http://\(node.server.addresses[0])",
            flag,
            node.directory.path + "/alertmanager.yml", node.directory.path + "/new.yml",
        ])
    }

    @Test func `the file that ran makes the notifications that the history has`() async throws {
        let receiver = try TestReceiver()
        // The replay computes every flush, so a short interval costs CPU time.
        let node = try TestNode(TestNode.configuration(receiver).replacing("50ms", with: "500ms"))
        defer { node.server.stop() }
        node.directory.write("new.yml", "route: {receiver: team}\nreceivers: [{name: team}]\n")
        func wait(for count: Int) async throws {
            let path = "/api/amserver/v1/history?outcome=delivered&format=ndjson"
            try await pollWhile { try await node.get(path).text.count(where: { $0 == "\n" }) < count }
        }
        _ = try await node.silence("Muted")
        for name in ["Muted", "Ends", "Stays"] { _ = try await node.post(name) }
        try await wait(for: 2)
        _ = try await node.post("Ends", #","endsAt":"\#(SystemClock.now().wall.apiText())""#)
        try await wait(for: 3)
        // The flush of the replay may come up to one `group_interval` after the real one.
        let isOver = SystemClock.now().wall + .milliseconds(510)
        while SystemClock.now().wall < isOver { _ = try await node.get("/-/healthy") }
        _ = try await node.post("Last")
        try await wait(for: 4)
        node.directory.write("export", try await node.get("/api/amserver/v1/history?format=ndjson").text)
        for flag in ["--replay=1h", "--replay-file=\(node.directory.path)/export"] {
            let output = Self.diff(node, flag)
            let replay = try #require(try? JSONValue(parsing: Array(output.utf8))["replay"], "\(output)")
            #expect(replay["alerts"]?.integer == 4 && replay["recorded"]?.integer == 4, "\(output)")
            #expect(output.contains(#""receivers":[{"name":"team","before":4,"after":0}]"#), "\(output)")
            #expect(
                replay["unnotified"]?.array?.map { $0["alertname"]?.string } == ["Ends", "Last", "Stays"])
        }
    }

    @Test func `a history that is off is named`() throws {
        let plain = "route: {receiver: a}\nreceivers: [{name: a}]\n"
        let node = try TestNode(plain, ["--history.retention=0"])
        defer { node.server.stop() }
        node.directory.write("new.yml", plain)
        #expect(
            Self.diff(node, "--replay=1h").contains("error: the history is off: --history.retention is 0"))
    }
}
