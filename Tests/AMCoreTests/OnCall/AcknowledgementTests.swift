import AMCore
import AMText
import Testing

struct AcknowledgementTests {
    @Test func `repeats stop, the end is notified, and the acknowledgement ends with it`() {
        var scene = EngineScene(.onCall(repeatAfter: 150), firing: "A")
        let id = scene.acknowledge("A", 50...5_000)
        scene.resolve("A", at: 950)
        #expect(scene.pages(until: 6_000) == ["1010 team -A all alerts resolved"])
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(1_086))
        #expect(scene.disk.silences[id]?.acknowledgesUpTo == scene.wall(0))
    }

    @Test func `a new alert pages, and its end does not resolve a group with a held alert`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.acknowledge("A|B", 50...5_000)
        scene.fire("B", at: 60)
        scene.resolve("B", at: 150)
        #expect(
            scene.pages(until: 900) == [
                "110 team ~A+B new alerts added", "210 team ~A-B some alerts resolved",
            ])
    }

    @Test func `an alert that ends and fires again between two flushes pages`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.acknowledge("A", 20...5_000)
        scene.resolve("A", at: 40)
        scene.fire("A", at: 60)
        #expect(scene.pages(until: 900) == ["110 team +A new alerts added"])
    }

    @Test func `it outlives seconds in which one of two senders calls the alert resolved`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 60)]), firing: "A")
        let id = scene.acknowledge("A", 20...200)
        scene.resolve("A", at: 40)
        let stored: LabelSet = ["amserver_ack": scene.wall(0).rfc3339Nano()]
        #expect(scene.set(SilenceDraft("A", 20...5_000, stored, id: id), at: 50) == id)
        scene.advance(to: 100)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.pages(until: 900) == [])
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(5_000))
    }

    /// Posts an alert as a sender does that gives an end and no start.
    private static func postWithoutStart(_ name: String, _ scene: inout EngineScene, at second: Double) {
        scene.advance(to: second)
        scene.post(["alertname": name], from: second + 300, until: second + 300)
    }

    @Test(arguments: [false, true]) func `a start that the server made up is no new start`(hasEnd: Bool) {
        var scene = EngineScene(.onCall(repeatAfter: 150, steps: [.to("backup", after: 60)]))
        Self.postWithoutStart("A", &scene, at: 0)
        scene.acknowledge("A", 20...5_000)
        for second in stride(from: 30.0, to: 900, by: 60) {
            scene.advance(to: second)
            if hasEnd {
                Self.postWithoutStart("A", &scene, at: second)
            } else {
                scene.post(["alertname": "A"])
            }
        }
        #expect(scene.pages(until: 900) == [])
    }

    @Test(arguments: ["A", "B"]) func `with made-up starts a new alert pages, and so does one that returns`(
        name: String
    ) {
        var scene = EngineScene(.onCall())
        Self.postWithoutStart("A", &scene, at: 0)
        scene.acknowledge("A|B", 20...5_000)
        if name == "A" { scene.resolve("A", at: 40) }
        for second in stride(from: 50.0, to: 900, by: 50) {
            for one in ["A", name] { Self.postWithoutStart(one, &scene, at: second) }
        }
        #expect(scene.pages(until: 900) == ["110 team \(name == "A" ? "+A" : "~A+B") new alerts added"])
    }

    @Test func `overlapping ones each hold the alerts that are old enough for them`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 20)]), firing: "A")
        scene.acknowledge("A|B|C", 15...5_000)
        scene.fire("B", at: 20)
        scene.acknowledge("A|B|C", 25...300)
        scene.fire("C", at: 30)
        scene.acknowledge("A|B|C", 35...150)
        let expected = ["150 team ~A~B+C no longer muted", "170 backup ~A~B+C not acknowledged"]
        #expect(scene.pages(until: 290) == expected)
    }

    @Test(arguments: [false, true]) func `its end is notified at once`(isTakenBack: Bool) {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A", 20...(isTakenBack ? 5_000 : 250))
        scene.restart(after: 5)
        scene.turn([.reload(.onCall(), generation: 1)])
        if isTakenBack { scene.expire(id, at: 250) }
        scene.advance(to: 300)
        scene.restart()
        #expect(scene.pages(until: 900) == ["250 team +A no longer muted"])
    }

    @Test func `one that ended while the node was down pages at the start`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.acknowledge("A", 20...50)
        scene.restart(after: 40)
        #expect(scene.pages(until: 900) == ["60 team +A no longer muted"])
    }

    @Test func `what is acknowledged before its first notification is never notified`() {
        var scene = EngineScene(.onCall { $0.notifyAcknowledged = true }, firing: "A")
        scene.fire("B", at: 20)
        scene.acknowledge("B", 30...5_000)
        scene.resolve("B", at: 300)
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `it is announced once, and again only if it takes in more`() throws {
        var scene = EngineScene(.onCall { $0.notifyAcknowledged = true }, firing: "A")
        let id = scene.acknowledge("A|B", 50...500)
        scene.fire("B", at: 60)
        let stored = try #require(scene.disk.silences[id]?.annotations)
        #expect(scene.set(SilenceDraft("A|B", 70...5_000, stored, id: id), at: 70) == id)
        #expect(scene.acknowledge("A|B", 600...5_000, id: id) == id)
        scene.acknowledge("A|B", 700...6_000, id: id)
        let expected = [
            "50 team ~A acknowledged", "150 team ~A+B new alerts added", "600 team ~A~B acknowledged",
        ]
        #expect(scene.pages(until: 900) == expected)
    }

    @Test func `one that arrives during an attempt is announced after it`() {
        var scene = EngineScene(.onCall { $0.notifyAcknowledged = true }, firing: "A")
        scene.respond = { $0.reason == .acknowledged ? .delivered(keep: nil) : nil }
        scene.acknowledge("A", 15...5_000)
        scene.advance(to: 20)
        let id = scene.notifications[0].notification.id
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 10))])
        #expect(scene.pages(until: 900) == ["20 team ~A acknowledged"])
    }

    @Test func `it stops the retries of a running flush`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.respond = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        scene.acknowledge("A", 15...5_000)
        #expect(scene.pages(until: 900, after: 15) == [] && scene.notifications.count > 1)
    }

    @Test(arguments: [false, true])
    func `a silence, or an edit that removes the annotation, also mutes the resolved notification`(
        isEdit: Bool
    ) {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A", 20...5_000)
        scene.set(SilenceDraft("A", 20...5_000, id: isEdit ? id : ""), at: 30)
        scene.resolve("A", at: 40)
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `it begins at once and never holds alerts of the future`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.set(SilenceDraft("A", 900...5_000, ["amserver_ack": "2099-01-01T00:00:00Z"]), at: 20)
        #expect(scene.disk.silences[id]?.startsAt == scene.wall(20))
        #expect(scene.disk.silences[id]?.acknowledgesUpTo == scene.wall(0))
    }

    @Test func `it is refused without a firing alert`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.resolve("B", at: 5)
        #expect(scene.acknowledge("B|C", 20...50) == Alertmanager.nothingToAcknowledge)
    }

    @Test func `without a journal it is taken from memory, and written later`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 60)]), firing: "A")
        let silence = scene.set(SilenceDraft("B", 0...5_000), at: 0)
        scene.turn([.journal(failure: "full")])
        let id = scene.acknowledge("A", 20...5_000)
        #expect(scene.disk.silences[id] == nil)
        #expect(scene.acknowledge("A", 20...5_000, id: silence).hasSuffix("cannot be saved: full"))
        #expect(scene.set(SilenceDraft("A", 20...5_000, id: id), at: 20).hasSuffix("cannot be saved: full"))
        scene.advance(to: 200)
        scene.turn([.journal(failure: nil)])
        scene.restart()
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(5_000))
        #expect(scene.pages(until: 900) == [])
    }

    @Test func `one that waits for the disk when the journal fails is not refused`() {
        let scene = EngineScene(.onCall(), firing: "A")
        var value = scene.value
        let draft = SilenceDraft("A", 0...50, SilenceDraft.acknowledging)
        _ = value.turn([.setSilence(draft, RequestID(number: 9))], at: scene.now, durableUpTo: 0)
        var failures: [String] = []
        let turn = value.turn([.journal(failure: "full")], at: scene.now, durableUpTo: 0)
        for case .reply(_, .inMemory(_, let failure)) in turn.effects { failures.append(failure) }
        #expect(failures == ["full"])
    }

    @Test func `groups without on-call keys and acknowledgements store nothing new`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.set(SilenceDraft("A", 20...500), at: 20)
        scene.fire("C", at: 30)
        scene.advance(to: 200)
        #expect(scene.disk.groups.values.map(\.watch) == [nil])
        #expect(scene.disk.logEntries.values.map(\.stillOpen) == [[]])
        #expect(scene.disk.logEntries.values.map(\.receiverValues) == [[]])
    }

    @Test(arguments: ["A", "B"]) func `it ends with its alerts, although a newer one matches`(name: String)
        throws
    {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A|B", 20...5_000)
        scene.resolve("A", at: 30)
        scene.fire(name, at: 30.5)
        scene.advance(to: 200)
        #expect(try #require(scene.disk.silences[id]).endsAt < scene.wall(200))
    }

    @Test func `a newer alert whose start is in the future pages once`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.acknowledge("A|B", 20...5_000)
        scene.post(["alertname": "B"], from: 900, until: 9_000)
        #expect(scene.pages(until: 400) == ["110 team ~A+B new alerts added"])
    }

    @Test func `two of them hold the alerts of a sender whose clock is ahead`() {
        var scene = EngineScene(.onCall(), firing: "A")
        for (name, second) in [("B", 20), ("C", 30)] as [(String, Int64)] {
            scene.post(["alertname": name], from: Double(second + 60), until: 9_000)
            scene.acknowledge("A|B|C", second...5_000)
        }
        #expect(scene.pages(until: 150) == [])
    }

    @Test func `its posted start is ignored, even if that is after its end`() {
        var scene = EngineScene(.onCall(), firing: "A")
        var draft = SilenceDraft("A", 20...500, SilenceDraft.acknowledging)
        draft.startsAt = scene.wall(900)
        let id = scene.set(draft, at: 20)
        #expect(scene.disk.silences[id]?.startsAt == scene.wall(20))
    }

    /// A peer may have received the alert a moment later, and then has a later start for it.
    @Test(arguments: ["true", "2099-01-01T00:00:00Z"])
    func `it covers a made-up start up to the present`(value: String) {
        var scene = EngineScene(.onCall())
        Self.postWithoutStart("A", &scene, at: 0)
        let id = scene.set(SilenceDraft("A", 20...500, ["amserver_ack": value]), at: 20)
        #expect(scene.disk.silences[id]?.acknowledgesUpTo == scene.wall(20))
    }

    @Test func `an edit with an earlier time frees the alerts that began after it`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.fire("B", at: 5)
        let id = scene.acknowledge("A|B", 20...500)
        scene.set(
            SilenceDraft("A|B", 20...500, ["amserver_ack": scene.wall(0).rfc3339Nano()], id: id), at: 30)
        #expect(scene.value.view().acknowledgedCount(at: scene.now.wall) == 1)
    }

    @Test func `without a firing alert, an edit can neither acknowledge anew nor change the matchers`() throws
    {
        var scene = EngineScene(.onCall(), firing: "A")
        let id = scene.acknowledge("A", 20...500)
        let stored = try #require(scene.disk.silences[id]).annotations
        scene.resolve("A", at: 30)
        #expect(scene.acknowledge("A", 40...900, id: id) == Alertmanager.nothingToAcknowledge)
        #expect(
            scene.set(SilenceDraft("B", 40...900, stored, id: id), at: 40)
                == Alertmanager.nothingToAcknowledge)
    }

    @Test(arguments: [false, true])
    func `posting true again, or a copy, covers an escalated alert and is announced`(isCopy: Bool) throws {
        let settings = Settings.onCall(steps: [.to("backup", after: 600)]) { $0.notifyAcknowledged = true }
        var scene = EngineScene(settings, firing: "A")
        let id = scene.acknowledge("A", 20...900)
        scene.escalate(at: 50)
        let stored = try #require(scene.disk.silences[id]).annotations
        let annotations = isCopy ? stored : LabelSet(stored.labels + [Label("amserver_ack", "true")])
        scene.set(SilenceDraft("A", 20...900, annotations, id: isCopy ? "" : id), at: 70)
        #expect(
            scene.pages(until: 90, after: 60).sorted() == [
                "70 backup ~A acknowledged", "70 team ~A acknowledged",
            ])
    }

    @Test func `an edit without annotations does not widen one that an Alertmanager has stored`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.merge(SilenceDraft("A|B", 20...100, SilenceDraft.acknowledging, id: "a"), at: 20)
        scene.fire("B", at: 25)
        var edit = SilenceDraft("A|B", 20...5_000, id: "a")
        edit.keepsAnnotations = true
        scene.set(edit, at: 30)
        #expect(scene.pages(until: 200) == ["110 team ~A+B new alerts added"])
    }

    @Test func `its list may have 500 entries`() {
        var scene = EngineScene(.onCall(), firing: "A")
        let list = String(repeating: "1,", count: 499) + Fingerprint(of: ["alertname": "A"]).description
        scene.set(SilenceDraft("A", 0...900, ["amserver_ack": "true", "amserver_ack_alerts": list]), at: 0)
        #expect(scene.value.view().acknowledgedCount(at: scene.now.wall) == 1)
    }
}
