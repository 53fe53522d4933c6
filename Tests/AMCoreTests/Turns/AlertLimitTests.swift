import AMCore
import AMTesting
import AMText
import Testing

/// Alert storms that exceed the memory: the limit on all alerts, and the restarts after such a storm.
@Suite struct AlertLimitTests {
    private static func options(limit: Int = 0) -> EngineOptions {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        (options.totalAlertLimit, options.alertsWithinMemory) = (limit, 500)
        options.limits.overload.harmlessStateSize = 100
        return options
    }

    private static func scene(limit: Int = 0) -> EngineScene {
        EngineScene(.simple(), options: options(limit: limit))
    }

    @Test(.long, arguments: [1, 3, 30], [true, false])
    func `when names storm, together or in turn, the one different alert pages`(
        names: Int, isTogether: Bool
    ) {
        var scene = Self.scene(limit: 1000)
        let all = isTogether ? 3000 : 1100 + 100 * names
        for i in 0..<all {
            let name = isTogether ? i % names : max(0, i - 1100) / 100
            scene.post(["alertname": "Storm\(name)", "i": "\(i)"], until: 900)
        }
        scene.post(["alertname": "DatabaseDown"], until: 900)
        scene.advance(to: 2)
        #expect(scene.sent.contains("1.0 +DatabaseDown - first notification"))
        #expect((1000...1250).contains(scene.value.tableSizes.alerts))
        #expect(scene.limit.used == scene.value.tableSizes.alerts)
        #expect(scene.limit.refused == UInt64(all + 1 - scene.limit.used))
    }

    @Test func `a storm of ever new names, or of none, ends at the reserve`() {
        var (named, nameless) = (Self.scene(limit: 100), Self.scene(limit: 100))
        for i in 0..<300 {
            named.post(["alertname": "Storm\(i)"])
            nameless.post(["pod": "\(i)"], until: 3)
        }
        #expect([named.value.tableSizes.alerts, nameless.value.tableSizes.alerts] == [125, 100])
        #expect(named.limit.rejectedNames.count == 5)
        nameless.advance(to: 30)
        #expect(nameless.limit.used == 0)
    }

    @Test func `a large alert counts for its size`() {
        var scene = Self.scene(limit: 100)
        let text = String(repeating: "x", count: 9000)
        for i in 0..<50 { scene.post(["alertname": "A", "i": "\(i)"], until: 3, annotations: ["a": text]) }
        #expect(scene.value.tableSizes.alerts == 20)
        scene.advance(to: 30)
        #expect(scene.limit.used == 0)
    }

    @Test func `at the limit, known alerts are still repeated and resolved`() {
        var scene = Self.scene(limit: 2)
        for i in 0..<4 { scene.post(["alertname": "A", "i": "\(i)"], until: 10) }
        scene.advance(to: 2)
        scene.post(["alertname": "A", "i": "0"], from: 0, until: 900)
        scene.post(["alertname": "A", "i": "1"], from: 0, until: 2)
        scene.advance(to: 100)
        #expect(scene.sent == ["1.0 +A,A - first notification", "6.0 +A -A some alerts resolved"])
    }

    @Test func `refusals are logged once a minute, and the room of an ended storm is soon free`() {
        var scene = Self.scene(limit: 10)
        for second in 0..<90 {
            scene.advance(to: Double(second))
            for i in 0..<20 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 95) }
        }
        #expect(scene.limit.warnings.count == 1 && scene.limit.warnings[0].hasSuffix("\"Storm\""))
        #expect(scene.logs.count { $0.level == .error } == 2)
        scene.advance(to: 115)
        scene.post(["alertname": "Storm", "i": "real"], until: 900)
        scene.advance(to: 400)
        #expect(scene.sent.last == "116.0 +Storm - first notification")
        #expect(scene.limit.warnings == [])
        #expect(scene.value.brokenInvariants() == [])
    }

    @Test func `a storm that is over costs the next one no alert`() {
        var options = Self.options(limit: 100)
        options.limits.slice = 30
        var scene = EngineScene(.simple(), options: options)
        for storm in 0..<4 {
            for i in 0..<90 {
                scene.post(["alertname": "A", "i": "\(storm) \(i)"], until: scene.seconds + 10)
            }
            scene.advance(to: scene.seconds + 30)
        }
        #expect(scene.limit.refused == 0 && scene.value.brokenInvariants() == [])
        #expect(scene.disk.alerts.count == scene.value.tableSizes.alerts)
    }

    @Test func `below the limit, a resolved alert stays, so that its repeat is not reported`() {
        var scene = Self.scene(limit: 100)
        for (second, id, end) in [(0.0, "0", 900.0), (0, "1", 900), (3, "1", 3), (8, "2", 900), (13, "1", 3)]
        {
            scene.advance(to: second)
            scene.post(["alertname": "A", "i": id], from: 0, until: end)
        }
        #expect(scene.attempts(until: 30) == ["1 +A+A", "6 +A-A", "11 +A+A"])
    }

    @Test func `a name whose storm is over may use the reserve again`() {
        var scene = Self.scene(limit: 10)
        for (name, end) in [("A", 3.0), ("B", 900)] {
            for i in 0..<15 { scene.post(["Site": "x", "alertname": name, "i": "\(i)"], until: end) }
            scene.advance(to: scene.seconds + 15)
        }
        scene.post(["Site": "x", "alertname": "A"], until: 900)
        scene.advance(to: 32)
        #expect(scene.sent.last == "31.0 +A - first notification")
    }

    @Test func `a start keeps to a limit that is lower than what is stored`() {
        var scene = Self.stormy()
        scene.start(Self.options(limit: 200))
        #expect(scene.value.tableSizes.alerts == 201)
        #expect(scene.disk.alerts.keys.sorted() == Array(0..<201))
        #expect(scene.disk.alerts.values.contains { $0.body.fingerprint == Self.different })
        #expect(scene.value.brokenInvariants() == [])
    }

    // MARK: Safe start

    private static let different = Fingerprint(of: ["alertname": "DatabaseDown"])

    /// A storm, one different alert and a silence, all notified.
    private static func stormy(_ count: Int = 400) -> EngineScene {
        var scene = scene()
        scene.generatorURL = .prometheusURL
        for i in 0..<count { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
        scene.post(["alertname": "DatabaseDown"], until: 9000)
        let draft = SilenceDraft(
            matchers: [SilenceDraft.DraftMatcher(name: "a", value: "b", op: .equal)],
            startsAt: scene.now.wall,
            endsAt: scene.wall(9000), createdBy: "me", comment: "c")
        scene.turn([.setSilence(draft, scene.request())])
        scene.advance(to: 2)
        return scene
    }

    @Test(arguments: [(400, 2), (90, 7)])
    func `two short starts, or a small state, lose nothing`(count: Int, shortStarts: Int) {
        var scene = Self.stormy(count)
        let before = scene.disk.alerts
        scene.start(Self.options(), shortStarts: shortStarts)
        #expect(scene.disk.alerts == before && scene.value.tableSizes.alerts == count + 1)
        #expect(scene.limit.limit == 0 && scene.limit.warnings == [])
    }

    @Test(.long)
    func `a safe start keeps silences and log, says so, and limits alerts for half an hour`() {
        var scene = Self.stormy()
        scene.start(Self.options(), shortStarts: 3)
        #expect(scene.disk.alerts.isEmpty && scene.disk.groups.isEmpty && scene.value.tableSizes.alerts == 0)
        #expect(scene.disk.silences.count == 1 && scene.disk.logEntries.count == 2)
        #expect(scene.logs.count { $0.level == .error && $0.message.hasPrefix("Safe start") } == 1)
        #expect(scene.limit.isAfterSafeStart && scene.limit.warnings.count == 1)
        let sent = scene.sent.count
        for i in 0..<400 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
        scene.post(["alertname": "DatabaseDown"], until: 9000)
        scene.post(["alertname": "DiskFull"], until: 9000)
        scene.advance(to: 1700)
        #expect(scene.value.tableSizes.alerts == 102)
        #expect(scene.sent[sent...] == ["3.0 +DiskFull - first notification"])
        scene.advance(to: 1803)
        for i in 0..<400 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
        #expect(scene.value.tableSizes.alerts == 402 && scene.limit.warnings == [])
    }

    @Test(.long, arguments: [0, 1000]) func `a safe start refuses nothing if memory is plenty`(
        room: Int
    ) {
        var (scene, options) = (Self.stormy(), Self.options(limit: room))
        options.alertsWithinMemory = room
        scene.start(options, shortStarts: 3)
        #expect(scene.disk.alerts.isEmpty && scene.limit.warnings.count == 1)
        for i in 0..<500 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
        scene.advance(to: 1803)
        #expect(scene.value.tableSizes.alerts == 500 && scene.limit.warnings == [])
    }

    @Test(arguments: [5, 20])
    func `the lower limit of a safe start lasts its time, and then the normal one counts all alerts`(
        posted: Int
    ) {
        var options = Self.options(limit: 40)
        (options.alertsWithinMemory, options.limits.overload.harmlessStateSize) = (40, 8)
        options.limits.overload.safeTime = .seconds(30)
        var scene = EngineScene.behindPrometheus(.simple(interval: 60), options: options)
        func storm(_ count: Int, at second: Double) -> Int {
            scene.advance(to: second)
            for i in 0..<count { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
            return scene.value.tableSizes.alerts
        }
        #expect(storm(40, at: 0) == 40)
        scene.start(options, shortStarts: 3)
        #expect([storm(posted, at: 0), storm(posted, at: 15)] == [min(posted, 10), min(posted, 10)])
        scene.advance(to: 45)
        #expect(scene.limit.limit == 40)
        #expect(storm(60, at: 45) == 40)
    }

    @Test func `a limit that comes, grows or goes counts the alerts that are there`() {
        var scene = Self.stormy()
        for (limit, stored) in [(200, 401), (450, 450), (0, 601)] {
            scene.turn([.alertLimit(limit)])
            for i in 0..<600 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
            #expect(scene.value.tableSizes.alerts == stored && scene.limit.used == (limit > 0 ? stored : 0))
        }
    }

    @Test func `more memory ends the lower limit of a safe start, and a mere reload does not`() {
        var scene = Self.stormy()
        scene.start(Self.options(limit: 500), shortStarts: 3)
        scene.turn([.alertLimit(500)])
        #expect(scene.limit.limit == 100)
        scene.turn([.alertLimit(5000)])
        #expect(scene.limit.limit == 5000)
    }

    @Test func `a reload keeps the lower limit of a safe start although there is no normal limit`() {
        var (scene, options) = (Self.stormy(11), Self.options())
        (options.alertsWithinMemory, options.limits.overload.harmlessStateSize) = (12, 8)
        scene.start(options, shortStarts: 3)
        scene.turn([.alertLimit(0)])
        for i in 0..<11 { scene.post(["alertname": "Storm", "i": "\(i)"], until: 9000) }
        #expect(scene.value.tableSizes.alerts == 3)
    }

    @Test(.long, arguments: [true, false])
    func `a node does not take a storm from its peers, but the different alert`(isSafeStart: Bool) {
        var network = SharingNetwork()
        network.add("first")
        network.add(
            "second",
            options: { options in
                options.limits.overload.harmlessStateSize = 100
                options.alertsWithinMemory = 500
                options.totalAlertLimit = isSafeStart ? 0 : 100
            })
        network.run(to: 20)
        let storm = (0..<400).map {
            PlainAlert(
                labels: ["alertname": "Storm", "i": "\($0)"], startsAt: network.wall(20),
                endsAt: network.wall(900), generatorURL: .prometheusURL)
        }
        for alert in storm { network.post(AlertBatch(alerts: [alert], now: network.wall(20)), to: 0) }
        network.post("DatabaseDown", to: 0, until: 900)
        network.run(to: 30)
        if isSafeStart {
            network.kill(1)
            network.start(1, shortStarts: 3)
        }
        network.run(to: 90)
        let names = network.names(1)
        #expect(names.contains("DatabaseDown {}"))
        #expect(names.count == (isSafeStart ? 6 : 101))
        #expect(network.names(0).count == 401)
    }

    // MARK: Memory after a storm

    @Test(.long)
    func `new alerts take the lowest slots, and a start moves those that have outlasted a storm`() {
        var options = Self.options()
        options.alertGCInterval = .seconds(20)
        var scene = EngineScene(.simple(), options: options)
        let storm = (0..<5000).map {
            PlainAlert(labels: ["alertname": "Storm", "i": "\($0)"], endsAt: scene.wall(3))
        }
        scene.turn([.alerts(AlertBatch(alerts: storm, now: scene.now.wall), scene.request())])
        scene.post(["alertname": "DatabaseDown"], until: 900)
        scene.advance(to: 30)
        scene.post(["alertname": "Later"], until: 900)
        scene.advance(to: 32)
        #expect(scene.disk.alerts.keys.sorted() == [0, 5000])
        let sent = scene.sent.count
        scene.start(options)
        #expect(scene.disk.alerts.keys.sorted() == [0, 1] && scene.value.view().alerts.count == 2)
        scene.post(["alertname": "DatabaseDown"], from: 0, until: 32)
        scene.advance(to: 60)
        #expect(scene.sent[sent...] == ["33.0 + -DatabaseDown all alerts resolved"])
        #expect(scene.value.brokenInvariants() == [])
    }
}

extension EngineScene {
    fileprivate var limit: AlertLimitStatus { value.view().counters.alertLimit }

    fileprivate mutating func start(_ options: EngineOptions, shortStarts: Int = 0) {
        value = disk.engine(options, value.settings, at: now, shortStarts: shortStarts)
        turn([.wake])
    }
}

extension JournalContents {
    /// The engine that a server builds from these contents, record by record.
    func engine(_ options: EngineOptions, _ settings: Settings, at now: Now, shortStarts: Int) -> Alertmanager
    {
        var recovery = Recovery(
            options: options, settings: settings, randomSource: SeededRandom(seed: 2), now: now,
            shortStarts: shortStarts)
        if let aliveAt { recovery.restore(.alive(aliveAt)) }
        for silence in silences.values { recovery.restore(.silence(silence)) }
        for entry in logEntries.values { recovery.restore(.logEntry(entry)) }
        for (_, row) in groups.sorted(by: { $0.key < $1.key }) { recovery.restore(.group(row)) }
        for (slot, row) in alerts.sorted(by: { $0.key < $1.key }) {
            recovery.restore(.alert(slot: slot, row))
        }
        return recovery.finish()
    }
}
