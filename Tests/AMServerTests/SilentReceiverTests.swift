import AMTesting
import Testing

@testable import AMServer

@Suite(.exclusive, .timeLimit(.minutes(5))) struct SilentReceiverTests {
    private static func warnings(of node: TestNode) -> [String] {
        node.log.messages.filter { $0.hasPrefix("WARN") && $0.contains("receiver-notifies-nobody") }
    }

    @Test func `the packaged file is logged at each load, and is no problem in the metric`() async throws {
        let node = try TestNode(try VectorFile.text("../../packaging/alertmanager.yml"))
        defer { node.server.stop() }
        #expect(try await node.send("POST", "/-/reload").status == 200)
        let warnings = Self.warnings(of: node)
        #expect(warnings.count == 2 && warnings.allSatisfy { $0.contains("are commented out in line 9") })
        #expect(try await node.get("/metrics").text.contains("amserver_config_problems 0"))
    }

    @Test func `a receiver that may be meant to be empty is not logged`() async throws {
        let node = try TestNode(
            """
            route: {receiver: Default, routes: [{receiver: 'null'}, {receiver: team}]}
            receivers:
            - {name: Default}
            - {name: 'null', webhook_configs: []}
            - {name: unused, webhook_configs: []}
            - {name: team, webhook_configs: []}
            """)
        defer { node.server.stop() }
        #expect(try await node.get("/-/healthy").status == 200)
        #expect(Self.warnings(of: node).map { $0.contains("team") } == [true])
    }
}
