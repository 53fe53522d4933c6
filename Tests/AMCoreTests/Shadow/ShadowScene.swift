import AMCore
import AMGossip
import AMText

/// The peers `a` and `b`, which share no alerts, and a shadow.
struct ShadowScene {
    static let members = [0, 1]
    static let shadow = 2
    static let all = [0, 1, 2]

    var cluster: ClusterScene

    /// Notifications that are at most 14 seconds apart are a pair.
    static func settings(sendResolved: Bool = true, change: (inout Route) -> Void = { _ in }) -> Settings {
        .simple(wait: 2, interval: 10, repeatAfter: 100, sendResolved: sendResolved, change: change)
    }

    /// Starts the peers only.
    init(members settings: Settings) {
        cluster = ClusterScene(settings, count: 2) { $1.cluster?.peerTimeout = .seconds(2) }
    }

    /// Starts all three, and returns at second 20, when they have settled.
    init(_ ofMembers: Settings = Self.settings(), shadow: Settings? = nil, warmUp: Int64 = 0) {
        self.init(members: ofMembers)
        startShadow(shadow ?? ofMembers, warmUp: warmUp)
        cluster.run(to: 20)
    }

    mutating func startShadow(_ settings: Settings, warmUp: Int64) {
        cluster.settings = settings
        cluster.add(peers: Self.members) { options in
            options.cluster?.gossip = GossipSettings(
                name: NodeName("~c"), advertised: ClusterScene.endpoint(Self.shadow))
            options.cluster?.peerTimeout = .seconds(2)
            options.cluster?.sharesAlerts = true
            (options.events, options.resolveGrace) = (.changes, .zero)
            options.shadow = ShadowOptions(warmUp: .seconds(warmUp))
        }
    }

    /// Starts the shadow's machine again, without the flag.
    mutating func promote() {
        cluster.restart(Self.shadow) { ($0.shadow, $0.isPromoted) = (nil, true) }
    }

    static func labels(_ name: String, _ instance: Int = 0) -> LabelSet {
        ["alertname": name, "instance": "\(instance)"]
    }

    mutating func fire(_ name: String, _ instance: Int = 0, at nodes: [Int] = Self.all) {
        cluster.post(Self.labels(name, instance), until: 100_000, to: nodes)
    }

    mutating func resolve(_ name: String, _ instance: Int = 0, at nodes: [Int] = Self.all) {
        cluster.post(Self.labels(name, instance), until: cluster.seconds, to: nodes)
    }

    mutating func run(to seconds: Double) { cluster.run(to: seconds) }

    var view: ShadowView? { cluster.nodes[Self.shadow].value.view().shadow }
    var same: Int? { view?.result.same }

    /// Kind, integration and reason of each difference.
    var differences: [String]? {
        view?.result.differences.map { "\($0.kind.rawValue) \($0.receiver)/\($0.integration): \($0.reason)" }
    }

    var causes: Set<ShadowDifference.Cause>? { view.map { Set($0.result.causes.keys) } }

    var sentByMembers: [String] { cluster.sent.filter { !$0.contains(" c ") } }
}
