import AMMessages
import AMNet
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

@testable import AMServer

/// Receivers that do not respond, next to some that do.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct IsolationTests {
    /// A receiver that accepts requests and never responds.
    private final class DeadReceiver: Sendable {
        let address: String
        private let requests: AsyncStream<Void>
        private let server: HTTPServer
        /// Keeps the responders: one that is released responds with 500.
        private let kept = Kept()

        init() throws {
            let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
            requests = stream
            var configuration = HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])
            configuration.limits.responseMilliseconds = 600_000
            let kept = kept
            server = HTTPServer(configuration: configuration) { _, responder in
                kept.hold(responder)
                continuation.yield()
            }
            address = try server.start()[0]
        }

        deinit { server.stop(deadlineMilliseconds: 0) }

        /// Waits for `count` requests.
        func wait(for count: Int) async {
            var iterator = requests.makeAsyncIterator()
            for _ in 0..<count { await iterator.next() }
        }
    }

    private final class Kept: Sendable {
        private let responders = Mutex<[HTTPResponder]>([])
        func hold(_ responder: HTTPResponder) { responders.withLock { $0.append(responder) } }
    }

    /// Flushes to the dead receiver last for ten minutes, longer than the test may take.
    private static func configuration(_ dead: String, _ live: String, _ other: String) -> String {
        """
        route:
          receiver: live
          group_by: [alertname]
          group_wait: 1ms
          group_interval: 50ms
          repeat_interval: 1h
          routes:
          - {receiver: dead, continue: true, group_interval: 10m}
          - {receiver: both, continue: true, group_interval: 10m}
          - {receiver: live}
        receivers:
        - name: dead
          webhook_configs: [{url: 'http://\(dead)/dead'}]
        - name: both
          webhook_configs: [{url: 'http://\(dead)/both'}, {url: 'http://\(other)/both'}]
        - name: live
          webhook_configs: [{url: 'http://\(live)/live'}]
        """
    }

    private static func post(_ instance: String, to node: TestNode) async throws -> Int {
        let alert = "{\"labels\":{\"alertname\":\"Up\",\"instance\":\"\(instance)\"}}"
        return try await node.send("POST", "/api/v2/alerts", "[\(alert)]").status
    }

    private static func text(_ request: HTTPRequest?) -> String {
        request.map { String(decoding: $0.body, as: UTF8.self) } ?? "nothing"
    }

    @Test func `a file that hangs delays no other receiver, is named, and is read when it works again`()
        async throws
    {
        let (team, pager) = (try TestReceiver(), try TestReceiver())
        let directory = TestDirectory()
        let path = directory.path + "/url"
        mkfifo(path, 0o600)
        let node = try TestNode(
            """
            route:
              receiver: pager
              group_by: [instance]
              group_wait: 1ms
              routes: [{receiver: team, matchers: [instance!=db]}]
            receivers:
            - {name: team, webhook_configs: [{url_file: '\(path)'}]}
            - {name: pager, webhook_configs: [{url: 'http://\(pager.address)/'}]}
            """, in: directory)
        for number in 0..<20 { _ = try await Self.post("web-\(number)", to: node) }
        _ = try await Self.post("db", to: node)
        #expect(Self.text(await pager.next()).contains("\"db\""))
        while !node.log.all.contains(where: { $0.contains("read url_file: read \(path): i/o timeout") }) {
            _ = try await node.get("/-/ready")
        }
        directory.write("url", "http://\(team.address)/")
        #expect(Self.text(await team.next()).contains("\"web-"))
        node.server.stop()
    }

    @Test func `a receiver that hangs delays neither other receivers nor its own other integrations`()
        async throws
    {
        let dead = try DeadReceiver()
        let (live, other) = (try TestReceiver(), try TestReceiver())
        let node = try TestNode(Self.configuration(dead.address, live.address, other.address))
        let posted = try await Self.post("one", to: node)
        await dead.wait(for: 2)
        let beside = Self.text(await other.next())
        let first = Self.text(await live.next())
        _ = try await Self.post("two", to: node)
        // The next flush of the live receiver's group, while the other groups still wait for the dead one.
        let second = Self.text(await live.next())
        let waiting = try await node.metric("amserver_deliveries_in_flight")
        node.server.stop()
        #expect(posted == 200)
        #expect(beside.contains("\"one\""))
        #expect(first.contains("\"one\""))
        #expect(second.contains("\"two\""))
        #expect(waiting ?? 0 >= 2)
    }
}
