import AMCore
import AMTesting
import AMText
import Testing

/// When a step is due if routes change, or if an alert has several.
struct StepRouteTests {
    // MARK: Reloads

    @Test func `a first step waits for the next notification, also on a route with other on-call settings`() {
        var settings = Settings.onCall { $0.notifyAcknowledged = true }
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 20)
        settings.route.escalation = [.to("backup", after: 30)]
        scene.turn([.reload(settings, generation: 1)])
        scene.resolve("A", at: 60)
        scene.fire("A", at: 70)
        #expect(scene.pages(until: 105) == [])
    }

    @Test(arguments: [false, true])
    func `a first step does not count from a repeat that was sent without steps`(hadSteps: Bool) {
        func settings(_ steps: [EscalationStep]) -> Settings {
            .onCall(repeatAfter: 90, steps: steps) { $0.notifyAcknowledged = true }
        }
        var scene = EngineScene(settings(hadSteps ? [.to("backup", after: 900)] : []), firing: "A")
        scene.advance(to: 20)
        if hadSteps { scene.turn([.reload(settings([]), generation: 1)]) }
        scene.advance(to: 150)
        scene.turn([.reload(settings([.to("backup", after: 30)]), generation: 2)])
        #expect(scene.times(of: "backup", until: 200) == [])
    }

    @Test func `a step that a reload makes overdue is sent at once`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 900)]), firing: "A")
        scene.advance(to: 50)
        let next = Settings.onCall(steps: [.to("backup", after: 30)], route: { $0.groupWait = .minutes(10) })
        scene.turn([.reload(next, generation: 1)])
        #expect(scene.times(of: "backup", until: 100) == [50])
    }

    @Test func `a step does not wait for the group_wait of a route that a reload has replaced`() {
        let steps: [EscalationStep] = [.to("backup", after: 150)]
        var scene = EngineScene(.onCall(steps: steps), firing: "A")
        scene.advance(to: 50)
        let next = Settings.onCall(
            steps: steps, route: { ($0.receiver, $0.groupWait) = ("one", .minutes(10)) })
        scene.turn([.reload(next, generation: 1)])
        #expect(scene.times(of: "backup", until: 200) == [160])
    }

    @Test func `a reload that moves the alerts in several turns keeps the time`() {
        let steps: [EscalationStep] = [.to("backup", after: 150)]
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.slice = 1
        var scene = EngineScene(.onCall(steps: steps), options: options)
        scene.reject("team")
        for name in ["A", "B", "C"] { scene.fire(name, at: 0) }
        scene.acknowledge("A|B", 5...900)
        scene.advance(to: 50)
        scene.turn([.reload(.onCall(steps: steps, route: { $0.receiver = "one" }), generation: 1)])
        #expect(scene.times(of: "backup", until: 250) == [160])
    }

    @Test func `routes with equal matchers each keep their own time when their receivers change`() {
        func settings(_ first: String, _ second: String) -> Settings {
            Settings.onCall().twoRoutes {
                ($0.receiver, $0.escalation) = (first, [.to("all", after: 200)])
                ($1.receiver, $1.escalation, $1.groupWait) = (
                    second, [.to("backup", after: 200)], .seconds(50)
                )
            }
        }
        var scene = EngineScene(settings("team", "one"), firing: "A")
        scene.advance(to: 100)
        scene.turn([.reload(settings("two", "nobody"), generation: 1)])
        #expect(scene.times(of: "all", until: 280) == [210])
        #expect(scene.times(of: "backup", until: 280) == [250])
    }

    @Test func `a request is served at once after a reload has removed a route with equal matchers`() {
        var settings = Settings.onCall(steps: [.to("backup", after: 600)]).twoRoutes { $1.receiver = "one" }
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 20)
        settings.route.children.removeLast()
        scene.turn([.reload(settings, generation: 1)])
        scene.escalate(at: 50)
        #expect(scene.times(of: "backup", until: 100) == [50])
    }

    @Test func `an acknowledged alert that resolves just before a rename gets its resolved notification`() {
        var settings = Settings.onCall()
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...60)
        scene.resolve("A", at: 50)
        scene.advance(to: 70)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.pages(until: 200).map { $0.drop { $0 != " " } } == [" crew -A all alerts resolved"])
    }

    @Test func `a receiver that replaces another is paged for an alert whose acknowledgement has ended`() {
        var settings = Settings.onCall()
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...60)
        scene.advance(to: 70)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        scene.turn([.reload(settings, generation: 1)])
        #expect(scene.times(of: "crew", until: 100) == [70])
    }

    @Test func `an acknowledged alert stays open after a rename, although a message omits it`() {
        var settings = Settings.onCall()
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 20...900)
        scene.advance(to: 50)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        scene.turn([.reload(settings, generation: 1)])
        scene.set(SilenceDraft("A", 70...170), at: 70)
        scene.fire("B", at: 80)
        scene.resolve("A", at: 200)
        #expect(scene.pages(until: 300).last == "250 crew -A+B some alerts resolved")
    }

    @Test func `a peer's later page to the former name of a receiver causes no other`() {
        var settings = Settings.onCall()
        var peer = EngineScene(settings)
        for name in ["A", "B"] { peer.fire(name, at: 20) }
        peer.advance(to: 30)
        (settings.receivers[0].name, settings.route.receiver) = ("crew", "crew")
        var scene = EngineScene(settings, firing: "A", "B")
        scene.acknowledge("A", 35...900)
        scene.mergeLog(of: peer)
        #expect(scene.pages(until: 250) == [])
    }

    // MARK: Several routes and groups

    @Test func `a step is sent although a route with other matchers sends its receiver the same alert`()
        throws
    {
        let matcher = try Matcher(name: "alertname", op: .equal, value: "A")
        let settings = Settings.onCall(steps: [.to("backup", after: 50)]).twoRoutes {
            $1.matchers = [matcher]
        }
        var scene = EngineScene(settings, firing: "A")
        #expect(scene.times(of: "backup", until: 100) == [60, 60])
    }

    @Test func `routes with equal matchers each notify the receiver of their step, also of the end`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 50)]
            ($1.receiver, $1.escalation) = ("one", [.to("all", after: 50)])
        }
        var scene = EngineScene(settings, firing: "A")
        scene.acknowledge("A", 70...900)
        scene.resolve("A", at: 80)
        for name in ["backup", "all"] { #expect(scene.times(of: name, until: 200) == [60, 160]) }
    }

    @Test(arguments: [["1", "2"], ["2", "1"]])
    func `a group that returns while the place of another is free omits a silenced alert`(teams: [String]) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 900)], route: { $0.groupBy = .names(["team"]) })
        var scene = EngineScene(settings)
        for team in teams { scene.post(["alertname": "A", "team": team], until: 20) }
        scene.advance(to: 200)
        for name in ["A", "B"] { scene.post(["alertname": name, "team": "1"], until: 9_000) }
        scene.set(SilenceDraft("A", 250...900), at: 250)
        scene.post(["alertname": "C", "team": "1"], until: 9_000)
        #expect(scene.pages(until: 320, after: 250) == ["310 team +B+C new alerts added"])
    }

    @Test func `a route pages its receiver although the step of a route with equal matchers hangs there`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 10)]
            ($1.receiver, $1.escalation, $1.groupWait) = ("backup", [.to("all", after: 900)], .seconds(30))
        }
        var scene = EngineScene(settings, firing: "A")
        scene.hang("backup")
        scene.fire("B", at: 25)
        #expect(scene.pages(until: 50, after: 25) == ["30 backup +A+B first notification"])
    }

    @Test func `a step is sent although the same step of a route with equal matchers has failed`() {
        let settings = Settings.onCall().twoRoutes {
            $0.escalation = [.to("backup", after: 30)]
            ($1.receiver, $1.escalation) = ("one", [.to("backup", after: 50)])
        }
        var scene = EngineScene(settings, firing: "A")
        scene.respond = {
            if $0.receiver == "backup" { return .failed(text: "no", retry: false, reason: .clientError) }
            return $0.receiver == "team" ? nil : .delivered(keep: nil)
        }
        #expect(scene.times(of: "backup", until: 100) == [40, 60])
    }

    @Test(arguments: [false, true], [false, true])
    func `a step's receiver that has a route of its own gets one resolved notification`(
        isMuted: Bool, isReversed: Bool
    ) {
        var settings = Settings.onCall { $0.notifyResolvedWhenMuted = isMuted }.withBreak.twoRoutes {
            ($0.escalation, $0.muteTimeIntervals) = ([.to("backup", after: 900)], [])
            ($1.receiver, $1.continues, $1.muteTimeIntervals) = ("backup", true, isMuted ? ["break"] : [])
        }
        if isReversed { settings.route.children.reverse() }
        var scene = EngineScene(settings, firing: "A")
        scene.resolve("A", at: 50)
        #expect(scene.times(of: "backup", until: 250) == [10, 110])
    }

    @Test func `an end that a former participant has yet to learn is reported to the next only once`() {
        var scene = EngineScene(.onCall(route: { $0.receiver = "rota" }), firing: "A", "B")
        scene.resolve("A", at: 350)
        scene.fire("C", at: 450)
        #expect(
            scene.pages(until: 550, after: 350) == [
                "400 two -A+B some alerts resolved", "500 two +B+C new alerts added",
            ])
    }
}
