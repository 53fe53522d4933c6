internal import AMCore
internal import AMText

/// Everything that is decided before a `HeartbeatRun`. Unit of all times: seconds of the run.
struct HeartbeatPlan {
    enum Action {
        /// A sender posts the alert that always fires.
        case watchdog
        /// Something posts that alert to the original alone, or says that it is resolved.
        case noBeat
        case beat(String)
        case begin(Failure)
        case end(Failure)
        /// The checks read the alerts of each node.
        case look
    }

    /// What happens to one machine for a while.
    struct Failure {
        enum Kind: CaseIterable {
            case crash, replacement, standstill, brokenDisk
        }

        var kind: Kind
        var machine: Int
        var span: Range<Double>
    }

    static let watchdog: LabelSet = ["alertname": "Watchdog", "region": "eu"]
    static let groupInterval = 30.0
    static let end = 2_000.0

    private(set) var cluster = ClusterPlan()
    /// The machine that stands for an Alertmanager.
    private(set) var original: Int?
    private(set) var heartbeats: [Heartbeat] = []
    /// Shape: in order, one at a time.
    private(set) var failures: [Failure] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    private var random: SeededRandom

    init(seed: UInt64, nodes: Int?) {
        random = SeededRandom(seed: seed ^ 0xBEA7)
        let drawn = [1, 1, 2, 3][Int(random.next() % 4)]
        cluster.nodes = nodes ?? drawn
        if cluster.nodes > 1, chance(0.4) { original = cluster.nodes - 1 }
        cluster.peers = chance(0.5) ? .service : .hosts
        cluster.sharesAlerts = chance(0.7)
        cluster.senderRoute = chance(0.4) ? .anyNode : .everyNode
        cluster.probeInterval = 10
        planFailures()
        planSenders()
    }

    var settings: Settings {
        var route = Route(receiver: "pager")
        route.groupBy = .names(["heartbeat"])
        route.groupWait = .seconds(5)
        route.groupInterval = .seconds(Int64(Self.groupInterval))
        let webhook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        var settings = Settings(route: route, receivers: [Receiver(name: "pager", integrations: [webhook])])
        settings.heartbeats = heartbeats
        return settings
    }

    private mutating func draw(_ range: Range<Double>) -> Double { .random(in: range, using: &random) }
    private mutating func chance(_ share: Double) -> Bool { random.fraction() < share }

    private mutating func planFailures() {
        var at = draw(60..<600)
        while at < Self.end - 600 {
            var kind = Failure.Kind.allCases[Int(random.next() % 4)]
            if kind == .replacement, cluster.nodes == 1 { kind = .crash }
            let all = Array(0..<cluster.nodes).shuffled(using: &random)
            for machine in kind == .replacement ? all : [all[0]] {
                // Some last longer than a timeout.
                let length = kind != .replacement && chance(0.3) ? draw(60..<400) : draw(5..<40)
                let failure = Failure(kind: kind, machine: machine, span: at..<at + length)
                failures.append(failure)
                actions += [(at, .begin(failure)), (at + length, .end(failure))]
                at += length + draw(30..<80)
            }
            at += draw(0..<400)
        }
    }

    private mutating func planSenders() {
        let matchers = Self.watchdog.labels.compactMap {
            try? Matcher(name: $0.name, op: .equal, value: $0.value)
        }
        heartbeats = [
            Heartbeat(name: "prometheus", matchers: matchers, timeout: .seconds(Int64(draw(240..<300)))),
            Heartbeat(name: "backup", timeout: .seconds(Int64(draw(240..<400)))),
            Heartbeat(name: "new", timeout: .seconds(Int64(draw(400..<1_200)))),
        ]
        let outages = silences()
        for _ in 0..<(chance(0.5) ? 2 : 1) { send(.watchdog, every: 60, except: outages) }
        send(.noBeat, every: 170, except: [])
        send(.beat("backup"), every: draw(60..<200), except: silences())
        send(.beat("new"), every: 200, except: [0..<draw(600..<2_500)])
    }

    /// The times in which a sender is silent.
    private mutating func silences() -> [Range<Double>] {
        var all: [Range<Double>] = []
        var at = draw(0..<700)
        while at < Self.end {
            let end = at + draw(150..<800)
            all.append(at..<end)
            at = end + draw(30..<500)
        }
        return all
    }

    /// Plans the posts of one sender. None comes just before a failure: nobody could say whether it counts.
    private mutating func send(_ action: Action, every period: Double, except silences: [Range<Double>]) {
        for at in stride(from: 15 + draw(0..<period), to: Self.end, by: period)
        where !silences.contains(where: { $0.contains(at) })
            && !failures.contains(where: { (at..<at + 3).contains($0.span.lowerBound) })
        {
            actions.append((at, action))
        }
    }
}
