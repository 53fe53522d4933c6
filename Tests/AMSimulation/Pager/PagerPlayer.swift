internal import AMCore
internal import AMText

/// What one service was sent about one group.
struct PagerMessage: CustomStringConvertible {
    struct Channel: Hashable, Comparable, CustomStringConvertible {
        /// `pager` opens incidents, `chat` lacks `send_resolved`, and `webhook` has `max_alerts`.
        var kind: String
        /// Empty for the first pager, whose incidents the day and the night share.
        var receiver: String
        var group: String

        var description: String { "\(receiver) \(kind) \(group)" }
        static func < (a: Self, b: Self) -> Bool { a.description < b.description }
    }

    var at: Double
    var channel: Channel
    var receiver: String
    /// In the order of the message.
    var alerts: [(alert: PagerScene.Alert, isResolved: Bool)]

    var firing: [PagerScene.Alert] { alerts.filter { !$0.isResolved }.map(\.alert) }
    var resolved: [PagerScene.Alert] { alerts.filter(\.isResolved).map(\.alert) }
    /// Whether `.CommonLabels.severity` is `critical`.
    var isCritical: Bool { alerts.allSatisfy(\.alert.isCritical) }
    var description: String {
        "\(receiver) \(channel.kind)" + alerts.map { ($0.isResolved ? " -" : " +") + "\($0.alert)" }.joined()
    }
}

/// Plays a scene on one engine.
struct PagerPlayer {
    private let scene: PagerScene
    private let settings: Settings
    private var options: EngineOptions
    private var engine: Alertmanager
    private var disk = JournalContents()
    private var (second, wakeAt, requests) = (0.0, Double.infinity, UInt64(0))
    private var responses: [(at: Double, id: DeliveryID)] = []
    private var messages: [PagerMessage] = []

    /// Midnight in UTC.
    private static let epoch = Timestamp(seconds: 1_799_971_200)

    /// - Parameters:
    ///   - isBaseline: Whether the engine has Alertmanager's settings: no grace, and no muted resolution.
    ///   - reloads: When the configuration is loaded again, which restarts the timers of the groups.
    static func play(_ scene: PagerScene, isBaseline: Bool, reloads: [Double] = []) -> [PagerMessage] {
        var player = PagerPlayer(scene, isBaseline: isBaseline)
        let posts = Dictionary(grouping: scene.posts, by: \.at)
        let stops = scene.serverStops.map(\.lowerBound)
        let changes: [Double] = scene.mutes.map(\.span.lowerBound) + stops + reloads
        for moment in Set(posts.keys + changes + [PagerScene.end]).sorted() {
            guard player.second <= moment else { continue }
            player.advance(to: moment)
            if let index = reloads.firstIndex(of: moment) {
                player.turn([.reload(player.settings, generation: index + 1)])
            }
            if let posted = posts[moment] { player.post(posted) }
            for mute in scene.mutes where mute.span.lowerBound == moment { player.set(mute) }
            for stop in scene.serverStops where stop.lowerBound == moment {
                player.restart(at: stop.upperBound)
            }
        }
        return player.messages
    }

    private init(_ scene: PagerScene, isBaseline: Bool) {
        self.scene = scene
        settings = Self.settings(of: scene, isBaseline: isBaseline)
        // The server has run for longer than any wait after its first startup.
        second = -3_600
        options = EngineOptions(dispatchAt: Self.now(second).steady)
        if isBaseline { options.resolveGrace = .zero }
        engine = Alertmanager(
            options: options, settings: settings, randomSource: SeededRandom(seed: 1), now: Self.now(second))
    }

    private static func now(_ second: Double) -> Now {
        let elapsed = GoDuration(nanoseconds: Int64((second * 1e3).rounded()) * 1_000_000)
        return Now(wall: epoch + elapsed, steady: SteadyTime(nanoseconds: 10_000_000_000_000) + elapsed)
    }

    private static func settings(of scene: PagerScene, isBaseline: Bool) -> Settings {
        var pager = IntegrationRef(kind: "pager", index: 0, sendResolved: true)
        (pager.opensIncidents, pager.notifyResolvedWhenMuted) = (true, !isBaseline)
        let chat = IntegrationRef(kind: "chat", index: 0, sendResolved: false)
        let webhook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        func route(_ receiver: String, by label: String = "alertname") -> Route {
            var route = Route(receiver: receiver)
            (route.groupBy, route.continues) = (.names([label]), true)
            (route.groupWait, route.groupInterval) = (
                .seconds(Int64(PagerScene.groupWait)), .seconds(Int64(PagerScene.flush))
            )
            route.repeatInterval = .hours(12)
            if scene.hasStep, label == "alertname" {
                route.escalation = [
                    EscalationStep(receiver: "backup", after: .seconds(Int64(PagerScene.stepDelay)))
                ]
            }
            return route
        }
        var (root, day, night, hours) = (
            Route(receiver: "team"), route("day"), route("night"), TimeInterval()
        )
        (day.activeTimeIntervals, night.muteTimeIntervals) = (["day"], ["day"])
        hours.times = [.init(begin: Int(PagerScene.shift) / 60, end: 24 * 60)]
        root.children =
            (scene.hasWideChat ? [route("wide", by: "team")] : [])
            + (scene.hasShifts ? [day, night] : [route("team")])
        let receivers =
            ["team", "day", "night"].map { Receiver(name: $0, integrations: [pager, chat, webhook]) }
            + [Receiver(name: "backup", integrations: [pager]), Receiver(name: "wide", integrations: [chat])]
        var settings = Settings(route: root, receivers: receivers)
        settings.timeIntervals = [NamedTimeInterval(name: "day", elements: [hours])]
        let sides = ["critical", "warning"].map { Matcher.list("severity", .equal, $0) }
        settings.inhibitRules = [
            InhibitRule(source: sides[0], target: sides[1], equal: ["alertname", "instance"])
        ]
        return settings
    }

    private mutating func request() -> RequestID {
        requests += 1
        return RequestID(number: requests)
    }

    private mutating func post(_ posts: [PagerScene.Post]) {
        let alerts = posts.map {
            PlainAlert(
                labels: $0.alert.labels, startsAt: Self.now($0.span.lowerBound).wall,
                endsAt: Self.now($0.span.upperBound).wall,
                generatorURL: $0.alert.rule == PagerScene.job ? "" : "/graph?g0.expr=up")
        }
        turn([.alerts(AlertBatch(alerts: alerts, now: Self.now(second).wall), request())])
    }

    private mutating func set(_ mute: PagerScene.Mute) {
        let draft = SilenceDraft(
            matchers: mute.labels.map { .init(name: $0.name, value: $0.value, op: .equal) },
            startsAt: Self.now(second).wall, endsAt: Self.now(mute.span.upperBound).wall,
            createdBy: "operator",
            annotations: mute.isAcknowledgement ? [SilenceAnnotation.acknowledgement: "true"] : [:])
        turn([.setSilence(draft, request())])
    }

    private mutating func restart(at moment: Double) {
        (second, responses) = (moment, [])
        engine = Alertmanager(
            options: options, settings: settings, recovered: disk, randomSource: SeededRandom(seed: 2),
            now: Self.now(second))
        turn([.wake])
    }

    private mutating func advance(to moment: Double) {
        while case let next = min(wakeAt, responses.first?.at ?? .infinity), next <= moment {
            second = max(second, next)
            let due = responses.prefix { $0.at <= second }
            responses.removeFirst(due.count)
            turn(
                due.map {
                    .delivered(
                        DeliveryOutcome(id: $0.id, result: .delivered(keep: nil), seconds: scene.latency))
                } + [.wake])
        }
        second = moment
    }

    private mutating func turn(_ inputs: [Input]) {
        let turn = engine.turn(inputs, at: Self.now(second), durableUpTo: .max)
        if !scene.serverStops.isEmpty { for change in turn.changes { disk.apply(change) } }
        let wake: SteadyTime? = turn.wakeAt
        wakeAt =
            wake.map { (($0 - Self.now(0).steady).inSeconds * 1e3 - 1e-4).rounded(.up) / 1e3 } ?? .infinity
        for case .deliver(let sent) in turn.effects {
            responses.append((second + scene.latency, sent.id))
            let kind = sent.integration.kind
            let channel = PagerMessage.Channel(
                kind: kind, receiver: kind == "pager" && sent.receiver != "backup" ? "" : sent.receiver,
                group: sent.groupLabels["alertname"] ?? "")
            let alerts = sent.alerts.map {
                let alert = PagerScene.Alert(
                    rule: $0.labels["alertname"] ?? "", host: $0.labels["instance"] ?? "",
                    isCritical: $0.labels["severity"] == "critical",
                    revision: $0.labels["revision"] == "1" ? 1 : 2)
                return (alert: alert, isResolved: $0.isResolved)
            }
            messages.append(
                PagerMessage(at: second, channel: channel, receiver: sent.receiver, alerts: alerts))
        }
    }
}
