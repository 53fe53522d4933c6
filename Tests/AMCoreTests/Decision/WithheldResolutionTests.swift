import AMCore
import AMTesting
import AMText
import Testing

/// When the resolution of an alert in its resolve grace is sent. `A` pages at 10 and expires at 240, so its grace
/// ends at 1,440. Alertmanager would report it at the flush at 310.
struct WithheldResolutionTests {
    static func paged(_ settings: Settings = .onCall(), with others: String...) -> EngineScene {
        var scene = EngineScene.behindPrometheus(settings, options: .withGrace(1_200))
        scene.post(["alertname": "A"], until: 240)
        for name in others { scene.fire(name, at: 0) }
        scene.advance(to: 20)
        return scene
    }

    static let closeAndPage = ["401 team -A all alerts resolved", "410 team +B first notification"]

    @Test func `a withheld resolution goes before the page of a new alert, which keeps its time`() {
        var scene = Self.paged()
        scene.fire("B", at: 400)
        #expect(scene.pages(until: 3_000) == Self.closeAndPage)
    }

    @Test func `the alerts of one group_wait share the page after a withheld resolution`() {
        var scene = Self.paged(.onCall(route: { $0.groupWait = .seconds(30) }))
        scene.fire("B", at: 420)
        scene.fire("C", at: 445)
        #expect(
            scene.pages(until: 600, after: 30) == [
                "440 team -A all alerts resolved", "450 team +B+C first notification",
            ])
    }

    @Test func `an expiry and a new alert at one flush share a message, as in Alertmanager`() {
        var scene = Self.paged()
        scene.fire("B", at: 300)
        #expect(scene.pages(until: 3_000) == ["310 team -A+B new alerts added"])
    }

    @Test func `a withheld resolution stays out of the message of a new alert beside a lasting one`() {
        var scene = Self.paged(with: "B")
        scene.fire("C", at: 400)
        #expect(
            scene.pages(until: 3_000) == [
                "410 team -A+B some alerts resolved", "410 team +B+C new alerts added",
            ])
    }

    @Test func `a posted end closes the incident beside an expired alert`() {
        var scene = Self.paged(with: "B")
        scene.resolve("B", at: 400)
        scene.fire("B", at: 500)
        #expect(
            scene.pages(until: 3_000) == [
                "410 team -A-B all alerts resolved", "510 team +B first notification",
            ])
    }

    @Test(arguments: [true, false]) func `alerts that return one by one cause no message`(sendsResolved: Bool)
    {
        var scene = Self.paged(.onCall(integration: { $0.sendResolved = sendsResolved }))
        scene.post(["alertname": "B"], until: 240)
        scene.fire("A", at: 500)
        scene.fire("B", at: 1_400)
        #expect(scene.pages(until: 3_000, after: 110) == [])
    }

    @Test func `a repeat ends no grace`() {
        var scene = Self.paged(.onCall(repeatAfter: 450), with: "B")
        let pages = scene.pages(until: 1_600)
        #expect(
            pages == [
                "510 team +B repeat interval elapsed", "1010 team +B repeat interval elapsed",
                "1510 team -A+B some alerts resolved",
            ])
    }

    /// With 250 s, the repeat is due at the first flush after the expiry.
    @Test(arguments: [250, 450] as [Int64], [true, false])
    func `an alert that a repeat has left out is named when it returns`(interval: Int64, sendsResolved: Bool)
    {
        let settings = Settings.onCall(
            repeatAfter: interval, integration: { $0.sendResolved = sendsResolved })
        var scene = Self.paged(settings, with: "B")
        let repeated = Double(interval + 60)
        scene.fire("A", at: repeated + 50)
        #expect(
            scene.pages(until: repeated + 300) == [
                "\(interval + 60) team +B repeat interval elapsed",
                "\(interval + 160) team +A+B new alerts added",
            ])
    }

    @Test func `a new alert pages although the expired one returns before the flush`() {
        var scene = Self.paged()
        scene.fire("B", at: 400)
        scene.fire("A", at: 400.5)
        #expect(
            scene.pages(until: 3_000) == [
                "401 team -A all alerts resolved", "410 team +A+B first notification",
            ])
    }

    @Test(arguments: [400.0, 400.5]) func `a new alert that comes with the return joins the incident`(
        second: Double
    ) {
        var scene = Self.paged()
        scene.fire("A", at: 400)
        scene.fire("B", at: second)
        #expect(scene.pages(until: 3_000) == ["410 team +A+B new alerts added"])
    }

    @Test func `a muted new alert ends no grace`() {
        var scene = Self.paged()
        scene.set(SilenceDraft("B", 20...9_000), at: 20)
        scene.fire("B", at: 400)
        scene.fire("A", at: 800)
        #expect(scene.pages(until: 3_000) == [])
    }

    @Test func `an alert that fails again between the end of its grace and the next flush pages`() {
        var scene = Self.paged()
        scene.fire("A", at: 1_450)
        #expect(
            scene.pages(until: 3_000) == [
                "1451 team -A all alerts resolved", "1460 team +A first notification",
            ])
    }

    @Test func `without send_resolved, the failure after a grace is notified`() {
        var scene = Self.paged(.onCall(integration: { $0.sendResolved = false }), with: "B")
        scene.fire("A", at: 2_000)
        #expect(scene.pages(until: 3_000) == ["2010 team +A+B new alerts added"])
    }

    @Test func `a withheld resolution is sent although its alert is silenced by then`() {
        var scene = Self.paged()
        scene.set(SilenceDraft("A", 400...9_000), at: 400)
        #expect(scene.pages(until: 3_000) == ["1510 team -A all alerts resolved"])
    }

    @Test func `a silenced alert pages when its silence ends after a withheld resolution`() {
        var scene = Self.paged(with: "B")
        scene.set(SilenceDraft("B", 100...600), at: 100)
        #expect(
            scene.pages(until: 3_000) == [
                "610 team -A all alerts resolved", "612 team +B first notification",
            ])
    }

    @Test func `a late report does not close the incident of an alert that was silenced meanwhile`() {
        var scene = Self.paged(with: "B")
        scene.set(SilenceDraft("B", 400...2_000), at: 400)
        #expect(scene.pages(until: 3_000) == ["2010 team -A+B some alerts resolved"])
    }

    @Test func `an alert that expired while it was muted stays out of later messages`() {
        var scene = Self.paged(with: "B")
        scene.set(SilenceDraft("A", 100...600), at: 100)
        scene.fire("C", at: 1_500)
        #expect(scene.pages(until: 3_000) == ["1510 team +B+C new alerts added"])
    }

    @Test(arguments: [true, false])
    func `the night route closes its incident before the day route takes over`(isMutedByDay: Bool) {
        var settings = Settings.onCall(route: {
            if isMutedByDay { $0.muteTimeIntervals = ["day"] } else { $0.activeTimeIntervals = ["night"] }
        })
        var night = TimeInterval()
        night.times = [.init(begin: 0, end: 8 * 60 + 10)]
        settings.timeIntervals = [
            .fromMinute(10, named: "day"), NamedTimeInterval(name: "night", elements: [night]),
        ]
        var scene = Self.paged(settings)
        #expect(scene.pages(until: 3_000) == ["510 team -A all alerts resolved"])
    }

    @Test func `the night route closes its incident just after a restart too`() {
        var settings = Settings.onCall(route: { $0.muteTimeIntervals = ["day"] })
        settings.timeIntervals = [.fromMinute(10, named: "day")]
        var scene = Self.paged(settings)
        scene.advance(to: 495)
        scene.restart(.withGrace(1_200))
        scene.advance(to: 600)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A"])
    }

    /// The restart forgets when `A` returned.
    @Test func `another alert's end does not close the incident of an alert that is back`() {
        var scene = Self.paged()
        scene.post(["alertname": "B"], until: 240)
        scene.advance(to: 400)
        scene.fire("A", at: 400)
        scene.resolve("B", at: 400)
        scene.restart(.withGrace(1_200))
        scene.advance(to: 900)
        #expect(scene.notifications.filter { $0.at >= 400 }.map(\.notification.names) == ["+A-B"])
    }

    @Test func `another alert's end goes with the withheld resolution, and not with the page`() {
        var scene = Self.paged(with: "B")
        scene.resolve("B", at: 390)
        scene.fire("C", at: 400)
        #expect(scene.attempts(until: 600) == ["10 +A+B", "410 -A-B", "412 +C"])
    }

    @Test(arguments: [true, false])
    func `a muted end closes a pager's incident unless that is turned off`(isOn: Bool) {
        var scene = EngineScene(
            .onCall(
                steps: [.to("backup", after: 9_000)],
                integration: { ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, isOn) }), firing: "A")
        scene.set(SilenceDraft("A", 50...9_000), at: 50)
        scene.resolve("A", at: 100)
        #expect(scene.pages(until: 600) == (isOn ? ["110 team -A all alerts resolved"] : []))
    }

    static var pager: Settings {
        .onCall(
            steps: [.to("backup", after: 9_000)],
            integration: { ($0.opensIncidents, $0.notifyResolvedWhenMuted) = (true, true) })
    }

    @Test func `an end that is repeated during its notification stays out of the next page`() throws {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 100)
        scene.respond = { _ in nil }
        scene.advance(to: 111)
        scene.post(["alertname": "A"], from: 0, until: 100)
        let sent = try #require(scene.notifications.last).notification
        scene.turn([.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 1))])
        scene.fire("B", at: 150)
        #expect(scene.attempts(until: 215).map { $0.split(separator: " ")[1] } == ["+A", "-A", "+B"])
    }

    /// The day begins at 600. The last flush of the night is due at 590, within the `group_wait` of `B`.
    @Test func `a new alert just before the day does not keep the night's incident open`() {
        var settings = Settings.onCall(route: {
            ($0.muteTimeIntervals, $0.groupWait) = (["day"], .seconds(90))
        })
        settings.timeIntervals = [.fromMinute(10, named: "day")]
        var scene = Self.paged(settings)
        scene.fire("B", at: 580)
        #expect(scene.attempts(until: 900) == ["90 +A", "590 -A"])
    }

    @Test func `a flush that is due during group_wait does not bring the resolution forward`() {
        var scene = Self.paged(.onCall(route: { $0.groupWait = .seconds(90) }))
        scene.fire("B", at: 580)
        #expect(scene.attempts(until: 900) == ["90 +A", "660 -A", "670 +B"])
    }

    @Test(arguments: [true, false])
    func `an earlier silence does not hide a failure that begins under a later one`(hasEarlier: Bool) {
        var scene = Self.paged()
        if hasEarlier { scene.set(SilenceDraft("A", 20...100), at: 20) }
        scene.set(SilenceDraft("A", 450...2_000), at: 450)
        scene.fire("A", at: 600)
        #expect(scene.attempts(until: 3_000) == ["10 +A", "2010 -A", "2012 +A"])
    }

    /// The sender repeats the end of `A`, which brings it back into the group.
    @Test(arguments: [140, 9_000])
    func `a stored end does not delay the closing for an end that is posted after a restart`(
        mutedUntil: Int64
    ) {
        var scene = EngineScene(Self.pager, firing: "A", "B")
        scene.set(SilenceDraft("A", 50...mutedUntil), at: 50)
        scene.resolve("A", at: 100)
        scene.advance(to: 150)
        scene.post(["alertname": "A"], from: 0, until: 100)
        scene.restart(after: 5)
        scene.resolve("B", at: 160)
        scene.fire("C", at: 250)
        #expect(scene.attempts(until: 400).map { $0.suffix(2) } == ["+B", "-B", "+C"])
    }

    @Test func `a job that expires under a silence after a restart pages again`() {
        var scene = EngineScene(Self.pager)
        scene.post(["alertname": "A"], until: 240)
        scene.set(SilenceDraft("A", 100...400), at: 100)
        scene.restart(after: 5)
        scene.fire("A", at: 600)
        #expect(scene.attempts(until: 900).map { $0.split(separator: " ")[1] } == ["+A", "+A"])
    }

    @Test(arguments: [245.0, 700], [false, true])
    func `an earlier silence does not make a return a new incident`(second: Double, restarts: Bool) {
        var scene = Self.paged()
        scene.set(SilenceDraft("A", 20...100), at: 20)
        scene.advance(to: 200)
        if restarts { scene.restart(.withGrace(1_200)) }
        scene.fire("A", at: second)
        #expect(scene.pages(until: 3_000) == [])
    }

    /// `team` has a group for each name, and `all` one for everything.
    private static var withWideRoute: Settings {
        var settings = Settings.onCall()
        var (wide, narrow) = (settings.route, settings.route)
        (wide.receiver, wide.continues, narrow.groupBy) = ("all", true, .names(["alertname"]))
        settings.route.children = [wide, narrow]
        return settings
    }

    @Test func `the grace ends only in the group that has the news`() {
        var scene = Self.paged(Self.withWideRoute)
        scene.fire("B", at: 400)
        scene.fire("A", at: 700)
        #expect(
            scene.pages(until: 3_000).filter { $0.contains("team") } == ["410 team +B first notification"])
    }

    @Test func `a peer's resolution in one group leaves the grace in the others`() {
        var scene = ClusterScene(Self.withWideRoute, count: 2) { $1.cluster?.sharesAlerts = true }
        scene.generatorURL = .prometheusURL
        for (second, name, end) in [(20.0, "A", 100.0), (200, "B", 9_000)] {
            scene.run(to: second)
            scene.post(["alertname": name], until: end, to: [0, 1])
        }
        scene.run(to: 400)
        let sent = scene.notifications.map(\.notification)
        #expect(sent.filter { $0.receiver == "all" }.map(\.names) == ["+A", "-A", "+B"])
        #expect(sent.filter { $0.receiver == "team" }.map(\.names) == ["+A", "+B"])
    }

    /// The first node dies before the new alert, or between the resolution and the page.
    @Test(.long, arguments: [nil, 199, 205] as [Double?])
    func `a cluster sends the resolution and the page once`(death: Double?) {
        var scene = ClusterScene(.onCall(), count: 3) { $1.cluster?.sharesAlerts = true }
        scene.generatorURL = .prometheusURL
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 100, to: [0, 1, 2])
        scene.run(to: 199)
        if death == 199 { scene.kill(0) }
        scene.run(to: 200)
        scene.post(["alertname": "B"], until: 9_000, to: death == 199 ? [1, 2] : [0, 1, 2])
        scene.run(to: 205)
        if death == 205 { scene.kill(0) }
        scene.run(to: 228)
        let names = scene.notifications.map(\.notification.names)
        scene.run(to: 400)
        #expect(names == ["+A", "-A", "+B"] && scene.notifications.count == 3)
    }

    @Test func `a withheld resolution goes first just after a restart too`() {
        var scene = Self.paged()
        scene.advance(to: 395)
        scene.restart(.withGrace(1_200))
        scene.fire("B", at: 400)
        #expect(scene.pages(until: 3_000) == Self.closeAndPage)
    }

    /// The server is down from 200 to 300. Senders then have 135 seconds to repeat their alerts.
    @Test(arguments: [330.0, 500])
    func `an alert that expired during a restart of the server holds no incident open`(
        end: Double
    ) {
        var scene = Self.paged(with: "B")
        scene.advance(to: 200)
        scene.restart(after: 100)
        scene.resolve("B", at: end)
        scene.fire("B", at: 700)
        scene.advance(to: 800)
        let names = scene.notifications.map(\.notification.names)
        #expect(names == ["+A+B", "+A-B", "-A", "+B"])
    }

    /// The service takes four seconds to respond.
    @Test func `a page keeps its distance from the resolution that goes before it`() throws {
        var scene = Self.paged(.onCall(route: { $0.groupWait = .zero }))
        scene.respond = { $0.names == "-A" ? nil : .delivered(keep: nil) }
        scene.fire("B", at: 390)
        scene.advance(to: 395)
        let resolution = try #require(scene.notifications.last).notification
        scene.turn([.delivered(DeliveryOutcome(id: resolution.id, result: .delivered(keep: nil), seconds: 4))]
        )
        #expect(scene.attempts(until: 500) == ["0 +A", "391 -A", "397 +B"])
    }

    /// A flush has ten seconds, and the service takes six for each message.
    @Test func `a page after a slow resolution has the time of a whole flush`() throws {
        var scene = Self.paged(.onCall(route: { ($0.groupWait, $0.groupInterval) = (.zero, .seconds(10)) }))
        scene.respond = { _ in nil }
        scene.fire("B", at: 391)
        for second in [398.0, 406] {
            scene.advance(to: second)
            let sent = try #require(scene.notifications.last).notification
            scene.turn([.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 6))])
        }
        #expect(scene.attempts(until: 500) == ["0 +A", "392 -A", "400 +B"] && scene.cancelled.isEmpty)
    }

    @Test func `a rejected resolution does not hold the page back`() {
        var scene = Self.paged()
        scene.respond = {
            $0.names == "-A" ? .failed(text: "400", retry: false, reason: .other) : .delivered(keep: nil)
        }
        scene.fire("B", at: 400)
        #expect(scene.attempts(until: 3_000) == ["10 +A", "401 -A", "410 -A+B"])
    }

    @Test(arguments: [true, false], [0, 5] as [Int64])
    func `a resolution that keeps failing holds a page back for one flush`(hangs: Bool, pause: Int64) {
        var scene = Self.paged(.onCall(integration: { $0.pause = .seconds(pause) }))
        let failure: DeliveryOutcome.Result? = hangs ? nil : .failed(text: "500", retry: true, reason: .other)
        scene.respond = { $0.names == "-A" ? failure : .delivered(keep: nil) }
        scene.fire("B", at: 400)
        scene.advance(to: 3_000)
        let pages = scene.notifications.filter { $0.notification.names.contains("B") }
        #expect(
            pages.map(\.notification.names) == ["-A+B"] && pages.allSatisfy { (500...515).contains($0.at) })
    }

    @Test(arguments: [430.0, 509, 650]) func `an outage of the service costs no page`(end: Double) {
        var scene = Self.paged()
        scene.respond = { _ in .failed(text: "503", retry: true, reason: .other) }
        scene.fire("B", at: 400)
        scene.advance(to: end)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 900)
        #expect(scene.notifications.filter { $0.at > end }.map(\.notification.names) == ["-A", "+B"])
    }

    @Test func `an alert pages when it returns after its resolution had no response`() {
        var scene = Self.paged(with: "B")
        scene.respond = { _ in nil }
        scene.resolve("B", at: 400)
        scene.fire("A", at: 450)
        scene.respond = { _ in .delivered(keep: nil) }
        #expect(scene.attempts(until: 700).last?.contains("+A") == true)
    }

    @Test func `an integration with a pause gets the resolution and the page in order`() {
        var scene = Self.paged(.onCall(integration: { $0.pause = .seconds(20) }))
        scene.fire("B", at: 400)
        #expect(scene.attempts(until: 3_000) == ["10 +A", "401 -A", "421 +B"])
    }
}

extension NamedTimeInterval {
    /// It lasts from this minute of a scene until midnight.
    static func fromMinute(_ minute: Int, named name: String) -> NamedTimeInterval {
        var hours = TimeInterval()
        hours.times = [.init(begin: 8 * 60 + minute, end: 24 * 60)]
        return NamedTimeInterval(name: name, elements: [hours])
    }
}
