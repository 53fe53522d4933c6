import AMMessages
import AMNet
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The ways to use one kind of credential, before and after it is replaced.
protocol CredentialUse: AnyObject {
    /// Uses the old credential, and requires that it works.
    func begin(with node: TestNode) async throws
    /// Starts what takes the server a moment after the replacement, so that all servers take it together.
    func proceed(with node: TestNode) async throws
    /// The uses that work after the replacement.
    func working(with node: TestNode) async throws -> [String]
}

extension CredentialUse {
    func proceed(with node: TestNode) async throws {}
}

/// Three clients of the web port: one with the old credential, one with the new one, and another one whose
/// credential stays valid.
final class WebUse: CredentialUse {
    struct Client {
        /// The options of openssl's client, or nil for plain HTTP.
        var tls: [String]?
        var authorization: String?

        /// Sends a request on an open connection.
        func send(_ line: String, _ body: String = "", on connection: ClientConnection) {
            let fields =
                ["Host: h", "Content-Type: application/json", "Content-Length: \(body.utf8.count)"]
                + (authorization.map { ["Authorization: " + $0] } ?? [])
            connection.send("\(line) HTTP/1.1\r\n\(fields.joined(separator: "\r\n"))\r\n\r\n\(body)")
        }

        func connect(to node: TestNode, _ options: [String] = []) -> ClientConnection {
            ClientConnection(to: node.server.addresses[0], tls: tls.map { $0 + options })
        }

        func isServed(
            _ line: String = "GET /api/v2/receivers", _ body: String = "", on connection: ClientConnection
        ) -> Bool {
            send(line, body, on: connection)
            return connection.nextStatus() == 200
        }

        func openStream(_ node: TestNode) throws -> ClientConnection {
            let connection = connect(to: node)
            send("GET /api/amserver/v1/stream", on: connection)
            try #require(connection.wait(for: "event: notifications") == .text)
            return connection
        }
    }

    private let old, new, other: Client
    private let hasStreams: Bool
    private var open: [String: ClientConnection] = [:]

    /// - Parameter hasStreams: Without streams, only a request can make the server notice a changed file.
    init(old: Client, new: Client, other: Client, hasStreams: Bool = true) {
        (self.old, self.new, self.other, self.hasStreams) = (old, new, other, hasStreams)
    }

    private func resume(_ node: TestNode) -> ClientConnection {
        old.connect(to: node, ["-sess_in", node.directory.path + "/session"])
    }

    func begin(with node: TestNode) throws {
        let connection = old.connect(to: node, ["-sess_out", node.directory.path + "/session"])
        try #require(old.isServed(on: connection))
        if old.tls != nil {
            let resumed = resume(node)
            try #require(resumed.wait(for: "Reused, ") == .text && old.isServed(on: resumed))
        }
        open["connection"] = connection
        guard hasStreams else { return }
        open["stream"] = try old.openStream(node)
        open["other's stream"] = try other.openStream(node)
    }

    func proceed(with node: TestNode) throws {
        guard hasStreams else { return }
        // A password or token is checked each second, even if the server has no request. A certificate is
        // checked before each event.
        if old.tls == nil { try #require(open["stream"]?.wait(for: "event: alerts") == .end) }
        let alert = #"[{"labels":{"alertname":"A"}}]"#
        try #require(other.isServed("POST /api/v2/alerts", alert, on: other.connect(to: node)))
    }

    func working(with node: TestNode) -> [String] {
        defer { open = [:] }
        let uses: KeyValuePairs = [
            "old": old.isServed(on: old.connect(to: node)),
            "old connection": open["connection"].map { old.isServed(on: $0) } ?? false,
            "old session": old.tls != nil && old.isServed(on: resume(node)),
            "old stream": open["stream"]?.wait(for: "event: alerts") == .text,
            "new": new.isServed(on: new.connect(to: node)),
            "other's stream": open["other's stream"]?.wait(for: "event: alerts") == .text,
        ]
        return uses.filter(\.value).map(\.key)
    }
}

/// Two peers that connect to the cluster port, with these options of openssl's client.
final class ClusterPortUse: CredentialUse {
    private let old, new: [String]

    init(old: [String], new: [String]) { (self.old, self.new) = (old, new) }

    func begin(with node: TestNode) async throws { try #require(await working(with: node) == ["old"]) }

    func working(with node: TestNode) async throws -> [String] {
        let status = try JSONValue(parsing: Array(try await node.get("/api/v2/status").text.utf8))
        let address = try #require(status["cluster"]?["peers"]?[0]?["address"]?.string)
        return [("old", old), ("new", new)].filter { _, options in
            // Only before TLS 1.3 does a client learn in the handshake whether it is accepted.
            let connection = ClientConnection(to: address, tls: options + ["-brief", "-tls1_2"])
            return connection.wait(for: "CONNECTION ESTABLISHED") == .text
        }.map(\.0)
    }
}

/// A TLS server that the node dials again and again, because it rejects each client certificate by name.
final class OutgoingUse: CredentialUse {
    let address: String
    private let server: HTTPServer
    private let lastRejection = ConditionLock("")

    init(certificate: [UInt8], key: [UInt8]) throws {
        var tls = ServerTLS(certificate: certificate, key: key)
        (tls.clientAuth, tls.allowedSANs) = (.requireAnyClientCert, [])
        var configuration = HTTPServerConfiguration(listen: [.address("127.0.0.1:0")])
        configuration.tls = { [tls] in .success(tls) }
        configuration.notice = { [lastRejection] notice in
            if "\(notice)".contains("allowed SANs") { lastRejection.change { $0 = "\(notice)" } }
        }
        server = HTTPServer(configuration: configuration) { _, _ in }
        address = try server.start()[0]
    }

    deinit { server.stop(deadlineMilliseconds: 0) }

    private func isShown(_ name: String) -> Bool {
        lastRejection.wait(until: SystemClock.steady() + .minutes(1)) {
            $0.contains("[\(name).example") ? true : nil
        } ?? false
    }

    func begin(with node: TestNode) async throws {
        _ = try await node.post("Before")
        try #require(isShown("old"))
    }

    func proceed(with node: TestNode) async throws { _ = try await node.post("After") }

    func working(with node: TestNode) -> [String] { isShown("new") ? ["new"] : ["old"] }
}

/// The acknowledgement links in the notifications of a webhook.
final class LinkUse: CredentialUse {
    let receiver: TestReceiver
    private var old = ""

    init() throws { receiver = try TestReceiver() }

    private func link(to alert: String, _ node: TestNode) async throws -> String {
        _ = try await node.post(alert)
        let body = try JSONValue(parsing: try #require(await receiver.next()).body)
        return "/ack/" + (try #require(body["ackURL"]?.string?.split(separator: "/").last))
    }

    func begin(with node: TestNode) async throws {
        old = try await link(to: "Before", node)
        try #require(await node.get(old).status == 200)
    }

    func working(with node: TestNode) async throws -> [String] {
        var names: [String] = []
        let new = try await link(to: "After", node)
        for (name, method, path) in [("old page", "GET", old), ("old", "POST", old), ("new", "POST", new)] {
            if try await node.send(method, path).status == 200 { names.append(name) }
        }
        return names
    }
}
