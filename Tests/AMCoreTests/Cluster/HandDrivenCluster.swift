import AMBytes
import AMGossip
import AMText
import Testing

@testable import AMCore

/// The `Cluster` of node 0, whose peers and name server are played by the test. A lookup, an exchange or the
/// decoding of a state hangs until the test ends it. There are no probes and no periodic exchanges.
struct HandDrivenCluster {
    private(set) var cluster: Cluster
    private var now = EngineScene.epoch
    private var random = SeededRandom(seed: 1)
    private var openDials: [Dial] = []

    /// All actions so far.
    private(set) var actions: [ClusterAction] = []
    /// The seconds at which the node was told that it may notify.
    private(set) var resumes: [Double] = []
    /// The second at which the node became ready.
    private(set) var readyAt: Double?

    /// Starts a node without a journal.
    /// - Parameter names: How many peers are configured.
    init(names: Int = 0, limits: Limits = Limits(), change: (inout ClusterSettings) -> Void = { _ in }) {
        var gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
        (gossip.probeInterval, gossip.pushPullInterval) = (.zero, .zero)
        var settings = ClusterSettings(gossip: gossip, peers: (0..<names).map { "peer-\($0):9094" })
        change(&settings)
        cluster = Cluster(settings, limits, at: EngineScene.epoch)
        handle(.start(isEmpty: true))
    }

    /// A node that has settled, at second 10, with the nodes 1, 2 and so on as its peers.
    static func settled(peers: Int, change: (inout ClusterSettings) -> Void = { _ in }) -> Self {
        var node = Self {
            $0.settleTimeout = .zero
            change(&$0)
        }
        for number in 0..<peers { node.hearAlive(number + 1) }
        node.run(to: 10)
        node.resumes = []
        return node
    }

    mutating func handle(_ input: ClusterInput) {
        let new = cluster.handle(input, at: now, using: &random)
        let seconds = Double((now.steady - EngineScene.epoch.steady).nanoseconds) / 1e9
        actions += new
        if cluster.readiness.hasState, readyAt == nil { readyAt = seconds }
        for action in new {
            switch action {
            case .encodeState: handle(.gossip(.localState([])))
            case .transport(.dial(let dial)): openDials.append(dial)
            case .resume: resumes.append(seconds)
            default: break
            }
        }
    }

    mutating func run(to second: Double) {
        let end = EngineScene.epoch.steady + GoDuration(nanoseconds: Int64((second * 1e9).rounded()))
        for _ in 0..<1_000 {
            let due = cluster.wakeAt.flatMap { $0 <= end ? max($0, now.steady) : nil }
            now = Now(wall: now.wall + ((due ?? end) - now.steady), steady: due ?? end)
            if due == nil { return }
            handle(.wake)
        }
        Issue.record("the node wakes without end")
    }

    // MARK: The name server

    /// Reports the addresses of some nodes, and a name that does not exist or whose lookup has timed out.
    mutating func find(
        _ numbers: [Int], for purpose: PeerLookup.Purpose = .join, timesOut: Bool? = nil,
        isPreliminary: Bool = false
    ) {
        var found = PeerAddresses(purpose: purpose, endpoints: numbers.map(ClusterScene.endpoint))
        if let timesOut { found.failures = [.init(peer: "peer-0:9094", text: "failed", isTimeout: timesOut)] }
        found.isPreliminary = isPreliminary
        handle(.lookedUp(found))
    }

    // MARK: Peers

    private static let versions: [UInt8] = [1, 5, 2, 0, 0, 0]

    /// Answers the oldest open exchange with a node. With `hasState`, the input `merged` must follow.
    mutating func respond(_ number: Int, hasState: Bool = false, metadata: String = "") {
        guard let id = takeDial(to: number) else { return }
        let endpoint = ClusterScene.endpoint(number)
        let listed = ListedNode(
            name: NodeName(ClusterScene.name(number)), address: endpoint.address, port: endpoint.port,
            metadata: Array(metadata.utf8), incarnation: 1, state: .alive, versions: Self.versions)
        let response = PushPull(isJoin: true, nodes: [listed], userState: hasState ? [0] : [])
        handle(.gossip(.received(id, .pushPull(response))))
    }

    /// Ends the oldest open stream to a node without a response.
    mutating func endStream(to number: Int, _ end: StreamEnd = .failed("connection refused")) {
        if let id = takeDial(to: number) { handle(.gossip(.ended(id, end))) }
    }

    private mutating func takeDial(to number: Int) -> StreamID? {
        guard let index = openDials.firstIndex(where: { $0.to == ClusterScene.endpoint(number) }) else {
            Issue.record("no stream to node \(number) is open")
            return nil
        }
        return openDials.remove(at: index).id
    }

    /// - Parameter place: The node whose address it has, if that is not its own.
    mutating func hearAlive(_ number: Int, incarnation: UInt32 = 1, at place: Int? = nil) {
        let endpoint = ClusterScene.endpoint(place ?? number)
        let alive = Alive(
            incarnation: incarnation, node: NodeName(ClusterScene.name(number)), address: endpoint.address,
            port: endpoint.port, metadata: nil, versions: Self.versions)
        hear(.alive(alive))
    }

    mutating func hearGone(_ number: Int, incarnation: UInt32 = 1, hasLeft: Bool = false) {
        let name = NodeName(ClusterScene.name(number))
        hear(.dead(FailureReport(incarnation: incarnation, node: name, from: hasLeft ? name : NodeName("z"))))
    }

    private mutating func hear(_ message: Message) {
        handle(.gossip(.datagram(from: ClusterScene.endpoint(25), message.encoded(.v2))))
    }

    /// Passes a notice that the membership would give at the end of a probe.
    mutating func endProbe(with notice: GossipNotice) { cluster.applyGossipAction(.notice(notice)) }

    // MARK: Results

    var view: ClusterView { cluster.view(at: now, warnings: []) }

    /// The nodes to which streams were opened, in order.
    var dialled: [Int] {
        actions.compactMap {
            guard case .transport(.dial(let dial)) = $0 else { return nil }
            return Int(dial.to.address.bytes.last ?? 0) - 1
        }
    }

    var lookupCount: Int { actions.count { if case .lookUp = $0 { true } else { false } } }

    var loggedWarnings: [String] {
        actions.compactMap {
            guard case .log(let line) = $0, line.level == .warn else { return nil }
            return line.message
        }
    }
}
