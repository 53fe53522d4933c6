package import AMBytes
package import AMHTTPClient
import AMSystem
import AMText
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
        /// Fulfilled when the system's authorities have been read; nil: none were needed yet.
        var rootsRead: Promise<Void>?
        var isStopped = false
    }

    private let state = Mutex(State())
    private let roots: SystemRoots
    private let slots: ConnectionSlots
    private let files: SecretFiles
    private let names: BlockingCalls<PeerResolver.Found>

    /// The longest time to connect. Unit: seconds.
    private static let connectSeconds: Int64 = 30

    /// `connections` is the number of connections at a time; those who use one server divide a quarter.
    /// `environment` has the process's variables: SSL_CERT_FILE and SSL_CERT_DIR name the authorities to
    /// trust.
    package init(
        environment: [String: String] = [:], connections: Int = 256, files: SecretFiles = SecretFiles(),
        lookup: @escaping PeerResolver.Lookup = { PeerResolver.systemLookup($0) }
    ) {
        self.files = files
        names = BlockingCalls(lookup)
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
        let time = SystemClock.steady() + .milliseconds(Int64(max(1, server.timeoutMilliseconds)))
        let tls = try await tls(of: server)
        guard let port = Int(server.port), port > 0, port < 65_536 else {
            throw TransportFailure(.setup, "dial tcp: address \(server.port): invalid port")
        }
        let addresses = try await addresses(of: server.host, until: time)
        let loop = try group().next()
        let place = "\(server.host):\(port)"
        guard let slot = await slots.enter(owner: server.owner, host: place, until: time) else {
            throw Self.late("dial tcp \(place)")
        }
        let limit = max(.nanoseconds(1), min(.seconds(Self.connectSeconds), deadline - .now()))
        let end: MailChannel.End
        do {
            end = try await ClientBootstrap(group: loop)
                .resolver(KnownAddresses(addresses: addresses, loop: loop))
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
            slots.leave(slot)
            throw MailFailures.connecting(error, to: server)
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

    /// The failure of a wait that the time limit or a cancellation has ended.
    private static func late(_ step: String) -> TransportFailure {
        Task.isCancelled
            ? TransportFailure(.cancelled, "context canceled")
            : TransportFailure(.timeout, "\(step): i/o timeout")
    }

    private func addresses(of host: String, until end: SteadyTime) async throws(TransportFailure)
        -> [IPAddress]
    {
        if let address = IPAddress(host) { return [address] }
        let end = min(end, SystemClock.steady() + .seconds(Self.connectSeconds))
        switch await names.result(for: host).value(until: end) {
        case .addresses(let addresses): return addresses
        case .failure(let text): throw TransportFailure(.connection, "dial tcp: \(text)")
        case nil: throw Self.late("dial tcp: lookup \(host)")
        }
    }

    private func tls(of server: MailServer) async throws(TransportFailure) -> MailTLS {
        var contents = FileContents()
        for path in server.tls.paths where !contents.has(path) {
            let content = await files.read(path, within: server.timeoutMilliseconds)
            if case .failure(let failure) = content, failure.isLate {
                throw TransportFailure(.connection, failure.text)
            }
            contents.add(content, of: path)
        }
        let material: TLSMaterial
        do throws(SecretFiles.Unreadable) {
            material = try TLSMaterial.load(server.tls, from: contents)
        } catch {
            throw TransportFailure(.setup, "parse TLS configuration: \(error.text)")
        }
        if material.ca == nil, !server.tls.insecureSkipVerify { try await readRoots() }
        return try MailTLS(server, material: material, roots: roots)
    }

    private func readRoots() async throws(TransportFailure) {
        let read = state.withLock { state -> Promise<Void> in
            if let read = state.rootsRead { return read }
            let read = Promise<Void>()
            state.rootsRead = read
            SystemThread.detached { [roots] in
                _ = roots.authorities
                read.fulfil(())
            }
            return read
        }
        let end = SystemClock.steady() + .milliseconds(Int64(SecretFiles.longestWait))
        if await read.value(until: end) == nil { throw TransportFailure(.connection, roots.lateText) }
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
