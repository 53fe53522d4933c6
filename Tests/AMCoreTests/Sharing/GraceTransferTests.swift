import AMCore
import AMTesting
import AMText
import Testing

/// Nodes are replaced by empty ones while alerts are in their resolve grace.
struct GraceTransferTests {
    /// `A` pages at 30 and expires at 100. Its grace ends at 500, and the group is flushed every 100 seconds.
    /// Each chunk has one alert.
    private static func paged(_ settings: Settings = .onCall(), sharesAlerts: Bool = true) -> ClusterScene {
        var scene = ClusterScene(settings, count: 2) { _, options in
            options.cluster?.sharesAlerts = sharesAlerts
            options.resolveGrace = .seconds(400)
            options.limits.sharing.messageBytes = 1
        }
        scene.generatorURL = .prometheusURL
        scene.send("A", at: 20, until: 100)
        return scene
    }

    /// The rollout begins before the expiry, during the grace, or between its end and the next flush. With
    /// the short `repeat_interval`, the log entry expires during the grace.
    @Test(.long, arguments: [99.9, 300, 505], [90, 36_000] as [Int64])
    func `a rollout keeps the deadline, and the next incident pages`(start: Double, repeatAfter: Int64) {
        var scene = Self.paged(.onCall(repeatAfter: repeatAfter))
        scene.send("B", at: 20, until: 100)
        scene.rollOut(at: start)
        #expect(scene.messages(until: 620) == ["+A+B", "-A-B"])
        #expect(scene.notifications.last?.at ?? 0 >= 500)
        scene.send("A", at: 640, until: 9_000)
        #expect(scene.messages(until: 660) == ["+A+B", "-A-B", "+A"])
    }

    @Test(.long) func `nodes that have restarted one at a time still supply the alert`() {
        var scene = Self.paged()
        for node in [0, 1] {
            scene.run(to: 150 + 20 * Double(node))
            scene.restart(node)
        }
        scene.rollOut(at: 200)
        #expect(scene.messages(until: 620) == ["+A", "-A"])
    }

    /// The posted end does not wait. The incident closes when the grace ends, or before the next page.
    @Test(.long, arguments: [false, true])
    func `a node that started empty does not resolve an alert with another one's end`(failsAgain: Bool) {
        var scene = Self.paged()
        scene.send("B", at: 20, until: 9_000)
        scene.rollOut(at: 150)
        scene.send("B", at: 200, until: 200)
        #expect(scene.messages(until: 280) == ["+A+B", "+A-B"])
        if failsAgain { scene.send("B", at: 350, until: 9_000) }
        let later = scene.messages(until: failsAgain ? 380 : 620).dropFirst(2)
        #expect(Array(later) == (failsAgain ? ["-A", "+B"] : ["-A"]))
    }

    /// `B` ends at 200, and Alertmanager closes the incident at the next flush. `C` begins before the flush after that.
    private static func endBesideExpiredAlert(_ settings: Settings = .onCall(), restarts: Bool)
        -> ClusterScene
    {
        var scene = Self.paged(settings)
        scene.send("B", at: 20, until: 9_000)
        if restarts { scene.restartAll(at: 60) } else { scene.rollOut(at: 150) }
        scene.send("B", at: 200, until: 200)
        while scene.notifications.count < 2, scene.seconds < 400 { scene.run(to: scene.seconds + 1) }
        scene.run(to: scene.seconds + 2)
        return scene
    }

    @Test(.long, arguments: [false, true], [false, true])
    func `a message that lists an expired alert keeps its resolution withheld`(
        restarts: Bool, isSilenced: Bool
    ) throws {
        var settings = Settings.onCall()
        if !isSilenced { settings.inhibitRules = [try InhibitRule("C", inhibits: "A")] }
        var scene = Self.endBesideExpiredAlert(settings, restarts: restarts)
        if isSilenced { scene.turn(0, [.setSilence(SilenceDraft("A", 200...9_000), scene.request())]) }
        scene.send("C", at: scene.seconds + 1, until: 9_000)
        #expect(scene.messages(until: 480) == ["+A+B", "+A-B", "-A", "+C"])
    }

    /// A return that follows a new alert has lost its incident to it.
    @Test(.long, arguments: [false, true], [false, true])
    func `an alert that returns after such a message pages only behind a new alert`(
        restarts: Bool, hasNews: Bool
    ) {
        var scene = Self.endBesideExpiredAlert(restarts: restarts)
        if hasNews { scene.send("C", at: scene.seconds, until: 9_000) }
        scene.send("A", at: scene.seconds + 0.5, until: 9_000)
        #expect(scene.messages(until: 700) == ["+A+B", "+A-B"] + (hasNews ? ["-A", "+A+C"] : []))
    }

    /// `D` lasts, so no incident is over. `A` is back before the flush that `C` causes, and must not be resolved.
    @Test(.long, arguments: [false, true])
    func `an alert that returns after such a message keeps an incident that another alert holds`(
        isAcknowledged: Bool
    ) {
        var scene = Self.paged()
        for name in ["B", "D"] { scene.send(name, at: 20, until: 9_000) }
        scene.run(to: 40)
        if isAcknowledged {
            scene.turn(
                0, [.setSilence(SilenceDraft("D", 40...9_000, SilenceDraft.acknowledging), scene.request())])
        }
        scene.restartAll(at: 60)
        scene.send("B", at: 200, until: 200)
        scene.send("C", at: 240, until: 9_000)
        scene.send("A", at: 240.5, until: 9_000)
        #expect(scene.messages(until: 700) == ["+A+B+D", isAcknowledged ? "+A-B+D" : "-B+D", "+A+C+D"])
    }

    @Test(.long) func `a new node whose clock was behind does not resolve an alert with another one's end`() {
        var scene = ClusterScene(.onCall(), count: 3) { _, options in
            options.cluster?.sharesAlerts = true
            options.resolveGrace = .seconds(400)
        }
        scene.generatorURL = .prometheusURL
        scene.send("A", at: 20, until: 100)
        scene.send("B", at: 20, until: 9_000)
        scene.restartAll(at: 60)
        scene.run(to: 150)
        scene.skew(0, -140)
        scene.replace(0)
        scene.send("B", at: 250, until: 250)
        #expect(scene.messages(until: 400) == ["+A+B", "+A-B"])
        #expect(scene.notifications.map(\.node) == [0, 0])
    }

    /// After a joint restart the peer withholds the alert.
    @Test(.long, arguments: [false, true])
    func `an acknowledgement outlasts the replacement of nodes`(isWithheld: Bool) throws {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 60)]))
        scene.run(to: 40)
        scene.turn(
            0, [.setSilence(SilenceDraft("A", 40...9_000, SilenceDraft.acknowledging), scene.request())])
        if isWithheld { scene.restartAll(at: 120) }
        scene.rollOut(isWithheld ? [1] : [1, 0], at: 150)
        scene.run(to: 450)
        #expect(scene.nodes[0].disk.silences.values.map(\.endsAt) == [scene.wall(9_000)])
        guard !isWithheld else { return }
        scene.send("A", at: 450, until: 9_000)
        #expect(scene.messages(until: 700) == ["+A"])
    }

    @Test(.long) func `a rollout keeps the clock of the steps`() {
        var scene = Self.paged(.onCall(steps: [.to("backup", after: 300)]))
        scene.rollOut(at: 150)
        scene.send("A", at: 250, until: 9_000)
        scene.run(to: 400)
        #expect(
            scene.notifications.map { "\(Int($0.at)) \($0.notification.receiver)" } == [
                "30 team", "330 backup",
            ])
    }

    /// The new nodes never learn of `S`, which has inhibited `T` until that expired.
    @Test(.long) func `a supplied alert is owed no page`() throws {
        var settings = Settings.simple(wait: 10, interval: 100)
        settings.inhibitRules = [try InhibitRule("S", inhibits: "T")]
        var scene = Self.paged(settings)
        scene.send("S", at: 20, until: 9_000)
        scene.send("T", at: 20, until: 100)
        scene.send("S", at: 110, until: 110)
        scene.rollOut(at: 150)
        #expect(scene.messages(until: 620).sorted() == ["+A", "+S", "-A", "-S"])
    }

    @Test(.long) func `a supplied alert inhibits nothing`() throws {
        var settings = Settings.onCall()
        settings.inhibitRules = [try InhibitRule("A", inhibits: "B")]
        var scene = Self.paged(settings)
        scene.send("B", at: 20, until: 9_000)
        scene.rollOut(at: 105)
        #expect(scene.messages(until: 230) == ["+A", "-A+B"])
    }

    @Test(.long, arguments: [false, true])
    func `a message of a node that lacks an unconfirmed alert keeps that alert open`(
        sharesAlerts: Bool
    ) {
        var scene = Self.paged(sharesAlerts: sharesAlerts)
        scene.restartAll(at: 120)
        scene.rollOut([0], at: 150)
        scene.send("B", at: 300, until: 9_000)
        scene.send("B", at: 350, until: 350)
        #expect(scene.messages(until: 490) == ["+A", "+B", "-A-B"])
    }

    @Test(.long, arguments: [0, 20, 9_000] as [Int64])
    func `a new node with another grace causes one resolved notification`(grace: Int64) {
        var scene = Self.paged()
        scene.run(to: 150)
        scene.restart(0) { $0.resolveGrace = .seconds(grace) }
        scene.replace(0)
        #expect(scene.messages(until: 620) == ["+A", "-A"])
    }
}

extension ClusterScene {
    fileprivate mutating func send(_ name: String, at second: Double, until end: Double) {
        run(to: second)
        post(["alertname": name], until: end, to: [0, 1])
    }

    fileprivate mutating func rollOut(_ order: [Int] = [1, 0], at start: Double) {
        run(to: start)
        for node in order {
            replace(node)
            run(to: seconds + 3)
        }
    }

    fileprivate mutating func restartAll(at second: Double) {
        run(to: second)
        for node in nodes.indices { restart(node) }
    }

    fileprivate mutating func messages(until end: Double) -> [String] {
        run(to: end)
        return notifications.map(\.notification.names) + faults
    }
}
