import AMMessages
import AMNet
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMServer

/// Slack and Telegram, as far as threads need them. Messages are numbered from 1 in each service.
/// Source: Slack, "chat.postMessage", "chat.update"; Telegram Bot API, "sendMessage", "ReplyParameters".
private final class ChatServices: Sendable {
    private struct Chat {
        var messages: [String] = []
        var deleted: Set<Int> = []

        func has(_ number: Int) -> Bool { number <= messages.count && !deleted.contains(number) }
    }

    private final class State: Sendable {
        let slack = Mutex(Chat())
        let telegram = Mutex(Chat())
        let updates = Mutex<[String]>([])
    }

    let address: String
    private let state = State()
    private let server: HTTPServer

    init() throws {
        server = HTTPServer(configuration: HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])) {
            [state] request, responder in
            let (status, text) = Self.response(request, state)
            let headers = HTTPFields([.init("Content-Type", "application/json")])
            responder.respond(HTTPResponse(status: status, headers: headers, body: .bytes(Array(text.utf8))))
        }
        address = try server.start()[0]
    }

    deinit { server.stop(deadlineMilliseconds: 0) }

    var slack: [String] { state.slack.withLock { $0.messages } }
    var telegram: [String] { state.telegram.withLock { $0.messages } }
    var updates: [String] { state.updates.withLock { $0 } }

    func delete(slack: Int, telegram: Int) {
        state.slack.withLock { _ = $0.deleted.insert(slack) }
        state.telegram.withLock { _ = $0.deleted.insert(telegram) }
    }

    private static func response(_ request: HTTPRequest, _ state: State) -> (Int, String) {
        let body = (try? JSONValue(parsing: request.body)) ?? .null
        let text = body["text"]?.string ?? ""
        switch request.target {
        case "/api/chat.postMessage":
            return state.slack.withLock { chat in
                let first = body["thread_ts"]?.string.flatMap { Int($0) }.flatMap { chat.has($0) ? $0 : nil }
                chat.messages.append(text + (first.map { " under \($0)" } ?? ""))
                let thread = first.map { #""thread_ts":"\#($0)""# } ?? ""
                return (
                    200, #"{"ok":true,"channel":"C1","ts":"\#(chat.messages.count)","message":{\#(thread)}}"#
                )
            }
        case "/api/chat.update":
            guard state.slack.withLock({ $0.has(body["ts"]?.string.flatMap { Int($0) } ?? 0) }) else {
                return (200, #"{"ok":false,"error":"message_not_found"}"#)
            }
            state.updates.withLock { $0.append("\(body["ts"]?.string ?? ""): \(text)") }
            return (200, #"{"ok":true}"#)
        default:
            return state.telegram.withLock { chat in
                let first = body["reply_parameters"]?["message_id"]?.integer
                if let first, !chat.has(first) {
                    let description = "Bad Request: message to be replied not found"
                    return (400, #"{"ok":false,"error_code":400,"description":"\#(description)"}"#)
                }
                chat.messages.append(text + (first.map { " under \($0)" } ?? ""))
                return (200, #"{"ok":true,"result":{"message_id":\#(chat.messages.count)}}"#)
            }
        }
    }
}

/// Threads in Slack and Telegram with running servers.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ChatThreadTests {
    private static let firstThread = ["1 firing", "1 firing under 1", "2 firing under 1"]

    private static func configuration(_ services: ChatServices) -> String {
        let text = "'{{ len .Alerts.Firing }} firing'"
        return """
            route: {receiver: team, group_wait: 1ms, group_interval: 50ms, repeat_interval: 1h}
            receivers:
              - name: team
                slack_configs:
                  - {app_token: t, app_url: 'http://\(services.address)/api/chat.postMessage', channel: '#a',
                     send_resolved: true, post_updates_to_thread: true, update_message: true, message_text: \(text)}
                telegram_configs:
                  - {api_url: 'http://\(services.address)', bot_token: t, chat_id: 5, threading: {enabled: true},
                     message: \(text)}
            """
    }

    /// Waits until a node has logged so many notifications of each service, its own or those of a peer.
    private static func wait(for count: Int, on node: TestNode) async throws {
        while true {
            let page = try await node.get("/api/amserver/v1/history?outcome=delivered").text
            if try JSONValue(parsing: Array(page.utf8))["records"]?.array?.count ?? 0 >= 2 * count { return }
        }
    }

    private static func resolve(_ names: String..., on node: TestNode) async throws {
        let end = SystemClock.now().wall.apiText()
        let alerts = names.map { #"{"labels":{"alertname":"\#($0)"},"endsAt":"\#(end)"}"# }
        _ = try await node.send("POST", "/api/v2/alerts", "[\(alerts.joined(separator: ","))]")
    }

    @Test func `a thread outlasts a restart and its first message, and ends with the incident`() async throws
    {
        let services = try ChatServices()
        let before = try TestNode(Self.configuration(services))
        _ = try await before.post("A")
        try await Self.wait(for: 1, on: before)
        before.server.stop()
        let node = try TestNode(Self.configuration(services), in: before.directory)
        defer { node.server.stop() }
        _ = try await node.post("A")
        _ = try await node.post("B")
        try await Self.wait(for: 2, on: node)
        services.delete(slack: 1, telegram: 1)
        try await Self.resolve("B", on: node)
        try await Self.wait(for: 3, on: node)
        try await Self.resolve("A", on: node)
        try await Self.wait(for: 4, on: node)
        _ = try await node.post("C")
        try await Self.wait(for: 5, on: node)
        let rest = ["1 firing", "0 firing under 3", "1 firing"]
        #expect(
            services.slack == Self.firstThread + [
                "1 firing", "1 firing under 4", "0 firing under 4", "1 firing", "1 firing under 7",
            ])
        #expect(services.telegram == ["1 firing", "2 firing under 1"] + rest)
        #expect(services.updates == ["1: 2 firing", "4: 0 firing"])
    }

    @Test func `another node continues the thread`() async throws {
        let services = try ChatServices()
        let flags = [
            "--cluster.listen-address=127.0.0.1:0", "--cluster.gossip-interval=20ms",
            "--cluster.settle-timeout=0s",
        ]
        func peers(_ node: TestNode) async throws -> [JSONValue] {
            let status = try await node.get("/api/v2/status").text
            return try JSONValue(parsing: Array(status.utf8))["cluster"]?["peers"]?.array ?? []
        }
        let first = try TestNode(Self.configuration(services), flags + ["--cluster.peer-name=alpha"])
        let address = try #require(try await peers(first).first?["address"]?.string)
        _ = try await first.post("A")
        try await Self.wait(for: 1, on: first)
        let own = ["--cluster.peer-name=bravo", "--cluster.peer=\(address)", "--cluster.peer-timeout=500ms"]
        let second = try TestNode(Self.configuration(services), flags + own)
        defer { second.server.stop() }
        try await Self.wait(for: 1, on: second)
        first.server.stop()
        _ = try await second.send(
            "POST", "/api/v2/alerts", #"[{"labels":{"alertname":"A"}},{"labels":{"alertname":"B"}}]"#)
        try await Self.wait(for: 2, on: second)
        #expect(services.slack == Self.firstThread && services.updates == ["1: 2 firing"])
        #expect(services.telegram == ["1 firing", "2 firing under 1"])
    }
}
