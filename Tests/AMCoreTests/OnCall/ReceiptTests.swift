import AMCore
import AMText
import Testing

/// An engine, the rounds of its first node, and a service whose receipts are `r1`, `r2`, … by attempt.
private struct Sirens {
    var scene: EngineScene
    var rounds = ReceiptPollSchedule()
    var pressed: Set<String> = []
    /// Replaces what the service answers.
    var outcome: (ReceiptRequest) -> ReceiptPollSchedule.Outcome? = { _ in nil }
    private(set) var requests: [String] = []

    /// A fires from the beginning, and is notified at second 10.
    init(repeatAfter: Int64 = 36_000, steps: [EscalationStep] = [], receiver: String = "team") {
        let settings = Settings.onCall(repeatAfter: repeatAfter, steps: steps) {
            ($0.kind, $0.ackDuration, $0.notifyAcknowledged) = ("pushover", .seconds(200), true)
        } route: {
            $0.receiver = receiver
        }
        scene = EngineScene(settings)
        scene.respond = { sent in
            guard sent.reason != .acknowledged else { return .delivered(keep: nil) }
            return .delivered(keep: ButtonReceipt.values(keeping: "r\(sent.id.number)", of: sent, at: .zero))
        }
        scene.fire("A", at: 0)
    }

    /// Reviews at each even second. Returns the requests since the last call.
    @discardableResult
    mutating func run(to end: Int) -> [String] {
        requests = []
        for second in stride(from: Int(scene.seconds) / 2 * 2 + 2, through: end, by: 2) {
            scene.advance(to: Double(second))
            rounds.review(scene.value.view(), at: scene.now) { _ in true }
            while let (request, due) = rounds.next, due <= scene.now.steady {
                requests.append(
                    "\(second) \(request == .read(request.receipt) ? "read" : "cancel") \(request.receipt.id)"
                )
                let result = outcome(request) ?? poll(request)
                rounds.reschedule(after: result, of: request, at: scene.now.steady)
            }
        }
        return requests
    }

    private mutating func poll(_ request: ReceiptRequest) -> ReceiptPollSchedule.Outcome {
        guard case .read(let receipt) = request, pressed.contains(receipt.id) else { return .responded }
        switch receipt.press(in: scene.value.view(), at: scene.now.wall) {
        case .respond(let result): return result.kind == .unavailable ? .pressWaits : .over
        case .submit(let draft):
            scene.set(draft, at: scene.seconds)
            return .over
        }
    }

    /// The acknowledgements that presses have made: author, start, end, and the number of alerts.
    var presses: [String] {
        scene.disk.silences.values.filter { $0.annotations["amserver_ack_via"] == "pushover" }.map { made in
            let span = [made.startsAt, made.endsAt].map { "\(Int(($0 - scene.wall(0)).inSeconds))" }
            let count = made.annotations["amserver_ack_alerts"]?.split(separator: ",").count ?? 0
            return "\(made.createdBy) \(span.joined(separator: " ")) \(count)"
        }.sorted()
    }
}

struct ReceiptTests {
    @Test func `a receipt is read every 10 seconds, and its press acknowledges for the receiver`() {
        var sirens = Sirens(steps: [.to("backup", after: 60)])
        #expect(sirens.run(to: 34) == ["10 read r1", "20 read r1", "30 read r1"])
        sirens.pressed = ["r1"]
        #expect(sirens.run(to: 200) == ["40 read r1"])
        #expect(sirens.presses == ["team 40 240 1"])
        #expect(sirens.scene.pages(until: 200) == ["40 team ~A acknowledged"])
    }

    @Test(arguments: [("acknowledged", 26), ("silenced", 26), ("resolved", 110)])
    func `the siren stops when its alerts are answered or reported as over, and is read a last time`(
        how: String, second: Int
    ) {
        var sirens = Sirens()
        sirens.run(to: 24)
        switch how {
        case "acknowledged": sirens.scene.acknowledge("A", 25...900)
        case "silenced": sirens.scene.set(SilenceDraft("A", 25...900), at: 25)
        default: sirens.scene.resolve("A", at: 25)
        }
        let requests = sirens.run(to: 400).drop { $0.hasSuffix("read r1") }
        #expect(Array(requests) == ["\(second) cancel r1", "\(second + 10) read r1"])
    }

    /// No new message follows, so the siren is the only page.
    @Test(arguments: ["resolved", "inhibited"]) func `a short break stops no siren`(how: String) throws {
        var sirens = Sirens()
        if how == "inhibited" {
            var settings = sirens.scene.value.settings
            let (source, target) = (
                try Matcher(name: "alertname", op: .equal, value: "B"),
                try Matcher(name: "alertname", op: .equal, value: "A")
            )
            settings.inhibitRules = [InhibitRule(name: "", source: [source], target: [target], equal: [])]
            sirens.scene.turn([.reload(settings, generation: 1)])
        }
        sirens.run(to: 24)
        if how == "resolved" { sirens.scene.resolve("A", at: 25) } else { sirens.scene.fire("B", at: 25) }
        var requests = sirens.run(to: 34)
        if how == "resolved" { sirens.scene.fire("A", at: 35) } else { sirens.scene.resolve("B", at: 35) }
        requests += sirens.run(to: 100)
        #expect(requests.allSatisfy { $0.hasSuffix("read r1") })
    }

    @Test func `a notice leaves the receipt, which counts for the alerts that are still free`() {
        var sirens = Sirens()
        sirens.scene.fire("B", at: 0)
        sirens.run(to: 24)
        sirens.scene.acknowledge("A", 25...900)
        #expect(sirens.run(to: 44) == ["30 read r1", "40 read r1"])
        sirens.pressed = ["r1"]
        sirens.run(to: 60)
        #expect(sirens.presses == ["team 50 250 1"])
    }

    @Test func `a repeat stops the siren before it, and a late press of that is not lost`() {
        var sirens = Sirens(repeatAfter: 90)
        sirens.run(to: 108)
        #expect(sirens.run(to: 112) == ["110 cancel r1", "110 read r2"])
        sirens.pressed = ["r1"]
        #expect(sirens.run(to: 200) == ["120 read r1", "120 read r2", "122 cancel r2", "132 read r2"])
        #expect(sirens.presses == ["team 120 320 1"])
    }

    @Test func `the old siren sounds while the new message is refused`() {
        var sirens = Sirens(repeatAfter: 90)
        sirens.run(to: 100)
        sirens.scene.respond = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        #expect(sirens.run(to: 200).allSatisfy { $0.hasSuffix("read r1") })
    }

    @Test func `a new first node stops a siren that was replaced before it took over`() {
        var sirens = Sirens(repeatAfter: 90)
        sirens.scene.advance(to: 114)
        sirens.scene.restart()
        #expect(sirens.run(to: 116) == ["116 cancel r1", "116 read r2"])
    }

    @Test(arguments: [false, true])
    func `a press does not renew an acknowledgement that ran out or was taken back`(isTakenBack: Bool) throws
    {
        var sirens = Sirens()
        sirens.pressed = ["r1"]
        sirens.run(to: 20)
        // The page that follows fails, so that the log entry keeps the receipt.
        sirens.scene.respond = { _ in .failed(text: "down", retry: false, reason: .serverError) }
        if isTakenBack { sirens.scene.expire(try #require(sirens.scene.disk.silences.keys.first), at: 50) }
        sirens.run(to: 220)
        sirens.scene.restart()
        sirens.rounds = ReceiptPollSchedule()
        #expect(sirens.run(to: 300) == ["222 read r1"])
        #expect(sirens.presses == ["team 10 \(isTakenBack ? 50 : 210) 1"])
    }

    @Test func `a press holds no alert that came later or was silenced meanwhile`() {
        var sirens = Sirens()
        sirens.scene.fire("B", at: 0)
        sirens.run(to: 12)
        sirens.scene.set(SilenceDraft("B", 13...15), at: 13)
        sirens.scene.fire("C", at: 16)
        sirens.pressed = ["r1"]
        sirens.run(to: 30)
        #expect(sirens.presses == ["team 20 220 1"])
    }

    @Test func `the siren of a participant stops at the handover, and that of a step goes on`() {
        var sirens = Sirens(steps: [.to("backup", after: 60)], receiver: "rota")
        #expect(sirens.run(to: 400).filter { $0.contains("cancel") } == ["300 cancel r1"])
    }

    @Test func `the siren of an entry that a reload removes stops`() {
        var sirens = Sirens()
        sirens.run(to: 12)
        sirens.scene.turn([.reload(.onCall(), generation: 1)])
        #expect(sirens.run(to: 60) == ["14 cancel r1", "24 read r1"])
    }

    @Test func `a node that lacks the alerts stops no siren, and keeps the press until they come`() {
        var sirens = Sirens()
        sirens.scene.advance(to: 12)
        let entries = sirens.scene.disk.logEntries
        sirens.scene.disk = JournalContents()
        sirens.scene.disk.logEntries = entries
        sirens.scene.restart()
        sirens.pressed = ["r1"]
        #expect(sirens.run(to: 26) == ["14 read r1", "24 read r1"])
        sirens.scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(sirens.run(to: 60) == ["34 read r1"])
        #expect(sirens.presses == ["team 34 234 1"])
    }

    @Test func `failed readings get pauses of up to a minute, and end with the receipt's life`() {
        var sirens = Sirens()
        sirens.outcome = { _ in .failed(retryAfter: .zero) }
        #expect(sirens.run(to: 200) == [10, 20, 40, 80, 140, 200].map { "\($0) read r1" })
        sirens.scene.advance(to: 20 + ButtonReceipt.lifetime.inSeconds)
        #expect(sirens.run(to: Int(sirens.scene.seconds) + 100) == [])
    }

    @Test func `a cancellation that fails is tried five times, with readings in between`() {
        var sirens = Sirens()
        sirens.outcome = { $0 == .cancel($0.receipt) ? .failed(retryAfter: .zero) : nil }
        sirens.run(to: 12)
        sirens.scene.acknowledge("A", 13...900)
        let expected = (0..<5).flatMap { ["\(14 + 10 * $0) cancel r1", "\(24 + 10 * $0) read r1"] }
        #expect(sirens.run(to: 200) == expected)
    }

    @Test func `a reading waits as long as the service asks, and one that succeeds ends the longer pauses`() {
        var sirens = Sirens()
        sirens.outcome = { _ in .failed(retryAfter: .seconds(30)) }
        #expect(sirens.run(to: 42) == ["10 read r1", "40 read r1"])
        sirens.outcome = { _ in nil }
        sirens.run(to: 72)
        sirens.outcome = { _ in .failed(retryAfter: .zero) }
        #expect(sirens.run(to: 100) == ["80 read r1", "90 read r1"])
    }

    @Test func `a cancellation comes before readings that are overdue`() {
        var sirens = Sirens(steps: [.to("backup", after: 50)], receiver: "rota")
        sirens.run(to: 62)
        sirens.scene.advance(to: 300)
        #expect(sirens.run(to: 302).first == "302 cancel r1")
    }

    @Test func `a node asks only about the integrations that it knows, and that are left to it`() throws {
        var sirens = Sirens()
        sirens.scene.advance(to: 12)
        sirens.rounds.review(sirens.scene.value.view(), at: sirens.scene.now) { _ in false }
        #expect(sirens.rounds.integrations.isEmpty)
        sirens.run(to: 14)
        sirens.rounds.forget(try #require(sirens.rounds.integrations.first))
        #expect(sirens.rounds.integrations.isEmpty)
    }

    @Test func `a finished receipt is remembered only while the log has it`() {
        var sirens = Sirens()
        sirens.outcome = { _ in .over }
        #expect(sirens.run(to: 30) == ["10 read r1"])
        sirens.rounds.review(EngineScene(.onCall()).value.view(), at: sirens.scene.now) { _ in true }
        #expect(sirens.run(to: 50) == ["32 read r1"])
    }

    @Test func `a receipt is no longer current once its alerts are reported as over, and ends with its life`()
    {
        var sirens = Sirens()
        sirens.scene.resolve("A", at: 20)
        sirens.scene.advance(to: 120)
        let (view, now) = (sirens.scene.value.view(), sirens.scene.now.wall)
        #expect(ButtonReceipt.all(in: view, at: now).map(\.isCurrent) == [false])
        #expect(ButtonReceipt.all(in: view, at: now + ButtonReceipt.lifetime).isEmpty)
    }

    @Test func `an alert that no message had does not keep the siren of an acknowledged one sounding`() {
        var sirens = Sirens()
        sirens.run(to: 12)
        sirens.scene.respond = { _ in nil }
        sirens.scene.fire("B", at: 13)
        sirens.scene.acknowledge("A", 13...900)
        #expect(sirens.run(to: 14) == ["14 cancel r1"])
    }

    @Test func `an alert that has ended while it was inhibited does not keep the siren sounding`() throws {
        var sirens = Sirens()
        var settings = sirens.scene.value.settings
        settings.inhibitRules = [try InhibitRule("S", inhibits: "A")]
        sirens.scene.turn([.reload(settings, generation: 1)])
        sirens.scene.fire("B", at: 0)
        sirens.scene.set(SilenceDraft("S", 0...900), at: 0)
        sirens.scene.fire("S", at: 15)
        sirens.scene.acknowledge("B", 20...900)
        sirens.scene.resolve("A", at: 30)
        #expect(sirens.run(to: 140).filter { $0.contains("cancel") } == ["120 cancel r1"])
    }

    @Test func `the siren goes on after a reload that puts its receiver on a schedule`() {
        var sirens = Sirens(receiver: "one")
        sirens.run(to: 12)
        var settings = sirens.scene.value.settings
        (settings.route.receiver, settings.route.groupWait) = ("rota", .minutes(10))
        sirens.scene.turn([.reload(settings, generation: 1)])
        #expect(sirens.run(to: 24) == ["20 read r1"])
    }

    @Test(arguments: [false, true])
    func `a press counts after a silence from before its message, or an acknowledgement of another incident`(
        isAcknowledged: Bool
    ) {
        var sirens = Sirens()
        if isAcknowledged {
            sirens.scene.acknowledge("A", 1...15)
            sirens.scene.resolve("A", at: 2)
            sirens.scene.fire("A", at: 3)
        } else {
            sirens.scene.set(SilenceDraft("A", 1...5), at: 1)
        }
        sirens.run(to: 18)
        sirens.pressed = ["r1"]
        sirens.run(to: 22)
        #expect(sirens.presses == ["team 20 220 1"])
    }
}
