import AMMessages
import AMTesting
import AMText
import Glibc
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import AMNet

/// A session's timeouts depend on whether its relay serves other sessions.
@Suite(.exclusive) struct RelayProgressTests {
    /// Accepts connections only when the test asks for it.
    private final class Relay {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let server: MailServer

        init() {
            server = MailServer(
                host: "127.0.0.1", port: "\(LoopbackServer.bindToAnyPort(listener))", isImplicitTLS: false,
                tls: .init(), timeoutMilliseconds: 600_000)
            listen(listener, 4)
        }

        deinit { close(listener) }
    }

    /// Reports these silences in turn, and records the steps.
    private final class Script: Sendable {
        let silences: Mutex<[GoDuration?]>
        let steps = Mutex<[RelayProgress.Step]>([])

        init(_ silences: [GoDuration?] = []) { self.silences = Mutex(silences) }

        var progress: RelayProgress {
            RelayProgress(
                record: { step in self.steps.withLock { $0.append(step) } },
                silence: { self.silences.withLock { $0.isEmpty ? .hours(1) : $0.removeFirst() } })
        }
    }

    /// Returns the handler's failure, after it has read all of the relay's replies.
    private static func failure(of server: MailServer, _ script: Script, relay: () -> Void = {}) async throws
        -> String
    {
        let dialer = MailClient().streamDialer
        defer { dialer.stop() }
        let end = try await ClientBootstrap(group: dialer.loop())
            .connect(host: server.host, port: Int(server.port) ?? 0) { channel in
                channel.eventLoop.makeCompletedFuture {
                    let reader = MailChannelHandler(
                        server, deadline: .distantFuture, progress: script.progress)
                    try channel.pipeline.syncOperations.addHandler(reader)
                    return MailChannel.End(
                        channel: channel, reader: NIOLoopBound(reader, eventLoop: channel.eventLoop))
                }
            }
        relay()
        try await end.channel.closeFuture.get()
        return try await end.channel.eventLoop.submit { end.reader.value.failure?.text ?? "" }.get()
    }

    @Test func `the wait for a greeting lasts until the relay is silent on all connections`() async throws {
        let (relay, script) = (Relay(), Script([.zero, .zero, .zero]))
        var server = relay.server
        server.greetingMilliseconds = 1
        let failure = try await Self.failure(of: server, script)
        #expect(failure == "i/o timeout: no greeting came from 127.0.0.1:\(relay.server.port)")
        #expect(script.silences.withLock { $0.isEmpty })
    }

    @Test func `only a late reset from a relay that serves others counts as forgotten`() {
        let cases: [(waited: Int64, silence: Int64?)] = [(15, 2), (200, 59), (0, 2), (15, 60), (15, nil)]
        let results = cases.map { waited, silence in
            RedialingMailConnection.wasForgotten(
                after: .seconds(waited), silence: silence.map { .seconds($0) })
        }
        #expect(results == [true, true, false, false, false])
    }

    private struct Failing: MailConnection {
        let failure: TransportFailure
        let isEncrypted = false

        func reply() async throws(TransportFailure) -> MailReply { throw failure }
        func send(_ bytes: [UInt8]) async throws(TransportFailure) {}
        func startTLS() async throws(TransportFailure) {}
        func setTimeout(milliseconds: Int) {}
        func close() {}
    }

    @Test func `a forgotten connection is dialed again, and any other failure ends the session`() async {
        let forgotten = RedialingMailConnection.forgotten
        let later = Mutex([
            TransportFailure(.forgotten, "reworded"), TransportFailure(.connection, "EOF"), forgotten,
        ])
        let connection = RedialingMailConnection(Failing(failure: forgotten)) {
            Failing(failure: later.withLock { $0.removeFirst() })
        }
        let failure = await #expect(throws: TransportFailure.self) { try await connection.reply() }
        #expect(failure?.text == "EOF")
        #expect(later.withLock { $0.count } == 1)
    }

    private static let replies: [(text: String, steps: [RelayProgress.Step])] = [
        ("220 hi\r\n250 ok\r\n220 TLS\r\n354 go\r\n250 queued\r\n221 bye\r\n", [.greeting, .confirmation]),
        ("220 hi\r\n354 go\r\n554 spam\r\n", [.greeting, .confirmation]),
        ("220-wait\r\n", []), ("421 too many connections\r\n", []),
    ]

    @Test(arguments: replies.indices)
    func `only a greeting and the reply to an email count as progress`(_ index: Int) async throws {
        let (relay, script) = (Relay(), Script())
        _ = try await Self.failure(of: relay.server, script) {
            let session = accept(relay.listener, nil, nil)
            _ = LoopbackServer.write(session, Self.replies[index].text)
            close(session)
        }
        #expect(script.steps.withLock { $0 } == Self.replies[index].steps)
    }

    @Test(arguments: [true, false])
    func `implicit TLS is advised unless the same relay has greeted another session`(isSame: Bool)
        async throws
    {
        let (greeting, other, client) = (Relay(), Relay(), MailClient())
        defer { client.stop() }
        let first = try await client.connect(greeting.server)
        let session = accept(greeting.listener, nil, nil)
        defer { close(session) }
        _ = LoopbackServer.write(session, "220 hi\r\n")
        _ = try await first.reply()
        var server = isSame ? greeting.server : other.server
        server.greetingMilliseconds = 1
        let failure = await #expect(throws: TransportFailure.self) {
            try await client.connect(server).reply()
        }
        #expect(failure?.kind == .timeout)
        #expect(failure?.text.contains("force_implicit_tls") == !isSame)
        withExtendedLifetime(other) {}
    }

    private static let dials: [(silences: [GoDuration?], hasTime: Bool, count: Int)] = [
        ([nil], true, 1), ([.seconds(30)], true, 1), ([.zero, .seconds(29)], true, 3), ([.zero], false, 1),
    ]

    @Test(arguments: dials.indices)
    func `a connection is dialed again while the relay serves others`(_ index: Int) async {
        let (silences, hasTime, expected) = Self.dials[index]
        var count = 0
        await #expect(throws: ChannelError.connectTimeout(.zero)) {
            try await MailClient.dial(until: hasTime ? .distantFuture : .now(), Script(silences).progress) {
                (_) -> Void in
                count += 1
                throw ChannelError.connectTimeout(.zero)
            }
        }
        #expect(count == expected)
    }
}
