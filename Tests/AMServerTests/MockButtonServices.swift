import AMBytes
import AMMessages
import AMNet
import AMSystem
import AMText
import Glibc

/// Slack, Telegram, Pushover, ntfy and Twilio, as far as their buttons need them. Each has its name as the first
/// part of the path.
final class MockButtonServices: Sendable {
    private struct State {
        var messages: [HTTPRequest] = []
        var revokedToken: String?
        var telegramUpdates: [String] = []
        var lastNumber = 0
        /// The receipt of Pushover's last message, until the server has asked about it.
        var unreadReceipt: String?
    }

    let address: String
    let slackSocket: MockWebSocket
    private let state = ConditionLock(State())
    private let server: HTTPServer

    init() throws {
        slackSocket = MockWebSocket(greeting: #"{"type":"hello"}"#)
        server = HTTPServer(configuration: HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])) {
            [state, port = slackSocket.port] request, responder in
            guard let text = state.change({ Self.response(to: request, socketPort: port, &$0) }) else {
                return responder.respond(HTTPResponse(status: 401))
            }
            let headers = HTTPFields([.init("Content-Type", "application/json")])
            responder.respond(HTTPResponse(status: 200, headers: headers, body: .bytes(Array(text.utf8))))
        }
        address = try server.start()[0]
    }

    deinit {
        server.stop(deadlineMilliseconds: 0)
        slackSocket.stop()
    }

    /// Waits for the first notification about an alert.
    func message(about alert: String) -> HTTPRequest? {
        state.wait(until: SystemClock.steady() + .minutes(1)) { state in
            state.messages.first {
                $0.target.contains(alert) || String(decoding: $0.body, as: UTF8.self).contains(alert)
            }
        }
    }

    /// From now on, requests with this token fail, and its WebSocket gets no presses.
    func revoke(_ token: String) { state.withLock { $0.revokedToken = token } }

    /// Waits until the server has polled Telegram and Pushover, which it does only every second or two.
    func waitUntilPressesAreFetched(withPushover: Bool) -> Bool {
        state.wait(until: SystemClock.steady() + .minutes(1)) { state in
            state.telegramUpdates.isEmpty && (!withPushover || state.unreadReceipt == nil) ? true : nil
        } ?? false
    }

    func pressInTelegram(_ token: String) {
        state.withLock { state in
            state.lastNumber += 1
            state.telegramUpdates.append(
                #"{"update_id":\#(state.lastNumber),"callback_query":{"id":"1","data":"\#(token)"}}"#)
        }
    }

    /// The reply to this press cannot connect, because this server has no TLS. Its URL contains `hush`.
    func pressInSlack(_ token: String) {
        slackSocket.send(
            """
            {"envelope_id":"1","payload":{"type":"block_actions","response_url":"https://\(address)/hush",
             "actions":[{"action_id":"amserver_ack","value":"\(token)"}]}}
            """, exceptTo: state.withLock { $0.revokedToken })
    }

    /// The body of the response, or nil if the request's token is revoked.
    private static func response(to request: HTTPRequest, socketPort: UInt16, _ state: inout State) -> String?
    {
        let path = request.target.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        let token = request.headers["Authorization"]?.split(separator: " ").last ?? ""
        if let revoked = state.revokedToken, (request.target + token).contains(revoked) { return nil }
        switch (path[0], path[path.count - 1]) {
        case ("slack", "apps.connections.open"):
            return #"{"ok":true,"url":"ws://127.0.0.1:\#(socketPort)/\#(token)"}"#
        case ("telegram", "getUpdates"):
            return
                #"{"ok":true,"result":[\#(exchange(&state.telegramUpdates, with: []).joined(separator: ","))]}"#
        case ("telegram", "answerCallbackQuery"): return #"{"ok":true}"#
        // Each message of Pushover is pressed at once, unless it has the word `unpressed`.
        case ("pushover", let last) where path.contains("receipts"):
            if last == state.unreadReceipt.map({ $0 + ".json" }) { state.unreadReceipt = nil }
            return #"{"status":1,"acknowledged":\#(last.hasPrefix("pressed") ? 1 : 0)}"#
        case ("twilio", _) where request.method == "GET": return #"{"status":"completed"}"#
        default:
            state.messages.append(request)
            state.lastNumber += 1
            let receipt =
                (request.target.contains("unpressed") ? "ignored" : "pressed") + "\(state.lastNumber)"
            if path[0] == "pushover" { state.unreadReceipt = receipt }
            // What any of the services needs to confirm a message.
            return """
                {"ok":true,"channel":"C1","ts":"1","result":{"message_id":1},"status":1,
                 "receipt":"\(receipt)","id":"1","sid":"CA1"}
                """
        }
    }
}

/// A WebSocket server for one client at a time. It ignores what the client sends.
final class MockWebSocket: Sendable {
    let port: UInt16
    private let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    private let client = ConditionLock<(descriptor: Int32, requestLine: String)?>(nil)
    private let accepted = ConditionLock(0)

    init(greeting: String) {
        var name = sockaddr_in()
        (name.sin_family, name.sin_addr.s_addr) = (sa_family_t(AF_INET), UInt32(0x7F00_0001).bigEndian)
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        withUnsafeMutablePointer(to: &name) { [listener] pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = bind(listener, $0, size)
                _ = getsockname(listener, $0, &size)
            }
        }
        port = UInt16(bigEndian: name.sin_port)
        listen(listener, 4)
        SystemThread.detached { [self] in
            while case let descriptor = accept(listener, nil, nil), descriptor >= 0 {
                serve(descriptor, greeting)
            }
            close(listener)
        }
    }

    func stop() { shutdown(listener, Int32(SHUT_RDWR)) }

    var acceptedCount: Int { accepted.withLock { $0 } }
    var hasClient: Bool { client.withLock { $0 != nil } }

    /// Waits for a client whose URL lacks `excluded`, and sends it a text message.
    func send(_ text: String, exceptTo excluded: String?) {
        _ = client.wait(until: SystemClock.steady() + .minutes(1)) { client -> Void? in
            guard let client, excluded.map({ client.requestLine.contains($0) }) != true else { return nil }
            return Self.send(Self.frame(text), to: client.descriptor)
        }
    }

    private func serve(_ descriptor: Int32, _ greeting: String) {
        defer { close(descriptor) }
        accepted.withLock { $0 += 1 }
        var (head, byte) = ([UInt8](), UInt8(0))
        while head.suffix(4) != [13, 10, 13, 10], recv(descriptor, &byte, 1, 0) == 1 { head.append(byte) }
        let lines = String(decoding: head, as: UTF8.self).split(separator: "\r\n")
        let key =
            lines.first { $0.lowercased().hasPrefix("sec-websocket-key:") }?.split(separator: " ").last ?? ""
        let proof = Base64.standard.encode(
            Digest.sha1(Array("\(key)258EAFA5-E914-47DA-95CA-C5AB0DC85B11".utf8)))
        let response =
            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            + "Sec-WebSocket-Accept: \(proof)\r\n\r\n"
        Self.send(Array(response.utf8) + Self.frame(greeting), to: descriptor)
        client.change { $0 = (descriptor, String(lines.first ?? "")) }
        while recv(descriptor, &byte, 1, 0) == 1 {}
        client.change { $0 = nil }
    }

    private static func frame(_ text: String) -> [UInt8] {
        let count = text.utf8.count
        let length: [UInt8] = count < 126 ? [UInt8(count)] : [126, UInt8(count >> 8), UInt8(count & 0xFF)]
        return [0x81] + length + Array(text.utf8)
    }

    private static func send(_ bytes: [UInt8], to descriptor: Int32) {
        _ = Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }
}
