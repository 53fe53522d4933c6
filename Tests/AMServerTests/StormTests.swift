import AMCore
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The server's part in the limit on all alerts and in the safe start.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct StormTests {
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"

    private static func storm(_ node: TestNode) async throws -> Int {
        let alerts = (0..<50).map { "{\"labels\":{\"alertname\":\"Storm\",\"i\":\"\($0)\"}}" }
        return try await node.send("POST", "/api/v2/alerts", "[\(alerts.joined(separator: ","))]").status
    }

    @Test func `the flag limits all alerts, and metrics, status and log tell of it`() async throws {
        let node = try TestNode(Self.plain, ["--alerts.total-limit=20"])
        #expect(try await Self.storm(node) == 200)
        _ = try await node.post("DatabaseDown")
        #expect(try await node.metric("amserver_alerts_limit") == 20)
        #expect(try await node.metric("amserver_alerts_limit_used") == 21)
        #expect(try await node.metric("amserver_alerts_refused_total") == 30)
        #expect(try await node.get("/api/v2/status").text.contains("the limit of 20 alerts is reached"))
        node.server.stop()
        #expect(node.log.messages.contains { $0.hasSuffix("limit=20 refused=30 alertnames=[Storm]") })
    }

    @Test(arguments: ["-1", "many", "1.5", ""]) func `a limit that is no count is refused`(text: String) {
        #expect(throws: FlagError.self) { try TestNode.options(["--alerts.total-limit=\(text)"]) }
    }

    @Test func `the start after three kills is a safe one, and the next stop in order ends that`()
        async throws
    {
        var directory = TestDirectory()
        for start in 1...5 {
            let node = try TestNode(Self.plain, in: directory) {
                ($0.overload.harmlessStateSize, $0.overload.unrepeatedAlertsPerName) = (40, 1)
            }
            if start == 1 { _ = try await (Self.storm(node), node.silence("Kept")) }
            _ = try await node.post("Start\(start)")
            #expect(try await node.metric("amserver_safe_start") == (start == 4 ? 1 : 0))
            #expect(try await node.metric("amserver_alerts_stored") == Double(start + (start < 4 ? 50 : 1)))
            #expect(try await node.get("/api/v2/silences").text.contains("Kept"))
            #expect(try await node.get("/api/v2/status").text.contains("safe start") == (start == 4))
            if start < 4 {
                // What a kill would leave.
                directory = TestDirectory()
                directory.makeDirectory("data")
                for name in ["db", "db-wal", "starts"].map({ "data/amserver." + $0 }) {
                    directory.write(name, node.directory.read(name))
                }
            }
            node.server.stop()
        }
    }

    @Test(
        arguments: [
            (["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/memory.max": "104857600\n"], 104_857_600),
            (["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/memory.max": "max\n"], nil),
            (
                [
                    "/proc/self/cgroup": "0::/a.slice/b:c.service\n",
                    "/sys/fs/cgroup/a.slice/memory.max": "500\n",
                    "/sys/fs/cgroup/a.slice/b:c.service/memory.max": "900\n",
                ], 500
            ),
            (
                [
                    "/proc/self/cgroup": "5:cpu:/other\n4:hugetlb,memory:/pod\n0::/\n",
                    "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
                    "/sys/fs/cgroup/memory/other/memory.limit_in_bytes": "1\n",
                    "/sys/fs/cgroup/memory/pod/memory.limit_in_bytes": "700\n",
                ], 700
            ),
            (["/proc/self/cgroup": "0::/a.service\n", "/sys/fs/cgroup/a.service/memory.high": "600\n"], 600),
            (["/sys/fs/cgroup/memory/memory.limit_in_bytes": "800\n"], 800), ([:], nil),
        ] as [([String: String], Int?)])
    func `the memory limit is the lowest of the control groups`(files: [String: String], bytes: Int?) {
        #expect(MemoryLimit.ofProcess { files[$0] ?? "" } == bytes)
    }

    @Test func `the limit on alerts follows from it`() {
        let limits = [nil, 1 << 20, 100 << 20, 1 << 30].map { MemoryLimit.alerts(within: $0) }
        #expect(limits == [0, 2000, 34_406, 412_876])
        #expect(MemoryLimit.ofMachine { _ in "MemTotal:  2048 kB\nMemFree:  1 kB\n" } == 2 << 20)
    }
}
