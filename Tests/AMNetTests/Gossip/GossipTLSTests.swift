import AMBytes
import AMGossip
import AMMessages
import AMNet
import AMSystem
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

@Suite(.exclusive) struct GossipTLSTests {
    /// Settings with certificates from one CA. With `asks`, clients also need a certificate from it.
    private static func tls(
        _ authority: TestAuthority, own: String = "server", shown: String? = nil, asks: Bool = false
    ) -> GossipTLS {
        var server = ServerTLS(
            certificate: authority.bytes("\(own).pem"), key: authority.bytes("\(own).key"))
        if asks {
            server.clientAuth = .requireAndVerifyClientCert
            server.clientCA = authority.bytes("ca.pem")
        }
        var client = HTTPClientOptions.TLS()
        client.ca = .file(authority.path("ca.pem"))
        if let shown {
            client.certificate = .file(authority.path("\(shown).pem"))
            client.key = .file(authority.path("\(shown).key"))
        }
        let settings = server
        return GossipTLS(server: { .success(settings) }, client: client)
    }

    /// Sends bytes with openssl's TLS client, in one record if they fit. Returns when the node closes the
    /// connection.
    @discardableResult
    private static func send(_ bytes: [UInt8], to port: UInt16, _ options: [String] = []) -> Bool {
        let arguments = ["timeout", "60", "openssl", "s_client", "-quiet", "-connect", "127.0.0.1:\(port)"]
        return Command.run(arguments + options, bytes: bytes).output.contains("Payload")
    }

    /// An invalid frame: the node closes the connection.
    private static let badFrame: [UInt8] = [2, 0, 0, 0, 0xFF, 0xFF]

    private static func packet(_ byte: UInt8, from: String = "10.0.0.1:9094") -> [UInt8] {
        GossipFrame.packet(from: from, [byte, byte]).encoded
    }

    @Test func `packets and streams are exchanged over mutual TLS, and counted`() throws {
        let authority = try TestAuthority()
        let a = try TestGossipNode(isReplying: true) {
            $0.tls = Self.tls(authority, shown: "other", asks: true)
        }
        let b = try TestGossipNode(isReplying: true) {
            $0.tls = Self.tls(authority, own: "other", shown: "client", asks: true)
        }
        a.transport.perform(.send(to: b.endpoint, [1, 2, 3]))
        let first = b.take()
        b.transport.perform(.send(to: a.endpoint, [4]))
        let second = a.next()
        a.transport.perform(Sample.dial(1, Sample.ping(9), to: b.endpoint))
        let third = [b.next(), a.next()]
        let state = Sample.state(300_000)
        b.transport.perform(Sample.dial(2, state, to: a.endpoint, awaitsReply: false))
        let fourth = Set([a.next(), b.next()])
        guard case .datagram(let from, [1, 2, 3])? = first else {
            Issue.record("no packet: \(first.map(TestGossipNode.summary) ?? "nothing")")
            return
        }
        #expect(from == a.endpoint && second == "packet 1: [4]")
        #expect(third == ["in ping 9", "out ack 9"])
        #expect(fourth == ["in " + TestGossipNode.summary(state), "out written"])
        let (left, right) = (a.transport.counts, b.transport.counts)
        let sent = [left.packetBytesSent, left.streamsSent, right.packetBytesSent, right.streamsSent]
        let came = [
            right.packetBytesReceived, right.streamsReceived, left.packetBytesReceived, left.streamsReceived,
        ]
        #expect(sent == [3, 1, 1, 1] && came == sent)
        #expect(left.packetWriteErrors + left.streamWriteErrors + left.readErrors == 0)
    }

    @Test func `a node without the required certificate is refused`() throws {
        let authority = try TestAuthority()
        let b = try TestGossipNode { $0.tls = Self.tls(authority, asks: true) }
        let without = try TestGossipNode { $0.tls = Self.tls(authority) }
        let stranger = try TestGossipNode { $0.tls = Self.tls(authority, shown: "stranger") }
        let good = try TestGossipNode { $0.tls = Self.tls(authority, shown: "client") }
        var seen: [Bool] = []
        for node in [without, stranger] {
            node.transport.perform(.send(to: b.endpoint, [1]))
            node.transport.perform(Sample.dial(1, Sample.ping(9), to: b.endpoint))
            seen.append(node.next()?.hasPrefix("out failed: ") == true)
        }
        good.transport.perform(.send(to: b.endpoint, [7]))
        #expect(seen == [true, true])
        #expect(b.next() == "packet 1: [7]")
        #expect(without.transport.counts.streamWriteErrors == 1 && b.transport.counts.streamsReceived == 0)
    }

    @Test func `a certificate of an unknown authority, or for another name, is not trusted`() throws {
        let authority = try TestAuthority()
        let b = try TestGossipNode(isReplying: true) { $0.tls = Self.tls(authority) }
        var unknown = Self.tls(authority)
        unknown.client.ca = .file(authority.path("stranger.pem"))
        var named = Self.tls(authority)
        named.client.serverName = "localhost"
        var misnamed = named
        misnamed.client.serverName = "elsewhere.example"
        var careless = misnamed
        careless.client.insecureSkipVerify = true
        let results = try [unknown, named, misnamed, careless].map { tls in
            let a = try TestGossipNode { $0.tls = tls }
            a.transport.perform(Sample.dial(1, Sample.ping(9), to: b.endpoint))
            return a.next() ?? "nothing"
        }
        let rejection = "out failed: tls: failed to verify certificate: x509: certificate "
        #expect(results[0] == rejection + "signed by unknown authority")
        #expect(results[1] == "out ack 9" && results[3] == "out ack 9")
        #expect(results[2].hasPrefix(rejection))
    }

    @Test func `several frames in one record, frames across records, and a stream after them are read`()
        throws
    {
        let authority = try TestAuthority()
        let b = try TestGossipNode(isReplying: true) { $0.tls = Self.tls(authority) }
        let stream = GossipFrame.stream.encoded + Sample.ping(5).encoded(WireForm(), isDialling: true)
        let hasReply = Self.send(Self.packet(1) + Self.packet(2) + stream, to: b.port)
        let seen = (0..<3).map { _ in b.next() }
        // More than fits into one record.
        let many = (0..<2_000).flatMap { Self.packet(UInt8($0 & 0xFF)) }
        Self.send(many + Self.badFrame, to: b.port)
        var bytes: [UInt8] = []
        for _ in 0..<2_000 { if case .datagram(_, let packet)? = b.take() { bytes.append(packet[0]) } }
        #expect(seen == ["packet 2: [1, 1]", "packet 2: [2, 2]", "in ping 5"])
        #expect(hasReply && bytes == (0..<2_000).map { UInt8($0 & 0xFF) })
        #expect(b.transport.counts.readErrors == 1)
    }

    @Test func `what arrives together with the certificate and the end of its connection is read`() throws {
        let authority = try TestAuthority()
        let node = try TestGossipNode(isReplying: true) { $0.tls = Self.tls(authority, asks: true) }
        let message = StreamMessage.user([1, 2, 3])
        let stream = GossipFrame.stream.encoded + message.encoded(WireForm(), isDialling: true)
        try #require(authority.sendWithHandshake(stream, to: node.port))
        try #require(node.next() == "in " + TestGossipNode.summary(message))
        try #require(authority.sendWithHandshake(Self.packet(1), to: node.port))
        #expect(node.next() == "packet 2: [1, 1]")
    }

    @Test func `user messages share a connection and its handshake`() throws {
        let authority = try TestAuthority()
        let a = try TestGossipNode { $0.tls = Self.tls(authority) }
        let b = try TestGossipNode(isReplying: true) { $0.tls = Self.tls(authority) }
        try a.sendUntilConnectionIsKept(to: b)
        #expect(a.transport.counts.streamWriteErrors == 0)
        #expect(b.transport.counts.readErrors == 0)
    }

    @Test func `an invalid frame closes its connection only`() throws {
        let authority = try TestAuthority()
        let b = try TestGossipNode(isReplying: true) { $0.tls = Self.tls(authority) }
        let bad: [[UInt8]] = [
            Self.badFrame, [0xFF, 0xFF, 0xFF, 0x7F], [4, 0, 0, 0, 0x0A, 2, 0x76, 0x32],
            Array("GET / HTTP/1.1\r\n\r\n".utf8),
        ]
        for bytes in bad { Self.send(bytes, to: b.port) }
        Self.send(Self.packet(3, from: "[::]:7") + Self.packet(4, from: "nonsense") + bad[0], to: b.port)
        var senders: [Endpoint] = []
        for _ in 0..<2 { if case .datagram(let from, _)? = b.take() { senders.append(from) } }
        // The address of the connection replaces a missing one.
        #expect(senders.map(\.address.description) == ["127.0.0.1", "127.0.0.1"])
        #expect(senders.first?.port == 7 && b.transport.counts.readErrors == 5)
    }

    @Test func `packets of Alertmanager are read from its frames`() throws {
        let authority = try TestAuthority()
        var count = 0
        for file in try VectorFile.list("gossip") where file.hasPrefix("tls-") && file.hasSuffix(".json") {
            let json = try VectorFile.json("gossip/" + file)
            let hex = try VectorFile.text("gossip/" + (json["file"]?.string ?? "")).filter {
                !$0.isWhitespace
            }
            let bytes = Hex.decode(hex) ?? []
            let label = Array((file.hasPrefix("tls-label-") ? "green" : "").utf8)
            let b = try TestGossipNode(isReplying: true) {
                $0.tls = Self.tls(authority)
                $0.label = label
            }
            for frame in json["decoded"]?["frames"]?.array ?? [] {
                guard frame["kind"]?.string == "PACKET" else {
                    // The node keeps the connection of a user message open until it stops.
                    let (port, ended) = (b.port, BlockingQueue<Bool>())
                    SystemThread.detached { ended.put(Self.send(bytes, to: port)) }
                    if case .received(.accepted, _)? = b.take() { count += 1 }
                    b.transport.stop()
                    #expect(ended.take() != nil)
                    break
                }
                Self.send(bytes + Self.badFrame, to: b.port)
                guard case .datagram(let from, let packet)? = b.take() else { continue }
                let content = Packet.read(packet[...], label: label)
                let isWhole = content.faults.isEmpty && !content.messages.isEmpty
                if isWhole, "\(from)" == frame["from_addr"]?.string { count += 1 }
            }
        }
        #expect(count == 13)
    }

    @Test func `a connection for packets is reused, and replaced after the peer has restarted`() async throws
    {
        let authority = try TestAuthority()
        let a = try TestGossipNode { $0.tls = Self.tls(authority) }
        var b = try TestGossipNode { $0.tls = Self.tls(authority) }
        let endpoint = b.endpoint
        var seen: [String?] = []
        for number in 1...3 {
            a.transport.perform(.send(to: endpoint, [UInt8(number)]))
            seen.append(b.next())
        }
        b.transport.stop()
        b = try TestGossipNode(port: endpoint.port) { $0.tls = Self.tls(authority) }
        // The first packets may still use the old connection.
        var came: String?
        try await pollWhile {
            a.transport.perform(.send(to: endpoint, [9]))
            came = b.take(within: 50).map(TestGossipNode.summary)
            return came == nil
        }
        #expect(seen == ["packet 1: [1]", "packet 1: [2]", "packet 1: [3]"])
        #expect(came == "packet 1: [9]")
    }

    @Test func `beyond the limit, new connections replace old ones`() throws {
        let authority = try TestAuthority()
        let a = try TestGossipNode {
            $0.tls = Self.tls(authority)
            $0.limits.pooled = 1
        }
        let b = try TestGossipNode { $0.tls = Self.tls(authority) }
        let c = try TestGossipNode { $0.tls = Self.tls(authority) }
        var seen: [String?] = []
        for number in 1...3 {
            a.transport.perform(.send(to: b.endpoint, [UInt8(number)]))
            seen.append(b.next())
            a.transport.perform(.send(to: c.endpoint, [UInt8(number)]))
            seen.append(c.next())
        }
        #expect(seen == [1, 1, 2, 2, 3, 3].map { "packet 1: [\($0)]" })
    }

    @Test func `packets to unreachable nodes are counted`() async throws {
        let authority = try TestAuthority()
        let a = try TestGossipNode {
            $0.tls = Self.tls(authority)
            $0.limits.waitingForConnection = 4
        }
        let silent = try SilentListener()
        let quiet = Endpoint(a.endpoint.address, silent.port)
        var gone = quiet
        do { gone = try TestGossipNode().endpoint }
        for _ in 0..<6 { a.transport.perform(.send(to: quiet, [1])) }
        a.transport.perform(.send(to: gone, [1]))
        try await pollWhile { a.transport.counts.packetWriteErrors < 3 }
        #expect(a.transport.counts.packetWriteErrors == 3)
    }

    @Test func `new certificates are used for new connections`() throws {
        let authority = try TestAuthority()
        let isNew = Flag()
        let first = Self.tls(authority, own: "stranger").server
        let second = Self.tls(authority).server
        let b = try TestGossipNode(isReplying: true) {
            $0.tls = Self.tls(authority)
            $0.tls?.server = { isNew.isSet ? second() : first() }
        }
        let a = try TestGossipNode { $0.tls = Self.tls(authority) }
        a.transport.perform(Sample.dial(1, Sample.ping(9), to: b.endpoint))
        let refused = a.next()
        isNew.isSet = true
        a.transport.perform(Sample.dial(2, Sample.ping(9), to: b.endpoint))
        #expect(refused?.hasPrefix("out failed: tls: ") == true && a.next() == "out ack 9")
    }

    /// A flag that the test sets and a server reads.
    private final class Flag: Sendable {
        private let value = Mutex(false)
        var isSet: Bool {
            get { value.withLock { $0 } }
            set { value.withLock { $0 = newValue } }
        }
    }

    @Test func `unusable settings are an error before any socket is opened`() throws {
        let authority = try TestAuthority()
        let good = Self.tls(authority)
        var noServer = good
        noServer.server = { .failure(HTTPServerError(.tls, "TLS config is not present")) }
        var noCA = good
        noCA.client.ca = .file(authority.path("nothing.pem"))
        let cases: [(GossipTLS, String)] = [
            (noServer, "127.0.0.1"), (noCA, "127.0.0.1"), (good, ""), (good, "abc123"), (good, "0.0.0.0"),
        ]
        let texts = cases.map { tls, host in
            var settings = GossipTransportSettings(host: host, port: 0)
            settings.tls = tls
            do throws(GossipTransportError) {
                try GossipTransport(settings).stop()
                return "good"
            } catch {
                return error.text
            }
        }
        #expect(
            texts == [
                "tls transport: invalid TLS server config: TLS config is not present",
                "tls transport: invalid TLS client config: unable to read CA cert: unable to read file "
                    + "\(authority.path("nothing.pem")): open \(authority.path("nothing.pem")): "
                    + "no such file or directory",
                "tls transport: invalid bind address \"\"", "tls transport: invalid bind address \"abc123\"",
                "good",
            ])
    }

    @Test func `only certificates with an allowed name are accepted`() throws {
        let authority = try TestAuthority()
        func allowing(_ names: [String]) throws -> TestGossipNode {
            var server = ServerTLS(
                certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
            server.clientAuth = .requireAndVerifyClientCert
            server.clientCA = authority.bytes("ca.pem")
            server.allowedSANs = names
            let settings = server
            return try TestGossipNode(isReplying: true) {
                $0.tls = Self.tls(authority)
                $0.tls?.server = { .success(settings) }
            }
        }
        let a = try TestGossipNode { $0.tls = Self.tls(authority, shown: "client") }
        let good = try allowing(["x.example", "client.example"])
        let bad = try allowing(["x.example"])
        a.transport.perform(Sample.dial(1, Sample.ping(1), to: good.endpoint))
        let first = a.next()
        a.transport.perform(Sample.dial(2, Sample.ping(2), to: bad.endpoint))
        #expect(first == "out ack 1" && a.next()?.hasPrefix("out failed: ") == true)
        // Data that arrives together with the certificate is not accepted either. The next rejection follows
        // it.
        try #require(authority.sendWithHandshake(Self.packet(1) + GossipFrame.stream.encoded, to: bad.port))
        a.transport.perform(Sample.dial(3, Sample.ping(3), to: bad.endpoint))
        #expect(a.next()?.hasPrefix("out failed: ") == true)
        #expect(bad.transport.counts.packetBytesReceived == 0 && bad.transport.counts.streamsReceived == 0)
    }
}
