import AMCore
import AMText
import Testing

@testable import AMSimulation

/// Each allowance excuses what its trouble can cause, and nothing just outside that. Times are in seconds of the run.
struct AllowanceTests {
    private typealias Trouble = TroublePlan.Trouble

    private static let labels: LabelSet = ["alertname": "Down"]

    private static func plan(
        nodes: Int = 1, shares: Bool = true, original: Int? = nil, _ troubles: Trouble...
    )
        -> TroublePlan
    {
        var cluster = ClusterPlan(nodes: nodes)
        (cluster.sharesAlerts, cluster.probeInterval) = (shares, 10)
        return TroublePlan(cluster, troubles, original: original)
    }

    private static func timeline(_ firing: ClosedRange<Double>...) -> Workload.AlertTimeline {
        Workload.AlertTimeline(labels: labels, firing: firing)
    }

    private static func message(
        at second: Double, by machine: Int = 0, isResolved: Bool = false,
        about labels: LabelSet = Self.labels, since start: Double = 100
    ) -> ReceivedNotification {
        let times = AlertTimes(
            startsAt: World.moment(start), endsAt: World.moment(second), updatedAt: World.moment(second))
        let alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: [:], generatorURL: "",
            times: times,
            isResolved: isResolved)
        let notification = Notification(
            id: DeliveryID(number: 1), generation: 0, receiver: "team", receiverLabels: [:],
            integration: IntegrationRef(kind: "webhook", index: 0, sendResolved: true), groupKey: "{}:{}",
            groupLabels: [:], routeLabels: [:], alerts: [alert],
            reason: isResolved ? .allAlertsResolved : .firstNotification, flushedAt: World.moment(second),
            deadline: SteadyTime(nanoseconds: 0), attempt: 1, repeatInterval: .hours(1), receiverValues: [])
        return ReceivedNotification(second: second, machine: machine, notification: notification)
    }

    /// One alert on a route with `group_wait: 10s`, `group_interval: 60s` and `repeat_interval: 1h`.
    private final class OneAlert: Feature {
        let alertNames = ["Down"]
        let timelines: [Workload.AlertTimeline]

        init(_ timeline: Workload.AlertTimeline) { timelines = [timeline] }

        func settings(generation: Int) -> Settings {
            var route = Route(receiver: "team")
            (route.groupWait, route.groupInterval, route.repeatInterval) = (
                .seconds(10), .seconds(60), .hours(1)
            )
            return Settings(route: route, receivers: [Receiver(name: "team")])
        }

        func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? {
            (settings(generation: 0).route, ["team"])
        }

        func begin(in site: Site) {}
        func faults(in site: Site) -> [String] { [] }
    }

    /// Whether the checks find a fault with this text in some messages.
    private static func finds(
        _ text: String, in messages: [ReceivedNotification], about timeline: Workload.AlertTimeline,
        _ plan: TroublePlan
    ) -> Bool {
        let feature = OneAlert(timeline)
        let workload = Workload(feature.settings(generation: 0), stories: [timeline])
        var world = World(Plan(seconds: plan.end, cluster: plan.cluster, workload: workload))
        world.notifications = messages
        let site = Site(plan, world: world)
        defer { site.close() }
        return (ReceiverChecks(feature, site).faults + ReminderChecks(feature, site).faults).contains {
            $0.contains(text)
        }
    }

    private static let stop = Trouble(kind: .stop, machine: 0, span: 500..<800)

    // MARK: Whole checks

    @Test(arguments: [(920.0, false), (922, true)])
    func `a resolution of the previous incident is excused until the sender has repeated the alert`(
        second: Double, isFault: Bool
    ) {
        let messages = [Self.message(at: 110), Self.message(at: second, isResolved: true)]
        let timeline = Self.timeline(100...490, 600...2_000)
        #expect(
            Self.finds("resolved while it fires", in: messages, about: timeline, Self.plan(Self.stop))
                == isFault)
    }

    @Test(arguments: [(840.0, false), (842, true)])
    func `a second page for a missed end is excused until the last post has expired`(
        second: Double, isFault: Bool
    ) {
        let messages = [Self.message(at: 110), Self.message(at: second)]
        let found = Self.finds(
            "that is over", in: messages, about: Self.timeline(100...600), Self.plan(Self.stop))
        #expect(found == isFault)
    }

    @Test(arguments: [(1_999.0, false), (2_001, true)])
    func `an owed page for a missed end is excused while the alert is unconfirmed`(
        second: Double, isFault: Bool
    ) {
        let found = Self.finds(
            "that is over", in: [Self.message(at: second)], about: Self.timeline(495...600),
            Self.plan(Self.stop))
        #expect(found == isFault)
    }

    @Test(arguments: [(986.0, false), (988, true)])
    func `a page is excused until the sender has repeated the alert after a stop`(
        second: Double, isFault: Bool
    ) {
        let found = Self.finds(
            "no page by", in: [Self.message(at: second)], about: Self.timeline(600...2_000),
            Self.plan(Self.stop))
        #expect(found == isFault)
    }

    @Test(arguments: [(3_771.0, false), (3_773, true)])
    func `a repeat may wait for one group_interval and no longer`(second: Double, isFault: Bool) {
        let messages = [Self.message(at: 110), Self.message(at: second)]
        #expect(
            Self.finds("nobody was paged", in: messages, about: Self.timeline(100...4_000), Self.plan())
                == isFault)
    }

    /// Equal messages of one node that arrive a tenth of a second apart. Attempts are numbered as they were sent.
    @Test(arguments: [
        (arrivals: [1, 2], cancelled: 1, isFault: false), ([2, 1], 1, false), ([1, 2], 2, true),
        ([2, 1], 0, true), ([2, 1, 3], 1, true),
    ])
    func `a cancelled attempt excuses one repetition, whichever arrives first`(
        arrivals: [Int], cancelled: Int, isFault: Bool
    ) {
        let plan = Self.plan()
        let feature = PlainFeature(plan, random: SeededRandom(seed: 1))
        let workload = Workload(feature.settings(generation: 0), stories: feature.timelines)
        var world = World(Plan(seconds: plan.end, cluster: plan.cluster, workload: workload))
        world.notifications = arrivals.enumerated().map { position, number in
            var message = Self.message(at: 110)
            message.second += Double(position) / 10
            message.notification.id = DeliveryID(number: UInt64(number))
            message.notification.receiver = PlainFeature.receiver
            message.hasResponse = number != cancelled
            return message
        }
        let site = Site(plan, world: world)
        defer { site.close() }
        #expect(feature.faults(in: site).contains { $0.contains("notified twice") } == isFault)
    }

    /// The node is paused between the arrival of its first notification and the response.
    @Test(arguments: [(pause: 2.0, isExcused: false), (600, true)])
    func `a pause excuses a repetition only if it outlasts the flush`(pause: Double, isExcused: Bool) throws {
        let plan = Self.plan()
        let settings = PlainFeature(plan, random: SeededRandom(seed: 1)).settings(generation: 0)
        let workload = Workload(settings, stories: [Self.timeline(1...1_000)])
        var world = World(Plan(seconds: plan.end, cluster: plan.cluster, workload: workload))
        world.keepsNotifications = true
        for second in stride(from: 0, to: 60, by: 0.001) where world.notifications.isEmpty {
            world.run(until: second)
        }
        let arrival = try #require(world.notifications.first).second
        world.pause(0)
        // When it resumes, it handles its timer before the response.
        world.turn(0, [.wake])
        world.run(until: arrival + pause)
        world.resume(0)
        world.run(until: arrival + pause + 1)
        #expect(plan.wasInFlight(world.notifications[0]) == isExcused)
    }

    /// A heartbeat is missing for 10 seconds, and the second node waits 15. Times count from the missed deadline.
    @Test(arguments: [
        (flush: 5.0, arrival: 20.0, isPagedByPeer: false, isFault: false), (5, 23, false, true),
        (16, 31, false, true), (-2, 15.1, false, true), (5, 20, true, true),
    ])
    func `a page after a beat is excused only if it is the first and has waited for its position`(
        flush: Double, arrival: Double, isPagedByPeer: Bool, isFault: Bool
    ) {
        let plan = HeartbeatPlan(Self.plan(nodes: 2), random: SeededRandom(seed: 1))
        let heartbeat = plan.heartbeats[0]
        let deadline = heartbeat.timeout.inSeconds
        func page(flush: Double, arrival: Double, by machine: Int) -> ReceivedNotification {
            var message = Self.message(
                at: deadline + flush, by: machine, about: heartbeat.alertLabels, since: deadline)
            message.second = deadline + arrival
            return message
        }
        var checks = HeartbeatChecks(plan)
        checks.beats[heartbeat.name] = [deadline + 10]
        let earlier = isPagedByPeer ? [page(flush: 5, arrival: 5, by: 0)] : []
        let faults = checks.faults(earlier + [page(flush: flush, arrival: arrival, by: 1)])
        #expect(faults.contains { $0.contains("raised falsely") } == isFault)
    }

    // MARK: Single allowances

    @Test func `random faults excuse only the beginning of a run`() {
        let plan = TroublePlan(ClusterPlan(), [], switches: [.faults])
        #expect(plan.unknown == 0..<1_130)
        #expect(Self.plan().unknown.isEmpty)
    }

    @Test func `times are excused until five and a half minutes after a stop, and not for a restart`() {
        #expect(Self.plan(Self.stop).disruptedTimes == RangeSet(500..<1_130))
        #expect(Self.plan(Trouble(kind: .restart, machine: 0, span: 500..<510)).disruptedTimes.isEmpty)
        #expect(
            Self.plan(nodes: 2, Trouble(kind: .absence, machine: 0, span: 500..<900)).disruptedTimes
                == RangeSet(900..<1_230))
    }

    @Test func `only a backup, a partition or the pause of a peer excuses a lost log entry`() {
        let backup = Trouble(kind: .restart, machine: 0, span: 500..<510, backupAt: 100)
        #expect(Self.plan(nodes: 2, backup).stateLossTimes == RangeSet(500..<840))
        #expect(Self.plan(nodes: 2, Self.stop).stateLossTimes.isEmpty)
        #expect(Self.plan(Trouble(kind: .standstill, machine: 0, span: 500..<600)).stateLossTimes.isEmpty)
        let split = Self.plan(nodes: 2, Trouble(kind: .partition, machine: 0, span: 1_000..<1_100))
        #expect(split.mayForget(Self.message(at: 110), among: [Self.timeline(100...700)]))
        #expect(!split.mayForget(Self.message(at: 110), among: [Self.timeline(100...300)]))
    }

    @Test(arguments: [(900.0, 2_110.0), (2_001, 2_000)])
    func `only a gap during the wait prolongs it`(second: Double, until: Double) {
        let plan = Self.plan(Self.stop, Trouble(kind: .restart, machine: 0, span: second..<second + 10))
        #expect(plan.unconfirmedUntil(after: Self.stop) == until)
    }

    @Test(arguments: [
        (lastPost: 400.0, downtime: 400.0, second: 3_200.0, isOver: true), (400, 400, 3_199, false),
        (801, 400, 3_300, false), (400, 1_201, 3_300, false),
    ])
    func `the wait for a sender ends 40 minutes after the first startup`(
        lastPost: Double, downtime: Double, second: Double, isOver: Bool
    ) {
        let plan = Self.plan(Self.stop, Trouble(kind: .stop, machine: 0, span: 1_500..<1_500 + downtime))
        #expect(plan.hasGivenUp(onPosts: [lastPost, 3_400], at: second) == isOver)
    }

    /// Node 1 flushes at 200, and pages at 215.
    @Test(arguments: [
        (end: 210.0, sender: 0, closesGroup: true, isExcused: true), (216, 0, true, false),
        (210, 1, true, false), (210, 0, false, false),
    ])
    func `a peer may close a group without an alert that resolved before its page`(
        end: Double, sender: Int, closesGroup: Bool, isExcused: Bool
    ) {
        var (page, next) = (Self.message(at: 200, by: 1), Self.message(at: 220, by: sender))
        page.second = 215
        if closesGroup { next.notification.reason = .allAlertsResolved }
        let plan = Self.plan(nodes: 2)
        #expect(
            plan.wasClosedByPeer(page, about: Self.timeline(100...end), among: [page, next]) == isExcused)
    }

    @Test(arguments: [(505.0, true), (512, false)])
    func `a restart excuses only a post that it can have missed`(start: Double, isExcused: Bool) {
        let plan = Self.plan(Trouble(kind: .restart, machine: 0, span: 500..<510))
        #expect(plan.disruptedTimes(of: [Self.timeline(start...2_000)]).contains(600) == isExcused)
        #expect(!plan.disruptedTimes(of: [Self.timeline(start...2_000)]).contains(636))
    }

    @Test(arguments: [(1_330.0, true), (1_350, false)])
    func `an end is excused only if the node has missed all its repeats`(end: Double, isExcused: Bool) {
        let plan = Self.plan(Trouble(kind: .stop, machine: 0, span: 500..<2_000))
        #expect(plan.disruptedTimes(of: [Self.timeline(100...end)]).contains(3_200) == isExcused)
        #expect(!plan.disruptedTimes(of: [Self.timeline(100...end)]).contains(3_202))
    }

    @Test
    func
        `a backup excuses the next incident only of an alert that it has as firing, and only without sharing`()
    {
        let backup = Trouble(kind: .restart, machine: 0, span: 1_000..<1_010, backupAt: 200)
        func isExcused(_ first: ClosedRange<Double>, shares: Bool = false) -> Bool {
            Self.plan(nodes: 2, shares: shares, backup).disruptedTimes(of: [Self.timeline(first, 900...2_500)]
            )
            .contains(2_400)
        }
        #expect(isExcused(100...300))
        #expect(!isExcused(210...300))
        #expect(!isExcused(100...300, shares: true))
    }

    @Test
    func `an outdated alert is excused only for the node that was away at its end, and only without sharing`()
    {
        let absence = Trouble(kind: .absence, machine: 0, span: 500..<2_000)
        func isExcused(end: Double = 600, by machine: Int = 0, shares: Bool = false) -> Bool {
            Self.plan(nodes: 2, shares: shares, absence)
                .listsOutdatedAlert(Self.timeline(100...end), in: Self.message(at: 2_100, by: machine))
        }
        #expect(isExcused())
        #expect(!isExcused(end: 499))
        #expect(!isExcused(by: 1))
        #expect(!isExcused(shares: true))
    }

    @Test(arguments: [
        (crash: 930.0, flush: 1_059.0, isExcused: true), (930, 1_061, false), (1_021, 1_040, false),
        (2_000, 1_019, true), (2_000, 1_021, false),
    ])
    func `a returned node may lack a sender until it has run for a whole resend interval`(
        crash: Double, flush: Double, isExcused: Bool
    ) {
        let plan = Self.plan(
            nodes: 2, Trouble(kind: .absence, machine: 0, span: 500..<900),
            Trouble(kind: .restart, machine: 0, span: crash..<crash + 10))
        #expect(plan.mayLackSender(ofAlertSince: 600, for: Self.message(at: flush)) == isExcused)
        #expect(!plan.mayLackSender(ofAlertSince: 600, for: Self.message(at: flush, by: 1)))
    }

    @Test(arguments: [(100.0, false), (505, true)])
    func `a short restart loses no sender of an older alert`(start: Double, isExcused: Bool) {
        let plan = Self.plan(Trouble(kind: .restart, machine: 0, span: 500..<510))
        #expect(plan.mayLackSender(ofAlertSince: start, for: Self.message(at: 520)) == isExcused)
    }

    @Test func `a crash excuses only the message that its own node has just sent`() {
        let plan = Self.plan(nodes: 2, Trouble(kind: .restart, machine: 0, span: 500..<510))
        #expect(plan.wasInFlight(Self.message(at: 498.5)))
        #expect(!plan.wasInFlight(Self.message(at: 498.3)))
        #expect(!plan.wasInFlight(Self.message(at: 499.9, by: 1)))
    }

    @Test(arguments: [(520.0, 1.0, true), (520, 1.4, false), (541, 1, false)])
    func `two nodes may cross only at the same moment, while a node rejoins`(
        second: Double, distance: Double, isExcused: Bool
    ) {
        let plan = Self.plan(nodes: 2, Trouble(kind: .restart, machine: 0, span: 500..<510))
        let (first, other) = (Self.message(at: second), Self.message(at: second + distance, by: 1))
        #expect(plan.mayCross(first, other, dueSince: second) == isExcused)
    }

    @Test(arguments: [(240.0, 100.0), (360, 360)])
    func `a backup of a broken disk is as old as the failure`(madeAt: Double, knownUntil: Double) {
        var restart = Trouble(kind: .restart, machine: 0, span: 500..<510)
        restart.restoreBackup(
            madeAt: madeAt, after: [Trouble(kind: .brokenDisk, machine: 0, span: 100..<350)])
        #expect(restart.knownUntil == knownUntil)
    }

    @Test func `the old name of a killed node delays messages only until it is declared dead`() {
        let plan = Self.plan(nodes: 2, Trouble(kind: .restart, machine: 0, span: 500..<510, isEmpty: true))
        #expect(plan.deadline(589) == 589 + 32)
        #expect(plan.deadline(591) == 591 + 17)
        #expect(plan.slots(at: 589) == 1.5 * plan.slots(at: 591))
        #expect(Self.plan().deadline(589) == 591)
    }

    @Test func `a muted end is excused only if the one AMServer beside an Alertmanager came back empty`() {
        let replacement = Trouble(kind: .restart, machine: 0, span: 500..<510, isEmpty: true)
        let muted = RangeSet(300.0..<450)
        #expect(
            Self.plan(nodes: 2, original: 1, replacement).losesMutedResolution(in: 400..<501, muted: muted))
        #expect(
            !Self.plan(nodes: 2, original: 1, replacement).losesMutedResolution(in: 400..<499, muted: muted))
        #expect(
            !Self.plan(nodes: 2, original: 1, replacement).losesMutedResolution(in: 451..<501, muted: muted))
        #expect(
            !Self.plan(nodes: 3, original: 1, replacement).losesMutedResolution(in: 400..<501, muted: muted))
    }

    @Test(arguments: [(85, 65, false), (84, 65, true), (85, 64, true)])
    func `a batch fails if too few of its messages were judged`(judged: Int, timed: Int, isTooLow: Bool) {
        var share = JudgedShare()
        for _ in 0..<JudgedShare.minRuns { share.add(judged: judged, unjudged: 100 - judged, timed: timed) }
        #expect(share.isTooLow == isTooLow)
    }
}
