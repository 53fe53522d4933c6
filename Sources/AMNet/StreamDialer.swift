import AMBytes
import AMHTTPClient
import AMMessages
import AMSystem
import AMText
import NIOCore
import NIOPosix
import Synchronization

/// What the outgoing connections for mail and WebSockets share: a thread, which starts with the first of them,
/// the lookup of names, and TLS settings from files. No step blocks its task.
final class StreamDialer: Sendable {
    private struct State {
        var group: MultiThreadedEventLoopGroup?
        /// Fulfilled when the system's CAs have been read. Nil until they are first needed.
        var rootsRead: Promise<Void>?
        var isStopped = false
    }

    /// The timeout for connecting.
    static let connectSeconds: Int64 = 30

    private let state = Mutex(State())
    private let roots: SystemRoots
    private let files: SecretFiles
    private let names: NameResolver

    init(environment: [String: String], files: SecretFiles, names: NameResolver) {
        self.files = files
        self.names = names
        roots = SystemRoots(environment: environment)
    }

    /// Ends the thread and closes all connections.
    func stop() {
        let group = state.withLock { state in
            state.isStopped = true
            defer { state.group = nil }
            return state.group
        }
        group?.stop().wait()
    }

    /// Returns the event loop, and starts its thread if necessary.
    /// - Throws: If the dialer has been stopped.
    func loop() throws(TransportFailure) -> any EventLoop {
        let group: MultiThreadedEventLoopGroup? = state.withLock { state in
            if state.isStopped { return nil }
            let group = state.group ?? MultiThreadedEventLoopGroup(numberOfThreads: 1)
            state.group = group
            return group
        }
        guard let group else { throw TransportFailure(.cancelled, "context canceled") }
        return group.next()
    }

    /// The failure of a wait that the timeout or a cancellation has ended.
    static func late(_ step: String) -> TransportFailure {
        Task.isCancelled
            ? TransportFailure(.cancelled, "context canceled")
            : TransportFailure(.timeout, "\(step): i/o timeout")
    }

    func addresses(of host: String, until end: SteadyTime) async throws(TransportFailure) -> [IPAddress] {
        if let address = IPAddress(host) { return [address] }
        let end = min(end, SystemClock.steady() + .seconds(Self.connectSeconds))
        switch await names.resolve(host, by: end).value(until: end) {
        case .addresses(let addresses): return addresses
        case .failure(let text): throw TransportFailure(.connection, "dial tcp: \(text)")
        case nil: throw Self.late("dial tcp: lookup \(host)")
        }
    }

    /// Builds a TLS context from the current files.
    /// - Parameter milliseconds: The timeout for reading each file.
    /// - Throws: Alertmanager's error message if the settings cannot be used.
    func context(for tls: HTTPClientOptions.TLS, within milliseconds: Int) async throws(TransportFailure)
        -> ClientTLSContext
    {
        var contents = FileContents()
        for path in tls.paths where !contents.has(path) {
            let content = await files.read(path, within: milliseconds)
            if case .failure(let failure) = content, failure.isLate {
                throw TransportFailure(.connection, failure.text)
            }
            contents.add(content, of: path)
        }
        let material: TLSMaterial
        do throws(SecretFiles.Unreadable) {
            material = try TLSMaterial.load(tls, from: contents)
        } catch {
            throw TransportFailure(.setup, "parse TLS configuration: \(error.text)")
        }
        return try ClientTLSContext(tls, material: material, roots: roots)
    }

    /// Waits until the system's CAs are read. Call it before a handshake, which would otherwise read them on
    /// the event loop and block all connections.
    func awaitRoots(of context: ClientTLSContext) async throws(TransportFailure) {
        guard context.needsSystemRoots else { return }
        let end = SystemClock.steady() + .milliseconds(Int64(SecretFiles.maxWait))
        if await readRoots().value(until: end) == nil {
            throw TransportFailure(.connection, roots.timeoutMessage)
        }
    }

    /// Returns a promise that is fulfilled once the system's CAs are read. The first call starts reading.
    @discardableResult
    func readRoots() -> Promise<Void> {
        state.withLock { state -> Promise<Void> in
            if let read = state.rootsRead { return read }
            let read = Promise<Void>()
            state.rootsRead = read
            SystemThread.detached(name: "SystemRoots", isBrief: true) { [roots] in
                _ = roots.authorities
                read.fulfil(())
            }
            return read
        }
    }
}
