package import AMBytes
import AMSystem
import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// Connects to mail servers. One thread serves all connections; it starts with the first of them or with
/// `prepare`.
package final class MailClient: Sendable {
    private struct State {
        var group: MultiThreadedEventLoopGroup?
        var files = SecretFiles()
        var isStopped = false
    }

    private let state = Mutex(State())
    private let roots: SystemRoots
    private let slots: ConnectionSlots

    /// The longest time to connect. Unit: seconds.
    private static let connectSeconds: Int64 = 30

    /// `connections` is the number of connections at a time; one server gets at most a quarter of them.
    /// `environment` has the process's variables: SSL_CERT_FILE and SSL_CERT_DIR name the authorities to
    /// trust.
    package init(environment: [String: String] = [:], connections: Int = 256) {
        slots = ConnectionSlots(total: connections, perHost: connections / 4)
        roots = SystemRoots(environment: environment)
    }

    /// Starts the thread now. Its event queue needs file descriptors, which may run out later.
    package func prepare() {
        // This fails only after `stop`.
        _ = try? group()
    }

    /// Ends the thread and closes all connections.
    package func stop() {
        let group = state.withLock { state in
            state.isStopped = true
            defer { state.group = nil }
            return state.group
        }
        group?.stop().wait()
    }

    /// Connects to a server. Cancelling the task cancels the attempt.
    /// Throws: the cause as Go words it, e.g. `dial tcp 127.0.0.1:25: connect: connection refused`.
    package func connect(_ server: MailServer) async throws(TransportFailure) -> any MailConnection {
        let deadline = NIODeadline.now() + .milliseconds(Int64(max(1, server.timeoutMilliseconds)))
        let tls = try MailTLS(server, material: try material(server.tls), roots: roots)
        guard let port = Int(server.port), port > 0, port < 65_536 else {
            throw TransportFailure(.setup, "dial tcp: address \(server.port): invalid port")
        }
        let loop = try group().next()
        guard await slots.enter(server.host) else { throw TransportFailure(.cancelled, "context canceled") }
        let limit = max(.nanoseconds(1), min(.seconds(Self.connectSeconds), deadline - .now()))
        let end: MailChannel.End
        do {
            end = try await ClientBootstrap(group: loop)
                .connectTimeout(limit)
                .channelOption(.socketOption(.tcp_nodelay), value: 1)
                .connect(host: server.host, port: port) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        let reader = MailChannelHandler(
                            deadline: deadline, greetingLimit: server.greetingMilliseconds)
                        if server.isImplicitTLS { try tls.encrypt(channel) }
                        try channel.pipeline.syncOperations.addHandler(reader)
                        return MailChannel.End(
                            channel: channel, reader: NIOLoopBound(reader, eventLoop: channel.eventLoop))
                    }
                }
        } catch {
            slots.leave(server.host)
            throw MailFailures.connecting(error, to: server)
        }
        let slots = slots
        end.channel.closeFuture.whenComplete { _ in slots.leave(server.host) }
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

    private func material(_ tls: HTTPClientOptions.TLS) throws(TransportFailure) -> ClientProfile.Material {
        do throws(SecretFiles.Unreadable) {
            return try state.withLock { (state) throws(SecretFiles.Unreadable) in
                try TLSMaterial.load(tls, from: &state.files)
            }
        } catch {
            throw TransportFailure(.setup, "parse TLS configuration: \(error.text)")
        }
    }

    private func group() throws(TransportFailure) -> MultiThreadedEventLoopGroup {
        let group: MultiThreadedEventLoopGroup? = state.withLock { state in
            if state.isStopped { return nil }
            let group = state.group ?? MultiThreadedEventLoopGroup(numberOfThreads: 1)
            state.group = group
            return group
        }
        guard let group else { throw TransportFailure(.cancelled, "context canceled") }
        return group
    }
}
