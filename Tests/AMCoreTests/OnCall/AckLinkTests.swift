import AMCore
import AMText
import Testing

extension EngineScene {
    /// What the link of a notification finds now.
    fileprivate func linked(_ position: Int = 0) throws -> LinkedAlerts {
        let (at, sent) = notifications[position]
        return LinkedAlerts(try #require(AckLink(sent, sentAt: wall(at))), in: value.view(), at: now.wall)
    }

    /// Presses the button of a link. Times are in seconds of the scene.
    @discardableResult
    fileprivate mutating func press(_ position: Int = 0, _ span: ClosedRange<Double>) throws -> String {
        advance(to: span.lowerBound)
        let draft = try linked(position).draft(
            by: "me", from: now.wall, until: wall(span.upperBound), sizeLimit: value.options.maxSilenceSize)
        return set(try #require(draft), at: span.lowerBound)
    }

    /// The names and instances of the alerts that readers show as acknowledged.
    fileprivate var held: [String] {
        let view = value.view()
        var reader = StatusReader(view, at: now.wall)
        return view.alerts.indices.compactMap { slot -> String? in
            guard let alert = view.alerts[slot], reader.status(of: slot).acknowledgedBy != nil else {
                return nil
            }
            return view.labels.set(alert.labels).labels.map(\.value).joined(separator: " ")
        }.sorted()
    }

    fileprivate mutating func fire(on host: String, from start: Double = 0) {
        post(["alertname": "A", "host": host], from: start, until: 1_000_000)
    }

    fileprivate mutating func silence(host: String, _ span: ClosedRange<Int64>) {
        var draft = SilenceDraft("A", span)
        draft.matchers.append(.init(name: "host", value: host, op: .equal))
        set(draft, at: Double(span.lowerBound))
    }

    fileprivate var lists: [Int] {
        disk.silences.values.compactMap { $0.annotations["amserver_ack_alerts"]?.split(separator: ",").count }
            .sorted()
    }
}

struct AckLinkTests {
    /// With a route of its own for one host.
    private static func settings(apart host: String, steps: [EscalationStep] = []) throws -> Settings {
        var settings = Settings.onCall()
        var child = settings.route
        child.receiver = "one"
        child.matchers = [try Matcher(name: "host", op: .equal, value: host)]
        child.escalation = steps
        settings.route.children = [child]
        return settings
    }

    private static func scene(_ hosts: String..., settings: Settings = .onCall()) -> EngineScene {
        var scene = EngineScene(settings)
        for host in hosts { scene.fire(on: host) }
        return scene
    }

    @Test func `it holds the new alerts of a message whose delivery was not confirmed`() throws {
        var scene = EngineScene(.onCall())
        scene.fire(on: "one")
        scene.advance(to: 50)
        scene.fire(on: "two", from: 50)
        scene.respond = { _ in nil }
        try scene.press(1, 115...900)
        #expect(scene.held == ["A one", "A two"])
    }

    @Test func `a link leaves out another team's alert of the same name, also after a restart`() throws {
        let settings = try Self.settings(apart: "db", steps: [.to("backup", after: 100)])
        var scene = Self.scene("web1", "web2", "db", settings: settings)
        scene.advance(to: 20)
        try scene.press(
            try #require(scene.notifications.firstIndex { $0.notification.receiver == "team" }), 20...900)
        #expect(scene.held == ["A web1", "A web2"])
        scene.restart(after: 5)
        #expect(scene.held == ["A web1", "A web2"])
        #expect(scene.value.view().acknowledgedCount(at: scene.now.wall) == 2)
        #expect(scene.pages(until: 800) == ["110 backup +A not acknowledged"])
    }

    @Test(arguments: [30.0, 70])
    func `a link leaves out an alert that was muted, whenever its silence ends`(pressedAt: Double) throws {
        var scene = Self.scene("web1", "web2", "web3")
        scene.silence(host: "web3", 0...50)
        try scene.press(0, pressedAt...900)
        #expect(scene.held == ["A web1", "A web2"])
        #expect(scene.pages(until: 800) == ["110 team ~A~A+A new alerts added"])
    }

    @Test func `a link leaves out an old alert that arrived after its message`() throws {
        var scene = Self.scene("web1", "web2")
        scene.advance(to: 20)
        scene.fire(on: "web3")
        #expect(try scene.linked().newerCount == 1)
        try scene.press(0, 20...900)
        #expect(scene.held == ["A web1", "A web2"])
    }

    @Test(arguments: [20.0, 300])
    func `when its alerts are over, a link does not fall back on one that was always muted`(at: Double) throws
    {
        var scene = Self.scene("web1", "web2")
        scene.silence(host: "web2", 0...900)
        scene.advance(to: 20)
        scene.post(["alertname": "A", "host": "web1"], until: 20)
        scene.advance(to: at)
        #expect(try scene.linked().absence == .othersFire)
    }

    @Test func `a link holds all that it counts if its message is not in the log`() throws {
        var scene = Self.scene("web1", "web2")
        scene.respond = { _ in .failed(text: "timeout", retry: false, reason: .other) }
        try scene.press(0, 20...900)
        #expect(scene.held == ["A web1", "A web2"])
    }

    /// The group is reported as resolved at 100, and fires again with the same alert or another one.
    @Test(arguments: ["web1", "web2"], [100.5, 101.5])
    func `the end of the previous incident is not taken for a link's message`(host: String, start: Double)
        throws
    {
        for (sendsResolved, isConfirmed) in [(true, true), (true, false), (false, true), (false, false)] {
            let settings = Settings.onCall(
                integration: { $0.sendResolved = sendsResolved }, route: { $0.groupWait = .zero })
            var scene = Self.scene("web1", settings: settings)
            scene.advance(to: 20)
            scene.post(["alertname": "A", "host": "web1"], until: 20)
            scene.advance(to: start)
            if !isConfirmed { scene.respond = { _ in nil } }
            scene.fire(on: host, from: start)
            scene.advance(to: 105)
            #expect(scene.notifications.last?.0 == start)
            #expect(try scene.linked(0).absence == .othersFire)
            try scene.press(scene.notifications.count - 1, 105...900)
            #expect(scene.held == ["A \(host)"])
        }
    }

    @Test func `alerts are resolved if their end is reported in the second of the link`() throws {
        let settings = Settings.onCall(route: { $0.groupInterval = .milliseconds(500) })
        var scene = Self.scene("web1", settings: settings)
        scene.advance(to: 10.25)
        scene.post(["alertname": "A", "host": "web1"], until: 10.25)
        scene.advance(to: 20)
        #expect(scene.notifications.map(\.0) == [10, 10.5])
        #expect(try scene.linked().absence == .resolved)
    }

    @Test func `a second press adds what was notified meanwhile`() throws {
        var scene = Self.scene("web1", "web2", "web3")
        scene.silence(host: "web3", 0...50)
        let id = try scene.press(0, 20...900)
        #expect(try scene.press(0, 120...2_000) == id)
        #expect(scene.held == ["A web1", "A web2", "A web3"])
        #expect(scene.lists == [3])
    }

    @Test func `an earlier link does not extend the hold on a later alert`() throws {
        var scene = Self.scene("web1", "web2")
        scene.advance(to: 20)
        scene.fire(on: "web3", from: 20)
        try scene.press(1, 120...200)
        try scene.press(0, 130...900)
        scene.advance(to: 300)
        #expect(scene.held == ["A web1", "A web2"])
    }

    /// One of two senders ends the second incident of web1 by mistake, before any message has it.
    @Test func `a later link does not make an acknowledgement hold an incident that nobody saw`() throws {
        var scene = Self.scene("web1", "web2")
        try scene.press(0, 20...900)
        scene.post(["alertname": "A", "host": "web1"], until: 20)
        scene.advance(to: 100)
        scene.fire(on: "web1", from: 100)
        scene.advance(to: 101)
        scene.fire(on: "web3", from: 101)
        scene.post(["alertname": "A", "host": "web1"], from: 100, until: 101)
        // The latest message is read after the flush that reports web3.
        scene.advance(to: 111)
        try scene.press(scene.notifications.count - 1, 112...900)
        scene.fire(on: "web1", from: 100)
        #expect(scene.held == ["A web2", "A web3"])
    }

    /// The second incident of web1 begins at 100, but the node hears of it only after the press.
    @Test func `a later link does not make an acknowledgement hold an alert that the node lacks`() throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(5)
        options.limits.resolvedResendWait = .zero
        var scene = EngineScene(.onCall(), options: options)
        for host in ["web1", "web2"] { scene.fire(on: host) }
        try scene.press(0, 20...900)
        scene.post(["alertname": "A", "host": "web1"], until: 20)
        scene.advance(to: 101)
        scene.fire(on: "web3", from: 101)
        scene.advance(to: 120)
        try scene.press(scene.notifications.count - 1, 120...900)
        scene.fire(on: "web1", from: 100)
        #expect(scene.held == ["A web2", "A web3"])
    }

    @Test(arguments: [(501, 0, 2), (60, 700, 3)])
    func `a long list is split, and a second press extends each part`(count: Int, size: Int, parts: Int)
        throws
    {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.maxSilenceSize = size
        var scene = EngineScene(.onCall(), options: options)
        for host in 0..<count { scene.fire(on: "web\(host)") }
        try scene.press(0, 20...50)
        try scene.press(0, 30...900)
        #expect(scene.held.count == count)
        #expect(scene.lists.count == parts)
        #expect(scene.lists.reduce(0, +) == count)
        #expect(Set(scene.disk.silences.values.map(\.endsAt)) == [scene.wall(900)])
    }

    @Test func `no part is stored unless all are`() throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.maxSilenceSize, options.maxSilences) = (700, 2)
        var scene = EngineScene(.onCall(), options: options)
        for host in 0..<60 { scene.fire(on: "web\(host)") }
        #expect(try scene.press(0, 20...50).hasPrefix("exceeded maximum number of silences"))
        #expect(scene.disk.silences.isEmpty)
    }

    @Test func `an acknowledgement without a list holds what it matches, and no link extends it`() throws {
        var scene = Self.scene("web1", "web2", "db", settings: try Self.settings(apart: "db"))
        var old = SilenceDraft("A", 20...100, ["amserver_ack": scene.wall(0).rfc3339Nano()])
        old.comment = "Acknowledged with the link in a notification."
        scene.set(old, at: 20)
        #expect(scene.held.count == 3)
        try scene.press(
            try #require(scene.notifications.firstIndex { $0.notification.receiver == "team" }), 30...900)
        scene.advance(to: 200)
        #expect(scene.held == ["A web1", "A web2"])
    }

    @Test func `posting true again removes the list`() throws {
        var scene = Self.scene("web1", "web2", "web3")
        scene.silence(host: "web3", 0...15)
        let id = try scene.press(0, 20...900)
        var draft = SilenceDraft("A", 30...900, try #require(scene.disk.silences[id]).annotations, id: id)
        draft.matchers = [.init(name: "alertname", value: "A", op: .equal)]
        draft.annotations = LabelSet(draft.annotations.labels + [Label("amserver_ack", "true")])
        #expect(scene.set(draft, at: 30) == id)
        #expect(scene.held.count == 3)
        #expect(scene.lists == [])
    }

    @Test(arguments: [
        ("", "is not a fingerprint"), ("1,web", "\"web\" is not"),
        (String(repeating: "1,", count: 500) + "1", "limit: 500"),
    ])
    func `a wrong list is refused`(list: String, cause: String) {
        var scene = Self.scene("web1")
        let draft = SilenceDraft("A", 0...900, ["amserver_ack": "true", "amserver_ack_alerts": list])
        #expect(scene.set(draft, at: 0).contains(cause))
    }

    @Test(arguments: ["matchers", "group_by", "receiver"])
    func `a link finds its alerts after a reload`(changed: String) throws {
        var scene = Self.scene("web1", "web2")
        scene.advance(to: 20)
        var settings = try changed == "matchers" ? Self.settings(apart: "web1") : .onCall()
        if changed == "group_by" { settings.route.groupBy = .names(["host"]) }
        if changed == "receiver" { (settings.route.receiver, settings.receivers[0].name) = ("crew", "crew") }
        scene.turn([.reload(settings, generation: 1)])
        #expect(try scene.linked().receiver == "team")
        try scene.press(0, 30...900)
        #expect(scene.held == ["A web1", "A web2"])
    }

    @Test func `an alert that a reload has moved is not resolved with those that it left behind`() throws {
        var scene = Self.scene("web1", "web2")
        scene.advance(to: 20)
        scene.turn([.reload(try Self.settings(apart: "web1"), generation: 1)])
        scene.post(["alertname": "A", "host": "web2"], until: 20)
        scene.advance(to: 300)
        #expect(try scene.linked().absence == .unknown)
    }

    @Test func `an empty node does not know the alerts until their sender repeats them`() throws {
        var scene = Self.scene("web1")
        scene.advance(to: 20)
        scene.disk = JournalContents()
        scene.restart(after: 5)
        #expect(try scene.linked().absence == .unknown)
        scene.fire(on: "web1")
        try scene.press(0, 25...900)
        #expect(scene.held == ["A web1"])
    }

    @Test(arguments: [30.0, 300]) func `alerts are resolved if the node has seen their end`(at: Double) throws
    {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 20)
        scene.advance(to: at)
        #expect(try scene.linked().absence == .resolved)
        scene.fire("A", at: at)
        #expect(try scene.linked().absence == .othersFire)
    }

    @Test func `a link holds an alert whose made-up start has moved since its message`() throws {
        var scene = EngineScene(.onCall())
        for second in stride(from: 0.0, to: 400, by: 20) {
            scene.advance(to: second)
            scene.post(["alertname": "A"], from: second + 30, until: second + 30)
            if second == 100 { try scene.press(0, 100...900) }
        }
        #expect(scene.held == ["A"])
        #expect(scene.pages(until: 400) == [])
    }

    @Test func `a link shows as acknowledged only while each of its alerts is`() throws {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 900)]), firing: "A", "B")
        scene.acknowledge("A", 20...900)
        #expect(try scene.linked().acknowledgements.isEmpty)
        #expect(try scene.linked().sent.map(\.acknowledgedBy).sorted() == ["", "me"])
        scene.acknowledge("B", 30...50)
        #expect(try scene.linked().acknowledgements.count == 2)
        scene.advance(to: 60)
        #expect(try scene.linked().acknowledgements.isEmpty)
        scene.acknowledge("B", 60...900)
        scene.escalate(at: 70)
        #expect(try scene.linked().acknowledgements.isEmpty)
    }

    @Test func `a link says which alerts were new in its message`() throws {
        var settings = Settings.onCall()
        settings.ackKeys = .simulated
        var scene = EngineScene(settings, firing: "A")
        scene.fire("B", at: 50)
        scene.advance(to: 120)
        #expect(try scene.linked(1).sent.filter(\.isNew).map(\.labels) == [["alertname": "B"]])
    }

    /// With two child routes that take every alert.
    private static func twoRoutes(_ settings: Settings, second change: (inout Route) -> Void) -> Settings {
        var (settings, first, second) = (settings, settings.route, settings.route)
        first.continues = true
        change(&second)
        settings.route.children = [first, second]
        return settings
    }

    @Test(arguments: [("team", 2, "backup"), ("one", 1, "all")])
    func `of routes with equal matchers, a link has the alerts and the steps of its receiver`(
        receiver: String, count: Int, next: String
    ) throws {
        let settings = Self.twoRoutes(.onCall(steps: [.to("backup", after: 900)])) {
            ($0.receiver, $0.escalation, $0.groupInterval) = ("one", [.to("all", after: 900)], .minutes(10))
        }
        var scene = Self.scene("web1", settings: settings)
        scene.advance(to: 20)
        scene.fire(on: "web2")
        scene.advance(to: 120)
        let linked = try scene.linked(
            try #require(scene.notifications.firstIndex { $0.notification.receiver == receiver }))
        #expect(linked.labelSets.count == count)
        #expect(
            EscalationRequest(linked, by: "me", in: scene.value.view(), at: scene.now.wall).receivers == [
                next
            ])
    }

    @Test func `the link of a call counts each alert once, and describes all its groups`() throws {
        let phone = Settings.paced(120) { ($0.kind, $0.sender, $0.ackDuration) = ("twilio", 1, .hours(1)) }
        var settings = Self.twoRoutes(phone) { $0.groupBy = .names([]) }
        settings.ackKeys = .simulated
        var scene = EngineScene(settings, firing: "A", "B")
        scene.acknowledge("A", 20...900)
        #expect(scene.notifications.map(\.notification.parts.count) == [3])
        #expect(try scene.linked().labelSets.count == 2)
        #expect(try scene.linked().acknowledgements.isEmpty)
        scene.acknowledge("B", 30...900)
        #expect(try scene.linked().acknowledgements.count == 2)
        for name in ["A", "B"] { scene.resolve(name, at: 40) }
        #expect(try scene.linked().absence == .resolved)
    }

    @Test func `a link escalates its own group before the first flush after a reload`() throws {
        var settings = Settings.onCall(
            steps: [.to("backup", after: 900)], route: { $0.groupBy = .names(["host"]) })
        var scene = Self.scene("web1", "web2", settings: settings)
        scene.advance(to: 20)
        (settings.route.receiver, settings.route.groupWait) = ("one", .minutes(10))
        scene.turn([.reload(settings, generation: 1)])
        scene.advance(to: 25)
        for (i, sent) in scene.notifications.enumerated() {
            let asked = EscalationRequest(
                try scene.linked(i), by: "me", in: scene.value.view(), at: scene.now.wall)
            #expect(asked.outcomes.map(\.groupLabels) == [sent.notification.groupLabels])
        }
    }

    @Test(arguments: [(0.0, false), (15, true)])
    func `other alerts leave no doubt that a link's are over, unless a reload may have moved them`(
        start: Double, reloads: Bool
    ) throws {
        let settings = Settings.onCall(route: { $0.groupBy = .names(["alertname"]) })
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 15)
        scene.post(["alertname": "B"], from: start, until: 900)
        scene.resolve("A", at: 20)
        if reloads { scene.restart() }
        #expect(try scene.linked().absence == .resolved)
    }

    @Test func `a reload that keeps the routes leaves no doubt that a link's alerts are over`() throws {
        let settings = Settings.onCall(route: { $0.groupBy = .names(["alertname"]) })
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 15)
        scene.post(["alertname": "B"], from: 0, until: 900)
        scene.resolve("A", at: 20)
        scene.turn([.reload(settings, generation: 1)])
        #expect(try scene.linked().absence == .resolved)
    }

    @Test func `an unconfirmed message does not cover an old alert that was muted when it was sent`() throws {
        var scene = Self.scene("web1", "web2")
        scene.silence(host: "web2", 0...120)
        scene.advance(to: 50)
        scene.fire(on: "web3", from: 50)
        scene.respond = { _ in nil }
        try scene.press(1, 130...900)
        #expect(scene.held == ["A web1", "A web3"])
    }

    /// The first acknowledgement is extended if its matchers fit the new alert.
    @Test(arguments: [(["web1", "web2"], [3]), (["web1"], [1, 1])])
    func `a later link adds its new alert, and shortens no acknowledgement`(hosts: [String], lists: [Int])
        throws
    {
        var scene = Self.scene()
        for host in hosts { scene.fire(on: host) }
        try scene.press(0, 20...900)
        scene.fire(on: "web3", from: 20)
        try scene.press(1, 120...200)
        #expect(scene.held.count == hosts.count + 1 && scene.lists == lists)
        scene.advance(to: 210)
        #expect(scene.held.contains("A web1"))
    }

    @Test func `a new comment replaces that of the earlier press`() throws {
        var scene = Self.scene("web1")
        for (second, comment) in [(20.0, "looking"), (30, "rolling back")] {
            scene.advance(to: second)
            let draft = try scene.linked().draft(
                by: "me", from: scene.now.wall, until: scene.wall(900), comment: comment)
            scene.set(try #require(draft), at: second)
        }
        #expect(scene.disk.silences.values.map(\.comment) == ["rolling back (acknowledged with the link)"])
    }

    /// An entry of the list has 17 bytes, so some of these limits leave no byte to spare.
    @Test(arguments: [350, 354, 358, 362, 366])
    func `full parts fit the size limit, also when a longer name extends them`(size: Int) throws {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.maxSilenceSize = size
        var scene = EngineScene(.onCall(), options: options)
        for host in 0..<10 { scene.fire(on: "web\(host)", from: 0.987_654_321) }
        try scene.press(0, 20.987_654_321...50.987_654_321)
        let lists = scene.lists
        try scene.press(0, 30.987_654_321...60.987_654_321)
        #expect(scene.held.count == 10 && lists.count > 1 && scene.lists == lists)
        let draft = try scene.linked().draft(
            by: String(repeating: "n", count: 40), from: scene.now.wall, until: scene.wall(90),
            sizeLimit: size)
        scene.set(try #require(draft), at: 31)
        scene.advance(to: 70)
        #expect(scene.held.count == 10)
    }

    @Test func `the status of an earlier call does not pass for the record of an unconfirmed one`() throws {
        var scene = Self.scene("web1", settings: .onCall(steps: [.to("backup", after: 900)]))
        scene.advance(to: 50)
        scene.fire(on: "web2", from: 50)
        scene.respond = { _ in nil }
        scene.advance(to: 120)
        let call = scene.notifications[0].notification
        scene.turn([.finalStatus(FinalStatus(of: call, .failed("busy"), after: .seconds(110)))])
        try scene.press(1, 130...900)
        #expect(scene.held == ["A web1", "A web2"])
    }
}
