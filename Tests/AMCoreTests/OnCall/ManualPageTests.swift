import AMBytes
import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

extension EngineScene {
    fileprivate func pageRoute(
        _ requestID: String, to target: String = "rota", by identity: String = "user:support"
    ) -> PageRoute {
        let id = PageSender(identity: identity).pageID(forRequest: requestID)
        return PageRoute(to: target, pageID: id, in: value.view(), at: now.wall)
    }

    @discardableResult
    fileprivate mutating func page(
        _ requestID: String, to target: String = "rota", by identity: String = "user:support",
        at second: Double
    ) -> Reply? {
        advance(to: second)
        let page = PageRequest(
            labels: pageRoute(requestID, to: target, by: identity).labels, summary: "Help", link: "",
            by: PageSender(identity: identity), named: identity)
        let id = request()
        turn([.page(page, id)])
        return replies[id]
    }

    fileprivate var storedPages: [StoredPage] { StoredPage.all(in: value.view().alerts, value.view().labels) }

    fileprivate mutating func resolvePages(at second: Double) {
        advance(to: second)
        turn([.resolve(Resolution(of: storedPages.map(\.alert), by: "me"), request())])
    }

    fileprivate func isInhibited(_ name: String) -> Bool {
        let view = value.view()
        var reader = StatusReader(view, at: now.wall)
        return view.select(AlertQuery(), at: now.wall).contains { slot in
            view.alerts[slot].map { view.labels.set($0.labels)["alertname"] } == name
                && reader.status(of: slot).inhibitedBy != nil
        }
    }
}

struct ManualPageTests {
    private static let day: Double = 86_400

    private static func matchers(_ text: String) throws -> [Matcher] {
        try MatcherParser(dialect: .fallback).parseList(text, origin: .config).result.get()
    }

    private static func settings(inhibiting target: String? = nil) throws -> Settings {
        var settings = Settings.onCall(
            repeatAfter: 1_000_000, steps: [.to("backup", after: 50)], route: { $0.receiver = "rota" })
        if let target {
            settings.inhibitRules = [
                InhibitRule(
                    source: try matchers("severity=critical"), target: try matchers(target), equal: ["team"])
            ]
        }
        return settings
    }

    @Test func `a page escalates, and a second one notifies while the first is acknowledged`() throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        scene.acknowledge("ManualPage", 70...1_000)
        scene.page("2", at: 80)
        let sent = scene.pages(until: 170, after: -1).map {
            $0.split(separator: " ").prefix(2).joined(separator: " ")
        }
        #expect(sent == ["0 one", "50 backup", "80 one", "130 backup"])
    }

    @Test(arguments: [1, 3_600, 80_000] as [Double], [false, true])
    func `a retry neither extends a page nor raises a resolved one`(delay: Double, isResolved: Bool) throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        if isResolved { scene.resolvePages(at: 20) }
        let before = scene.storedPages.map(\.alert.times.endsAt)
        scene.advance(to: 20 + min(delay, 3_600))
        scene.restart(after: 20 + delay - scene.seconds)
        #expect(scene.page("1", at: 20 + delay) == .done)
        #expect(scene.storedPages.map(\.alert.times.endsAt) == before)
    }

    @Test func `the rate limit holds for each sender, also for resolved pages, and ends with its window`()
        throws
    {
        var scene = EngineScene(try Self.settings())
        for number in 0..<ManualPage.maxPerWindow { scene.page("\(number)", at: Double(number)) }
        scene.resolvePages(at: 30)
        let rejection = "too many pages: the limit for one sender is 20 in 10m; try again in 1m1s"
        #expect(scene.page("late", at: 540) == .refused(rejection))
        #expect(scene.page("late", by: "token:support", at: 540) == .done)
        #expect(scene.page("late", at: 601) == .done)
    }

    @Test func `a page inhibits nothing, also after a restart or a reload, unlike an alert of its name`()
        throws
    {
        var scene = EngineScene(try Self.settings(inhibiting: "alertname=Slow"))
        scene.fire("Slow", at: 0)
        scene.page("1", at: 0)
        #expect(!scene.isInhibited("Slow"))
        scene.restart()
        #expect(!scene.isInhibited("Slow"))
        scene.turn([.reload(try Self.settings(inhibiting: "alertname=~S.*"), generation: 1)])
        #expect(!scene.isInhibited("Slow"))
        scene.post(["alertname": "ManualPage", "severity": "critical"])
        #expect(scene.isInhibited("Slow"))
    }

    @Test(arguments: [
        ("alertname=~.+", "", false), ("alertname=ManualPage", "", true),
        ("alertname=ManualPage", "db", false), ("amserver_on_call=rota", "", true),
        ("alertname=~Slow|ManualPage", "", true),
        ("alertname!=Down", "", false), ("alertname!~D.*,severity=critical", "", false),
    ])
    func `only a rule that addresses pages inhibits one, and its preview says so`(
        target: String, team: String, isInhibited: Bool
    ) throws {
        var scene = EngineScene(try Self.settings(inhibiting: target))
        scene.post(
            LabelSet(
                [Label("alertname", "Down"), Label("severity", "critical"), Label("team", team)].filter {
                    !$0.value.isEmpty
                }))
        let preview = PagePreview(scene.pageRoute("1"), in: scene.value.view(), at: scene.now.wall)
        scene.page("1", at: 0)
        #expect(scene.isInhibited("ManualPage") == isInhibited)
        #expect(preview.pages.isEmpty == isInhibited)
        #expect(preview.obstacles.isEmpty != isInhibited)
    }

    /// The page does not match the source, so it is not exempt as an alert on both sides of the rule.
    @Test func `a rule that inhibits all names leaves pages alone`() throws {
        var settings = try Self.settings()
        settings.inhibitRules = [
            InhibitRule(
                source: try Self.matchers("alertname=Maintenance"),
                target: try Self.matchers("alertname=~.+"), equal: [])
        ]
        var scene = EngineScene(settings, firing: "Maintenance", "Slow")
        scene.page("1", at: 0)
        #expect(scene.isInhibited("Slow") && !scene.isInhibited("ManualPage"))
    }

    @Test(arguments: [GroupBy.names([]), .names(["severity"]), .all])
    func `a page leaves at once and alone on each of its routes, and a restart does not repeat it`(
        groupBy: GroupBy
    ) throws {
        var settings = Settings.onCall(route: { $0.groupBy = groupBy })
        settings.route.children = ["all", "rota"].map {
            var route = settings.route
            (route.receiver, route.continues) = ($0, true)
            return route
        }
        var scene = EngineScene(settings)
        scene.post(["alertname": "A", "severity": "critical"])
        scene.page("1", at: 20)
        scene.page("2", at: 21)
        scene.advance(to: 30)
        scene.restart()
        let expected = ["20 all", "20 one", "21 all", "21 one"].map { $0 + " +ManualPage first notification" }
        #expect(scene.pages(until: 200).sorted() == expected)
        let last = try #require(scene.notifications.last?.notification)
        #expect(last.groupLabels == groupBy.groupLabels(of: last.alerts[0].labels))
    }

    @Test(arguments: [
        ("severity=critical", false), ("severity=~.+,alertname!=A,amserver_on_call!~b.*", false),
        ("alertname=~Manual.*", false), ("alertname=~.+", false), ("alertname=~.+,severity=critical", false),
        ("alertname=~.+,amserver_on_call=rota", true), ("alertname=~A|ManualPage", true),
        ("alertname=ManualPage", true),
        ("amserver_on_call=rota,severity=critical", true),
        ("__amserver_page__=~.+", true), ("alertname=ManualPage,team=db", false),
    ])
    func `only a silence that addresses pages mutes one, whichever comes first`(text: String, mutes: Bool)
        throws
    {
        var scene = EngineScene(try Self.settings())
        var draft = SilenceDraft("", 0...1_000)
        draft.matchers = try Self.matchers(text).map { .init(name: $0.name, value: $0.value, op: $0.op) }
        scene.page("1", at: 0)
        scene.set(draft, at: 20)
        let preview = PagePreview(scene.pageRoute("2"), in: scene.value.view(), at: scene.now.wall)
        scene.page("2", at: 30)
        #expect(scene.pages(until: 60).count == (mutes ? 0 : 2))
        #expect(preview.obstacles.isEmpty != mutes)
    }

    @Test func `an acknowledgement by borrowed labels holds a page until it becomes a silence`() throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        var draft = SilenceDraft("", 20...1_000, SilenceDraft.acknowledging)
        draft.matchers = [.init(name: "severity", value: "critical", op: .equal)]
        draft.id = scene.set(draft, at: 20)
        #expect(scene.pages(until: 100) == [])
        draft.annotations = ["ticket": "1"]
        scene.set(draft, at: 100)
        #expect(scene.pages(until: 290).contains { $0.contains("backup +ManualPage") })
    }

    @Test(arguments: [("backup", ["20 backup", "90 all"]), ("two", ["20 two"])])
    func `an implicit route has only the steps of its target, also after a restart and a reload`(
        target: String, expected: [String]
    ) throws {
        var settings = try Self.settings()
        settings.stepsByReceiver = ["backup": [.to("all", after: 70)]]
        var scene = EngineScene(settings)
        scene.page("1", to: target, at: 20)
        scene.advance(to: 30)
        scene.restart()
        settings.route.children = [Route(receiver: "team")]
        scene.turn([.reload(settings, generation: 1)])
        #expect(
            scene.pages(until: 250).map { $0.split(separator: " ").prefix(2).joined(separator: " ") }
                == expected)
    }

    @Test(arguments: [(86_000, 2), (86_380, 1), (90_000, 0)] as [(Int64, Int)])
    func `no notification is promised after the end of a page`(mutedUntil: Int64, count: Int) throws {
        var scene = EngineScene(try Self.settings())
        scene.set(SilenceDraft("ManualPage", 0...mutedUntil), at: 0)
        let preview = PagePreview(scene.pageRoute("1"), in: scene.value.view(), at: scene.now.wall)
        scene.page("1", at: 0)
        let status = PageStatus(scene.storedPages[0], in: scene.value.view(), at: scene.now.wall)
        #expect(
            [preview.pages.count, status.pages.count, scene.forecast.pages.count] == [count, count, count])
    }

    @Test func `a page is no beat`() throws {
        var settings = try Self.settings()
        settings.heartbeats = [
            Heartbeat(
                name: "prometheus", matchers: try Self.matchers("severity=critical"), timeout: .seconds(200))
        ]
        var scene = EngineScene(settings)
        scene.page("1", at: 150)
        #expect(scene.pages(until: 300).contains { $0.contains("+HeartbeatMissing") })
    }

    @Test(arguments: [nil, 1_000...2_000, 86_000...86_390, 86_000...90_000] as [ClosedRange<Double>?])
    func `a page fires for a day and then times out, whenever the server is down`(
        downtime: ClosedRange<Double>?
    ) throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.resolveGrace = .hours(2)
        options.limits.aliveInterval = .minutes(10)
        var settings = try Self.settings()
        settings.route.groupInterval = .hours(1)
        var scene = EngineScene(settings, options: options)
        scene.page("1", at: 0)
        if let downtime {
            scene.advance(to: downtime.lowerBound)
            scene.restart(after: downtime.upperBound - downtime.lowerBound)
            options.dispatchAt = scene.now.steady
            scene.restart(options)
        }
        scene.advance(to: max(scene.seconds, Self.day - 1))
        let life = scene.storedPages.map { scene.value.view().life(of: $0.alert.times, at: scene.now.wall) }
        #expect(life == [scene.seconds < Self.day ? .firing : .resolved])
        scene.advance(to: max(scene.seconds, Self.day) + 601)
        #expect(scene.value.view().select(AlertQuery(), at: scene.now.wall).isEmpty)
        scene.advance(to: scene.seconds + 3_600)
        let last = scene.notifications.last?.notification.alerts.first
        #expect(last?.annotations[EndAnnotation.cause] == "timed out")
    }

    @Test func `the limits on alerts drop no page`() throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.totalAlertLimit, options.perAlertnameLimit) = (1, 1)
        var scene = EngineScene(try Self.settings(), options: options)
        for id in ["1", "2"] { scene.page(id, at: 0) }
        #expect(scene.notifications.count == 2)
    }

    @Test(.long) func `all senders together have 10,000 pages in a day`() throws {
        var scene = EngineScene(try Self.settings())
        let others = (1..<10_000).map {
            PlainAlert(
                labels: ["alertname": "ManualPage", ManualPage.idLabel: "\($0)"], startsAt: scene.wall(0),
                endsAt: scene.wall(0))
        }
        scene.turn([.alerts(AlertBatch(alerts: others, now: scene.now.wall), scene.request())])
        #expect(scene.page("1", at: 0) == .done)
        let rejection = "too many pages: all senders together have sent 10000 within a day"
        #expect(scene.page("2", at: 0) == .refused(rejection))
    }

    @Test func `a resolved page is forgotten after a day`() throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        scene.resolvePages(at: 20)
        scene.advance(to: 200)
        scene.restart(after: Self.day)
        scene.advance(to: scene.seconds + 2_000)
        #expect(scene.storedPages.isEmpty)
    }

    @Test(
        arguments: [["alertname": "ManualPage"], ["alertname": "Disk", ManualPage.idLabel: "1"]] as [LabelSet]
    )
    func `an alert with only the name or the ID of a page is an ordinary one`(labels: LabelSet) throws {
        var scene = EngineScene(try Self.settings())
        scene.post(labels)
        #expect(scene.storedPages.isEmpty)
        #expect(try Self.matchers("alertname=~.+").mutes(labels) && !Self.matchers("team=db").mutes(labels))
    }

    @Test func `a page on an implicit route is critical`() throws {
        #expect(
            try EngineScene(Self.settings()).pageRoute("1", to: "backup").labels["severity"] == "critical")
    }

    @Test func `the sender sees only the receivers that have got the page`() throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        let status = PageStatus(scene.storedPages[0], in: scene.value.view(), at: scene.now.wall)
        #expect(status.deliveries.map(\.integration.receiver) == ["one"])
    }

    /// What has happened before the page at second 130.
    enum Before: CaseIterable { case nothing, firing, acknowledged, resolved, silenced, overridden }

    @Test(arguments: Before.allCases)
    func `the preview has the first notification of each receiver`(before: Before) throws {
        var scene = EngineScene(try Self.settings())
        if [.firing, .acknowledged, .resolved].contains(before) { scene.fire("A", at: 0) }
        switch before {
        case .nothing, .firing: break
        case .acknowledged: scene.acknowledge("A", 20...10_000)
        case .resolved: scene.resolve("A", at: 120)
        case .silenced: scene.set(SilenceDraft("ManualPage", 0...500), at: 0)
        case .overridden:
            var draft = SilenceDraft("", 0...10_000, [SilenceAnnotation.override: "two"])
            draft.matchers = [.init(name: Override.receiverLabel, value: "rota", op: .equal)]
            scene.set(draft, at: 0)
        }
        scene.advance(to: 130)
        let preview = PagePreview(scene.pageRoute("1"), in: scene.value.view(), at: scene.now.wall)
        scene.page("1", at: 130)
        scene.advance(to: 1_000)
        var listed = Set<String>()
        let sent = scene.notifications.filter {
            $0.at >= 130 && $0.notification.page.contains("+ManualPage")
                && listed.insert($0.notification.receiver).inserted
        }
        let expected = sent.prefix(2).map { "\(Int($0.at)) \($0.notification.receiver)" }
        let promised = preview.pages.map {
            "\(Int(($0.dueAt - scene.wall(0)).inSeconds)) \($0.integration.receiver)"
        }
        #expect(promised == expected)
        #expect(preview.obstacles.isEmpty == (before != .silenced))
    }

    @Test(arguments: [
        ("on my way", "on my way"), ("on my way (acknowledged with the link)", "on my way"),
        ("Acknowledged", ""),
    ])
    func `the sender sees what the person who acknowledged wrote`(comment: String, shown: String) throws {
        var scene = EngineScene(try Self.settings())
        scene.page("1", at: 0)
        var draft = SilenceDraft("ManualPage", 5...900, SilenceDraft.acknowledging)
        draft.comment = comment
        scene.set(draft, at: 5)
        #expect(PageStatus(scene.storedPages[0], in: scene.value.view(), at: scene.now.wall).comment == shown)
    }
}
