import AMCore
import AMEngineTesting
import AMTesting
import AMText

/// One engine in simulated time. Tests post alerts, advance the time and check the notifications.
struct EngineScene {
    @Boxed var value: Alertmanager
    var now: Now
    /// The contents of the journal.
    @Boxed var disk = JournalContents()
    /// Notifications in the order in which they were sent.
    var notifications: [(at: Double, notification: Notification)] = []
    var replies: [RequestID: Reply] = [:]
    var logs: [LogLine] = []
    var events: [Event] = []
    var spans: [TraceSpan] = []
    var cancelled: [DeliveryID] = []
    /// The result of sending a notification, or nil if the attempt hangs.
    var respond: (Notification) -> DeliveryOutcome.Result? = { _ in .delivered(keep: nil) }
    /// The `generatorURL` of the alerts that are posted.
    var generatorURL = ""
    private var check = EngineCheck()
    private var nextRequest: UInt64 = 1
    private var wakeAt: SteadyTime?
    private let start: Now

    static let epoch = Now(
        wall: Timestamp(seconds: 1_800_000_000), steady: SteadyTime(nanoseconds: 1_000_000_000))

    init(_ settings: Settings, options: EngineOptions = EngineOptions(dispatchAt: EngineScene.epoch.steady)) {
        now = EngineScene.epoch
        start = now
        value = Alertmanager(
            options: options, settings: settings, randomSource: SeededRandom(seed: 1), now: now)
    }

    /// Seconds since the scene began.
    var seconds: Double { (now.steady - start.steady).inSeconds }

    /// The wall clock time this many seconds into the scene.
    func wall(_ seconds: Double) -> Timestamp { start.wall + GoDuration(nanoseconds: Int64(seconds * 1e9)) }

    mutating func request() -> RequestID {
        defer { nextRequest += 1 }
        return RequestID(number: nextRequest)
    }

    /// Posts one alert.
    mutating func post(
        _ labels: LabelSet, from: Double? = nil, until: Double? = nil, annotations: LabelSet = [:]
    ) {
        let end = until.map(wall)
        let times = AlertTimes(
            startsAt: from.map(wall) ?? now.wall, endsAt: end ?? now.wall + value.settings.resolveTimeout,
            updatedAt: now.wall, isTimeout: end == nil)
        let body = AlertBody(labels: labels, annotations: annotations, generatorURL: generatorURL)
        let posted = PostedAlert(
            fingerprint: body.fingerprint, times: times, bodyStart: 0, bodyEnd: body.bytes.count,
            detailsOffset: body.detailsOffset)
        let intake = AlertBatch(bytes: Array(body.bytes), alerts: [posted], firing: 1)
        turn([.alerts(intake, request())])
    }

    /// Runs and checks one turn, and writes its changes. Its effects are left to the caller.
    mutating func step(_ inputs: [Input], durableUpTo: UInt64 = .max) -> Turn {
        let turn = value.turn(inputs, at: now, durableUpTo: durableUpTo)
        for change in turn.changes { disk.apply(change) }
        check.verify(value, disk, after: turn)
        return turn
    }

    mutating func turn(_ inputs: [Input]) {
        let turn = step(inputs)
        wakeAt = turn.wakeAt
        events += turn.events.flatMap(\.events)
        spans += turn.spans
        var outcomes: [Input] = []
        for effect in turn.effects {
            switch effect {
            case .reply(let id, let reply): replies[id] = reply
            case .deliver(let notification):
                notifications.append((seconds, notification))
                if let result = respond(notification) {
                    outcomes.append(
                        .delivered(DeliveryOutcome(id: notification.id, result: result, seconds: 0.01)))
                }
            case .cancel(let id): cancelled.append(id)
            case .log(let line): logs.append(line)
            default: break
            }
        }
        if !outcomes.isEmpty { self.turn(outcomes) }
    }

    /// Advances the time, with a turn whenever the engine asks for one.
    mutating func advance(to seconds: Double) {
        let end = start.steady + GoDuration(nanoseconds: Int64(seconds * 1e9))
        while let at = wakeAt, at <= end {
            move(to: max(at, now.steady))
            turn([.wake])
        }
        move(to: end)
    }

    /// Advances the time without any turn, and then handles the inputs.
    mutating func standStill(for seconds: Double, then inputs: [Input] = [.wake]) {
        move(to: now.steady + GoDuration(nanoseconds: Int64(seconds * 1e9)))
        turn(inputs)
    }

    private mutating func move(to steady: SteadyTime) {
        now = Now(wall: now.wall + (steady - now.steady), steady: steady)
    }

    /// Ends the process and starts a new one from the disk.
    mutating func restart(
        after downtime: Double = 0, dispatchAfter delay: Int64 = 0, with settings: Settings? = nil
    ) {
        move(to: now.steady + GoDuration(nanoseconds: Int64(downtime * 1e9)))
        value = Alertmanager(
            options: EngineOptions(dispatchAt: now.steady + .seconds(delay)),
            settings: settings ?? value.settings,
            recovered: disk,
            randomSource: SeededRandom(seed: 2), now: now)
        turn([.wake])
    }

    /// Starts a new process with other options.
    mutating func restart(_ options: EngineOptions) {
        value = Alertmanager(
            options: options, settings: value.settings, recovered: disk, randomSource: SeededRandom(seed: 2),
            now: now
        )
        turn([.wake])
    }

    /// The sent notifications as text: time, names of firing alerts, names of resolved ones, reason.
    var sent: [String] {
        notifications.map { at, notification in
            let names = { (resolved: Bool) in
                notification.alerts.filter { $0.isResolved == resolved }.map { $0.labels["alertname"] ?? "" }
                    .joined(separator: ",")
            }
            return "\(at) +\(names(false)) -\(names(true)) \(notification.reason.rawValue)"
        }
    }
}

extension Settings {
    /// One route to one receiver.
    static func simple(
        wait: Int64 = 1, interval: Int64 = 5, repeatAfter: Int64 = 3600,
        groupBy: GroupBy = .names(["alertname"]),
        sendResolved: Bool = true, change: (inout Route) -> Void = { _ in }
    ) -> Settings {
        var route = Route(receiver: "team")
        route.groupBy = groupBy
        route.groupWait = .seconds(wait)
        route.groupInterval = .seconds(interval)
        route.repeatInterval = .seconds(repeatAfter)
        change(&route)
        let receiver = Receiver(
            name: "team",
            integrations: [IntegrationRef(kind: "webhook", index: 0, sendResolved: sendResolved)])
        return Settings(route: route, receivers: [receiver])
    }
}
