import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMStore
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// The limits for requests, and the web configuration file.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct RequestHandlerTests {
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"

    /// A connection that sends a request and does not read the response.
    final class SilentClient {
        let descriptor: CInt

        init(_ address: String, _ target: String, method: String = "GET", header: String = "Host: x") {
            descriptor = socket(AF_INET, CInt(SOCK_STREAM.rawValue), 0)
            var size: CInt = 4096
            setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &size, socklen_t(MemoryLayout<CInt>.size))
            var socketAddress = sockaddr_in()
            socketAddress.sin_family = sa_family_t(AF_INET)
            socketAddress.sin_port = (UInt16(address.split(separator: ":").last ?? "") ?? 0).bigEndian
            socketAddress.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
            withUnsafePointer(to: &socketAddress) { raw in
                raw.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    _ = connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
                }
            }
            let text = Array("\(method) \(target) HTTP/1.1\r\n\(header)\r\n\r\n".utf8)
            _ = Glibc.send(descriptor, text, text.count, 0)
            // Waits for the first byte of the response.
            var byte: UInt8 = 0
            _ = recv(descriptor, &byte, 1, 0)
        }

        /// Reads until the server closes the connection, or `text` has come. Returns whether it has.
        func read(until text: String) -> Bool {
            var received = ""
            var chunk = [UInt8](repeating: 0, count: 4_096)
            while !received.contains(text) {
                let count = recv(descriptor, &chunk, 4_096, 0)
                guard count > 0 else { return false }
                received += String(decoding: chunk[..<count], as: UTF8.self)
            }
            return true
        }

        func end() { close(descriptor) }
    }

    @Test func `clients that do not read their downloads keep no other request waiting`()
        async throws
    {
        let node = try TestNode(Self.plain, ["--web.get-concurrency=1"])
        let text = String(repeating: "y", count: 4_000)
        let alerts = (0..<2_000).map {
            "{\"labels\":{\"alertname\":\"A\($0)\"},\"annotations\":{\"a\":\"\(text)\"}}"
        }
        _ = try await node.send("POST", "/api/v2/alerts", "[" + alerts.joined(separator: ",") + "]")
        let clients = ["/api/v2/alerts", "/api/amserver/v1/alerts"].map {
            SilentClient(node.server.addresses[0], $0)
        }
        for path in ["/-/healthy", "/-/ready", "/api/amserver/v1/bootstrap", "/api/amserver/v1/alerts"] {
            #expect(try await node.get(path).status == 200, "\(path)")
        }
        // A request is counted until shortly after its response.
        try await pollWhile {
            try await node.metric("alertmanager_http_requests_in_flight{method=\"get\"}") != 1
        }
        for client in clients { client.end() }
        node.server.stop()
    }

    @Test func `a request for the options of the server is answered`() throws {
        let node = try TestNode(Self.plain)
        let client = SilentClient(
            node.server.addresses[0], "*", method: "OPTIONS", header: "Host: x\r\nConnection: close")
        #expect(client.read(until: "/1.1 200 OK"))
        client.end()
        node.server.stop()
    }

    @Test func `a response that took too long is replaced`() async throws {
        let node = try TestNode(Self.plain, ["--web.timeout=1ns"]) {
            $0.journal.fileLayer = FreezingLayer.name
        }
        // The response waits for the disk, so it cannot overtake the timer.
        FreezingLayer.freeze()
        let response = try? await node.silence("Late")
        FreezingLayer.thaw()
        node.server.stop()
        #expect(response == .init(status: 503, text: "Exceeded configured timeout of 1ns.\n"))
    }

    @Test func `all paths have the prefix, and the server listens on several addresses`() async throws {
        let node = try TestNode(
            Self.plain,
            [
                "--web.external-url=http://h/am/", "--web.listen-address=127.0.0.1:0",
                "--web.listen-address=127.0.0.1:0",
            ])
        let ready = try await node.get("/am/-/ready").status
        let bare = try await node.get("/-/ready").status
        let lines = node.log.messages.filter { $0.contains("Listening on") }.count
        node.server.stop()
        #expect(ready == 200 && bare == 404 && lines == 2 && Set(node.server.addresses).count == 2)
    }

    private static let hash = "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"

    private static func basic(_ user: String, _ password: String) -> [HTTPFields.Field] {
        [.init("Authorization", "Basic " + Base64.standard.encode(Array("\(user):\(password)".utf8)))]
    }

    @Test func `the web configuration is reloaded, and an invalid one refuses requests`() async throws {
        let directory = TestDirectory()
        directory.write("web.yml", "basic_auth_users: {alice: \(Self.hash)}")
        let node = try TestNode(Self.plain, ["--web.config.file=\(directory.path)/web.yml"], in: directory)
        var statuses: [Int] = []
        func ask(_ user: String, _ password: String) async throws {
            statuses.append(try await node.send("GET", "/-/ready", "", Self.basic(user, password)).status)
        }
        statuses.append(try await node.get("/-/ready").status)
        try await ask("alice", "U*U")
        try await ask("alice", "wrong")
        try await ask("bob", "U*U")
        directory.write("web.yml", "basic_auth_users: {bob: \(Self.hash)}\n")
        try await ask("alice", "U*U")
        try await ask("bob", "U*U")
        directory.write("web.yml", "nonsense: [")
        try await ask("bob", "U*U")
        directory.write("web.yml", "{}")
        statuses.append(try await node.get("/-/ready").status)
        node.server.stop()
        let isLogged = node.log.messages.contains { $0.hasPrefix("ERROR \"Unable to parse configuration\"") }
        #expect(statuses == [401, 200, 401, 401, 401, 200, 500, 200] && isLogged)
    }

    @Test(arguments: ["", ", guest: '$2b$05$CCCCCCCCCCCCCCCCCCCCC.VGOzA784oUp/Z0DY336zx7pLYAy0lwK'"])
    func `an event stream ends when its user is removed or gets another password`(guest: String) async throws
    {
        let directory = TestDirectory()
        directory.write("web.yml", "basic_auth_users: {admin: \(Self.hash), guest: \(Self.hash)}")
        let node = try TestNode(Self.plain, ["--web.config.file=\(directory.path)/web.yml"], in: directory)
        let streams = ["admin", "guest"].map { user in
            SilentClient(
                node.server.addresses[0], "/api/amserver/v1/stream",
                header: "Host: x\r\nAuthorization: " + Self.basic(user, "U*U")[0].value)
        }
        for stream in streams { #expect(stream.read(until: "event: alerts")) }
        directory.write("web.yml", "basic_auth_users: {admin: \(Self.hash)\(guest)}")
        _ = try await node.send(
            "POST", "/api/v2/alerts", #"[{"labels":{"alertname":"A"}}]"#, Self.basic("admin", "U*U"))
        #expect(streams[0].read(until: "event: alerts"))
        #expect(!streams[1].read(until: "event: heartbeat"))
        for stream in streams { stream.end() }
        node.server.stop()
    }

    @Test func `requests above the rate limit are refused`() async throws {
        let directory = TestDirectory()
        directory.write("web.yml", "rate_limit: {burst: 3, interval: 1h}")
        let node = try TestNode(Self.plain, ["--web.config.file=\(directory.path)/web.yml"], in: directory)
        var statuses: [Int] = []
        for _ in 0..<5 { statuses.append(try await node.get("/-/ready").status) }
        node.server.stop()
        let isLogged = node.log.messages.contains("INFO \"Rate Limiter is enabled.\" burst=3 interval=1h0m0s")
        #expect(statuses == [200, 200, 200, 429, 429] && isLogged, "\(statuses) \(node.log.messages)")
    }
}
