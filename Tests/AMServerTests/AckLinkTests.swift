import AMCore
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

@Suite(.exclusive, .timeLimit(.minutes(5))) struct AckLinkTests {
    private static func node(_ receiver: TestReceiver, _ flags: [String] = []) throws -> TestNode {
        let directory = TestDirectory()
        directory.write("ack.key", String(repeating: "k", count: 32))
        return try TestNode(
            TestNode.configuration(receiver), ["--web.ack-key-file=\(directory.path)/ack.key"] + flags,
            in: directory)
    }

    /// Makes an alert fire. Returns the link in its notification, if any.
    private static func link(_ node: TestNode, _ receiver: TestReceiver) async throws -> String? {
        _ = try await node.post("A")
        return try JSONValue(parsing: try #require(await receiver.next()).body)["ackURL"]?.string
    }

    @Test func `a read-only server puts no link into its messages`() async throws {
        let receiver = try TestReceiver()
        let node = try Self.node(receiver, ["--web.read-only"])
        defer { node.server.stop() }
        #expect(try await Self.link(node, receiver) == nil)
    }

    @Test func `links have the base of --web.ack-url, and are served below the route prefix`() async throws {
        let receiver = try TestReceiver()
        let node = try Self.node(receiver, ["--web.ack-url=https://ack.example.org/pager/"])
        defer { node.server.stop() }
        let link = try #require(try await Self.link(node, receiver))
        #expect(link.hasPrefix("https://ack.example.org/pager/ack/"))
        #expect(try await node.send("POST", "/ack/\(link.suffix(56))").status == 200)
    }

    @Test(arguments: [
        "ack.example.org", "ftp://a", "https://", "https://a/?b", "https://a/#b", "http://a/b c",
    ])
    func `a base to which no path can be added is refused`(_ given: String) {
        #expect(throws: StartFailure.self) { try ExternalURL.baseOfLinks(given, external: "http://am") }
    }

    @Test func `a button is refused without keys, at a reload too`() async throws {
        let file = """
            route: {receiver: r}
            receivers:
            - name: r
              telegram_configs: [{api_url: 'http://127.0.0.1:1', bot_token: t, chat_id: 1, ack_button: true}]
            """
        #expect(throws: StartFailure.self) { try TestNode(file) }
        let node = try TestNode("{route: {receiver: r}, receivers: [{name: r}]}")
        defer { node.server.stop() }
        node.directory.write("alertmanager.yml", file)
        let response = try await node.send("POST", "/-/reload")
        #expect(response.text.contains("r/telegram[0]: ack_button needs --web.ack-key-file"))
    }

    @Test func `export-state counts the acknowledgements that would become silences`() async throws {
        let receiver = try TestReceiver()
        let node = try Self.node(receiver)
        let token = try await Self.link(node, receiver)?.split(separator: "/").last ?? ""
        #expect(try await node.send("POST", "/ack/\(token)").status == 200)
        _ = try await node.silence("B")
        node.server.stop()
        let target = TestDirectory()
        let result = ExportStateCommand(
            options: .init(storagePath: node.directory.path + "/data", target: target.path),
            isThere: { access($0, F_OK) == 0 }, now: SystemClock.now().wall
        ).run()
        #expect(String(decoding: result.out, as: UTF8.self).contains("\nActive acknowledgements: 1. "))
        #expect(target.read("silences").isEmpty == false)
    }
}
