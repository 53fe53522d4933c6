import AMBytes
import AMGossip
import AMHTTPClient
import AMSystem
import NIOCore
import NIOPosix
import Synchronization

/// Performs one `PeerResolver.Request`: looks up the peers' names, retries if requested, and reports the
/// result. Confined to the resolver's event loop.
final class PeerSearch {
    /// The state of one peer.
    private enum Peer {
        case resolved([Endpoint])
        case unresolved(host: String, port: UInt16)
        case failed(String)
    }

    private let request: PeerResolver.Request
    private let loop: any EventLoop
    private let pool: NIOThreadPool
    private let pause: TimeAmount
    private let lookup: NameLookup.Function
    private let done: @Sendable (PeerResolver.ResolvedPeers) -> Void
    private let deadline: NIODeadline
    private var peers: [Peer] = []
    private var pendingLookups = 0
    /// Set when the result is delivered. Lookups that still wait for a thread are skipped then.
    private let isOver = Over()

    private final class Over: Sendable {
        private let flag = Atomic(false)
        var isSet: Bool {
            get { flag.load(ordering: .relaxed) }
            set { flag.store(newValue, ordering: .relaxed) }
        }
    }

    init(
        _ request: PeerResolver.Request, _ loop: any EventLoop, _ pool: NIOThreadPool, _ pause: TimeAmount,
        _ lookup: @escaping NameLookup.Function,
        _ done: @escaping @Sendable (PeerResolver.ResolvedPeers) -> Void
    ) {
        self.request = request
        self.loop = loop
        self.pool = pool
        self.pause = pause
        self.lookup = lookup
        self.done = done
        deadline = .now() + .nanoseconds(max(0, request.limit.count))
    }

    func begin() {
        peers = request.peers.map(Self.read)
        let bound = NIOLoopBound(self, eventLoop: loop)
        loop.scheduleTask(deadline: deadline) { bound.value.finish() }
        startLookups()
    }

    private static func read(_ text: String) -> Peer {
        guard let parts = try? ListenAddress(text) else {
            return .failed("address \(text): missing port in address")
        }
        guard let port = UInt16(parts.port), port > 0 else { return .failed("address \(text): invalid port") }
        // Drop an IPv6 zone such as `%eth0`, because `Endpoint` cannot store it.
        if let address = IPAddress(literal: String(parts.host.prefix { $0 != "%" })) {
            return .resolved([Endpoint(address, port)])
        }
        return .unresolved(host: parts.host, port: port)
    }

    /// Starts one lookup for each distinct host name that is not resolved yet.
    private func startLookups() {
        var indexes: [String: [Int]] = [:]
        var hosts: [String] = []
        for (index, peer) in peers.enumerated() {
            guard case .unresolved(let host, _) = peer else { continue }
            if indexes[host] == nil { hosts.append(host) }
            indexes[host, default: []].append(index)
        }
        pendingLookups = hosts.count
        if hosts.isEmpty { return finish() }
        for host in hosts {
            let bound = NIOLoopBound((search: self, indexes: indexes[host] ?? []), eventLoop: loop)
            let (lookup, isOver) = (lookup, isOver)
            pool.submit { state in
                guard case .active = state, !isOver.isSet else { return }
                let found = lookup(host)
                bound.eventLoop.execute { bound.value.search.received(found, at: bound.value.indexes) }
            }
        }
    }

    private func received(_ found: NameLookup.Found, at indexes: [Int]) {
        guard !isOver.isSet else { return }
        for index in indexes {
            guard case .unresolved(_, let port) = peers[index] else { continue }
            switch found {
            case .addresses(let addresses): peers[index] = .resolved(addresses.map { Endpoint($0, port) })
            case .failure(let text): peers[index] = .failed(text)
            }
        }
        pendingLookups -= 1
        if pendingLookups == 0 { lookupsEnded() }
    }

    /// Called when all lookups have ended, and normally reports the result. With `waitsIfEmpty`, it instead
    /// retries after a pause if no peer has an address and there is time left.
    private func lookupsEnded() {
        let isFound = peers.contains {
            if case .resolved(let endpoints) = $0 { !endpoints.isEmpty } else { false }
        }
        guard request.waitsIfEmpty, !isFound, .now() + pause < deadline else { return finish() }
        request.beforePause(result())
        let bound = NIOLoopBound(self, eventLoop: loop)
        loop.scheduleTask(in: pause) {
            let search = bound.value
            guard !search.isOver.isSet else { return }
            search.peers = search.request.peers.map(Self.read)
            search.startLookups()
        }
    }

    private func finish() {
        guard !isOver.isSet else { return }
        isOver.isSet = true
        done(result())
    }

    private func result() -> PeerResolver.ResolvedPeers {
        var resolved = PeerResolver.ResolvedPeers()
        var seen = Set(request.own)
        for (text, peer) in zip(request.peers, peers) {
            switch peer {
            case .resolved(let endpoints):
                for endpoint in endpoints where seen.insert(endpoint).inserted {
                    resolved.endpoints.append(endpoint)
                }
            case .unresolved(let host, _):
                resolved.failures.append(.init(peer: text, text: "lookup \(host): \(NameLookup.timeoutText)"))
            case .failed(let why): resolved.failures.append(.init(peer: text, text: why))
            }
        }
        return resolved
    }
}
