import AMCore
import AMText
import Testing

/// What becomes of the deliveries of a flush that another one replaces.
struct ReplacedFlushTests {
    @Test func `the retry after a late failure has the alerts of the newer flush`() throws {
        var scene = EngineScene(hangingMail: .slowMail(interval: 300), firing: "B")
        scene.fire("A", at: 1)
        scene.set(SilenceDraft("B", 1...900), at: 1)
        scene.reloadSettings(at: 2)
        try scene.answerMail(at: 4, .outage, retryAfter: 1)
        #expect(scene.mailAttempts(until: 9) == ["0 +B", "5 +A"])
    }

    @Test func `the retry after a late failure does not report an alert as resolved that fires again`() throws
    {
        var scene = EngineScene(hangingMail: .slowMail())
        try scene.answerMail(at: 1)
        scene.fire("B", at: 5)
        scene.resolve("A", at: 15)
        scene.fire("A", at: 21)
        try scene.answerMail(at: 22, .outage)
        #expect(scene.mailAttempts(until: 25) == ["0 +A", "10 +A+B", "22 +A+B"])
    }

    @Test func `an interrupted page is retried after another reload has replaced its flush`() throws {
        var scene = EngineScene(hangingMail: .slowMail(interval: 300))
        scene.resolve("A", at: 2)
        scene.reloadSettings(at: 4) { $0.receivers[0].integrations[1].settingsHash = 1 }
        scene.reloadSettings(at: 5)
        try scene.answerMail(at: 6, .outage, retryAfter: 1)
        #expect(scene.mailAttempts(until: 9) == ["0 +A", "4 +A", "7 +A"])
    }

    @Test func `a late page for a second incident is sent once`() throws {
        var scene = EngineScene(hangingMail: .slowMail())
        try scene.answerMail(at: 1)
        scene.resolve("A", at: 5)
        try scene.answerMail(at: 11)
        scene.fire("A", at: 15)
        try scene.answerMail(at: 27)
        #expect(scene.mailAttempts(until: 50) == ["0 +A", "10 -A", "15 +A"])
    }

    @Test(arguments: [5.0, 15])
    func `only a late page is sent again after the resolution of a peer has crossed it`(takes: Double) throws
    {
        var scene = EngineScene(hangingMail: .slowMail())
        scene.advance(to: 3)
        scene.turn([.log(scene.entry(at: 3, resolved: "A", of: "email"))])
        try scene.answerMail(at: takes)
        #expect(scene.mailAttempts(until: 30) == ["0 +A"] + (takes > 10 ? ["15 +A"] : []))
    }

    @Test func `resolved alerts leave the group although reloads replace each flush before its deadline`() {
        var scene = EngineScene(hangingMail: .slowMail { $0.sendResolved = false })
        scene.fire("B", at: 1)
        scene.reloadSettings(at: 2)
        scene.resolve("B", at: 3)
        scene.reloadSettings(at: 4)
        scene.fire("C", at: 5)
        scene.reloadSettings(at: 6)
        #expect(scene.attempts(until: 7) == ["0 +A", "2 +A+B", "4 +A-B", "6 +A+C"])
    }

    @Test func `a catch-up that was rejected is sent again at the next start`() throws {
        var scene = EngineScene(hangingMail: .slowMail(interval: 300))
        scene.fire("B", at: 5)
        scene.reloadSettings(at: 6)
        try scene.answerMail(at: 12)
        try scene.answerMail(at: 13, .refused)
        scene.restart(after: 2)
        #expect(scene.mailAttempts(until: 20) == ["0 +A", "12 +A+B", "15 +A+B"])
    }

    @Test func `a handover ends the retries to the previous participant`() {
        var scene = EngineScene(.onCall(route: { $0.receiver = "rota" }))
        scene.respond = { $0.receiver == "one" ? .outage : .delivered(keep: nil) }
        scene.fire("A", at: 285)
        #expect(scene.pages(until: 330, after: 299.99) == ["300 two +A first notification"])
    }

    /// The second notice waits until 30, and hangs.
    @Test func `a notice that has waited for its pause is not sent again while it is in flight`() {
        var scene = EngineScene(.onCall { $0.notifyAcknowledged = true }, firing: "A", "B", "C")
        scene.acknowledge("A", 20...900)
        scene.acknowledge("B", 22...900)
        scene.respond = { _ in nil }
        scene.acknowledge("C", 35...900)
        #expect(scene.pages(until: 50) == ["20 team ~A+B+C acknowledged", "30 team ~A~B+C acknowledged"])
    }

    // MARK: A reload in the turn of a late success

    /// `A` and `B` go to `team`, whose email about `A` hangs, and `C` to `E` to nobody.
    /// - Parameter movesToTeam: Whether `team` has the root route, whose group survives the reload.
    private static func split(slice: Int, movesToTeam: Bool) throws -> EngineScene {
        var settings = Settings.slowMail()
        settings.receivers.append(Receiver(name: "nobody"))
        var child = settings.route
        child.matchers = [try Matcher(name: "alertname", op: .regexp, value: movesToTeam ? "C|D|E" : "A|B")]
        if movesToTeam { child.receiver = "nobody" } else { settings.route.receiver = "nobody" }
        settings.route.children = [child]
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.slice = slice
        var scene = EngineScene(hangingMail: settings, options: options)
        for name in ["B", "C", "D", "E"] { scene.fire(name, at: 5) }
        scene.advance(to: 15)
        return scene
    }

    private static func acknowledgement(_ scene: inout EngineScene) -> Input {
        .setSilence(SilenceDraft("A", 15...900, SilenceDraft.acknowledging), scene.request())
    }

    @Test func `a catch-up does not send a group into which a reload is moving alerts`() throws {
        var scene = try Self.split(slice: 1, movesToTeam: true)
        scene.turn([.reload(.slowMail(), generation: 1), try scene.mailResponse()])
        #expect(scene.mailAttempts(until: 19) == ["0 +A", "15 +A+B+C+D+E"])
    }

    @Test func `an acknowledgement does not send a group into which a reload is moving alerts`() throws {
        var scene = try Self.split(slice: 1, movesToTeam: true)
        let inputs = [Self.acknowledgement(&scene), try scene.mailResponse()]
        scene.turn(inputs + [.reload(.slowMail(), generation: 1)])
        #expect(scene.attempts(until: 19) == ["0 +A", "10 +A+B", "15 +A+B+C+D+E"])
    }

    @Test func `an acknowledgement does not flush a group whose route a reload has just removed`() throws {
        var scene = try Self.split(slice: 100, movesToTeam: false)
        let inputs = [Self.acknowledgement(&scene), try scene.mailResponse()]
        scene.turn(inputs + [.reload(.slowMail(), generation: 1)])
        #expect(scene.attempts(until: 19) == ["0 +A", "10 +A+B", "15 +A+B+C+D+E"])
    }
}
