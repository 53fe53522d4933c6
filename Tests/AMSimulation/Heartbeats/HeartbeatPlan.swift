internal import AMCore
internal import AMText

/// Everything that is decided about `HeartbeatsFeature` before a run. All times are in seconds of the run.
struct HeartbeatPlan {
    enum Action {
        /// A sender posts the alert that always fires.
        case watchdog
        /// The `watchdog` alert is posted as firing only to the node that acts as an Alertmanager, and as
        /// resolved to an AMServer node. Neither counts as a beat.
        case noBeat
        case beat(String)
    }

    static let watchdog: LabelSet = ["alertname": "Watchdog", "region": "eu"]
    static let groupInterval = 30.0

    let troubles: TroublePlan
    private(set) var heartbeats: [Heartbeat] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        (self.troubles, self.random) = (troubles, random)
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

    private mutating func planSenders() {
        let matchers = Self.watchdog.labels.compactMap {
            try? Matcher(name: $0.name, op: .equal, value: $0.value)
        }
        heartbeats = [
            Heartbeat(
                name: "prometheus", matchers: matchers, timeout: .seconds(Int64(random.draw(240..<300)))),
            Heartbeat(name: "backup", timeout: .seconds(Int64(random.draw(240..<400)))),
            Heartbeat(name: "new", timeout: .seconds(Int64(random.draw(400..<1_200)))),
        ]
        let outages = silences()
        for _ in 0..<(troubles.switches.contains(.senders) ? 2 : 1) {
            send(.watchdog, every: Prometheus.resend, except: outages)
        }
        send(.noBeat, every: 170, except: [])
        send(.beat("backup"), every: random.draw(60..<200), except: silences())
        send(.beat("new"), every: 200, except: [0..<random.draw(600..<2_500)])
    }

    /// The times in which a sender is silent.
    private mutating func silences() -> [Range<Double>] {
        var all: [Range<Double>] = []
        var at = random.draw(0..<700)
        while at < TroublePlan.phases.end {
            let end = at + random.draw(150..<800)
            all.append(at..<end)
            at = end + random.draw(30..<500)
        }
        return all
    }

    /// Plans the beats of one sender. No beat is sent just before a crash or another trouble, because the
    /// checks could not know whether it was stored.
    private mutating func send(_ action: Action, every period: Double, except silences: [Range<Double>]) {
        for at in stride(from: 15 + random.draw(0..<period), to: TroublePlan.phases.end, by: period)
        where !silences.contains(where: { $0.contains(at) })
            && !troubles.troubles.contains(where: { (at..<at + 3).contains($0.span.lowerBound) })
        {
            actions.append((at, action))
        }
    }
}
