package import AMHTTPClient
package import AMMessages
import AMSystem
package import AMText
import Glibc
import NIOCore
import NIOPosix
import NIOSSL

/// Connects to mail servers. One thread serves all connections; it starts with the first of them or with
/// `prepare`.
package final class MailClient: Sendable {
    /// The number of connections if the file descriptors allow it. Half of them start at once. In a cluster,
    /// the next node repeats the emails that wait for a connection for longer than the peer timeout.
    package static let maxConnections: Int = 2_048

    let streamDialer: StreamDialer
    private let slots: ConnectionSlots

    /// Creates a client.
    /// - Parameters:
    ///   - environment: SSL_CERT_FILE and SSL_CERT_DIR name the CAs to trust.
    ///   - connections: The maximum number of open connections. A quarter of it is the soft limit per server,
    ///     up to `ConnectionSlots.maxPerHost`.
    ///   - hungAfter: The age after which a connection counts as hanging, and may be closed for a newer
    ///     email. It is longer than for HTTP: a busy relay still delivers the closed connection's email, and
    ///     the retry makes its queue longer.
    package init(
        environment: [String: String] = [:], connections: Int = maxConnections,
        hungAfter: GoDuration = .minutes(1), files: SecretFiles = SecretFiles(),
        names: NameResolver = NameResolver()
    ) {
        streamDialer = StreamDialer(environment: environment, files: files, names: names)
        slots = ConnectionSlots(total: connections, perHost: connections / 4, hungAfter: hungAfter)
    }

    /// Starts the thread now instead of at the first email. Starting it needs file descriptors, and the
    /// process may have none left by then.
    package func prepare() {
        // This fails only after `stop`.
        _ = try? streamDialer.loop()
    }

    /// Reads the system's CAs in the background, so that the first email need not wait for them.
    package func readSystemRoots() { streamDialer.readRoots() }

    /// Ends the thread and closes all connections.
    package func stop() { streamDialer.stop() }

    /// Connects to a server. Cancelling the task cancels the attempt.
    /// - Throws: Go's error message, e.g. `dial tcp 127.0.0.1:25: connect: connection refused`.
    package func connect(_ server: MailServer) async throws(TransportFailure) -> any MailConnection {
        let deadline = NIODeadline.now() + .milliseconds(Int64(max(1, server.timeoutMilliseconds)))
        let time = SystemClock.steady() + .milliseconds(Int64(max(1, server.timeoutMilliseconds)))
        return RedialingMailConnection(try await open(server, until: deadline, time)) {
            () async throws(TransportFailure) -> any MailConnection in
            try await self.open(server, until: deadline, time)
        }
    }

    /// - Parameter time: The deadline by the system's clock.
    private func open(_ server: MailServer, until deadline: NIODeadline, _ time: SteadyTime)
        async throws(TransportFailure) -> any MailConnection
    {
        let tls = try await MailTLS(server, streamDialer)
        if server.isImplicitTLS { try await tls.awaitRoots() }
        guard let port = MailServer.portNumber(of: server.port) else {
            throw TransportFailure(.setup, "dial tcp: address \(server.port): invalid port")
        }
        let addresses = try await streamDialer.addresses(of: server.host, until: time)
        let loop = try streamDialer.loop()
        let hostPort = "\(server.host):\(port)"
        // A server that greets over TLS shows no progress to an integration that lacks `force_implicit_tls`.
        let relay: String = server.isImplicitTLS ? "tls \(hostPort)" : hostPort
        guard let slot = await slots.enter(owner: server.owner, host: relay, until: time) else {
            throw StreamDialer.late("dial tcp \(hostPort)")
        }
        let progress: RelayProgress = slots.progress(ofHostOf: slot)
        let keepalive: Int = RedialingMailConnection.keepaliveSeconds
        let end: MailChannel.End
        do {
            end = try await Self.dial(until: deadline, progress) { limit in
                try await ClientBootstrap(group: loop)
                    .resolver(KnownAddresses(addresses: addresses, loop: loop))
                    .connectTimeout(limit)
                    .channelOption(.socketOption(.so_keepalive), value: 1)
                    .channelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: keepalive)
                    .channelOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: keepalive)
                    .connect(host: server.host, port: port) { channel in
                        channel.eventLoop.makeCompletedFuture {
                            let reader = MailChannelHandler(server, deadline: deadline, progress: progress)
                            if server.isImplicitTLS { try tls.encrypt(channel) }
                            try channel.pipeline.syncOperations.addHandler(reader)
                            slot.displaced.observe {
                                channel.pipeline.fireErrorCaught(MailFailures.displaced)
                            }
                            return MailChannel.End(
                                channel: channel, reader: NIOLoopBound(reader, eventLoop: channel.eventLoop))
                        }
                    }
            }
        } catch {
            slots.leave(slot)
            // After the deadline, report a timeout: the handler has closed the channel then, so the error
            // would only say EOF.
            guard .now() < deadline else { throw StreamDialer.late("dial tcp \(hostPort)") }
            if await slot.displaced.value(until: SystemClock.steady()) != nil { throw MailFailures.displaced }
            throw MailFailures.connecting(
                error, host: server.host, port: server.port, preferred: addresses.first)
        }
        let slots = slots
        end.channel.closeFuture.whenComplete { _ in slots.leave(slot) }
        let connection = MailChannel(end, tls, isEncrypted: server.isImplicitTLS)
        if server.isImplicitTLS {
            do throws(TransportFailure) {
                try await connection.secured()
            } catch {
                connection.close()
                throw error
            }
        }
        return connection
    }

    /// Calls `connect` with its timeout. A busy server ignores new connections while its accept queue is full.
    /// So after a timeout, dial again if the server has served others meanwhile.
    static func dial<Connection>(
        until deadline: NIODeadline, _ progress: RelayProgress,
        _ connect: (TimeAmount) async throws -> Connection
    ) async throws -> Connection {
        let seconds: Int64 = StreamDialer.connectSeconds
        while true {
            do {
                return try await connect(max(.nanoseconds(1), min(.seconds(seconds), deadline - .now())))
            } catch ChannelError.connectTimeout(let waited) {
                guard let silence = progress.silence(), silence < .seconds(seconds), .now() < deadline,
                    !Task.isCancelled
                else { throw ChannelError.connectTimeout(waited) }
            }
        }
    }
}
