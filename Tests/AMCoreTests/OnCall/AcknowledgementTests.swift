import AMCore
import AMText
import Testing

struct AcknowledgementTests {
    @Test func `repeats stop, the end is notified, and the acknowledgement ends with it`() {
        var scene = EngineScene(.onCall(repeatAfter: 150), firing: "A")
        let id = scene.acknowledge("A", 50...5_000)
        scene.resolve("A", at: 950)
        #expect(scene.pages(until: 6_000) == ["1010 team -A all alerts resolved"])
        #expect(scene.disk.silences[id]?.endsAt == scene.wall(951))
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
        scene.answer = { $0.reason == .acknowledged ? .delivered(keep: nil) : nil }
        scene.acknowledge("A", 15...5_000)
        scene.advance(to: 20)
        let id = scene.notifications[0].notification.id
        scene.turn([.delivered(DeliveryOutcome(id: id, result: .delivered(keep: nil), seconds: 10))])
        #expect(scene.pages(until: 900) == ["20 team ~A acknowledged"])
    }

    @Test func `it stops the retries of a running flush`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.answer = { _ in .failed(text: "down", retry: true, reason: .serverError) }
        scene.acknowledge("A", 15...5_000)
        #expect(scene.pages(until: 900, after: 15) == [] && scene.notifications.count > 1)
    }

    @Test(arguments: [false, true]) func `a silence, or an edit without annotations, also mutes the end`(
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

    @Test func `it is refused without a firing alert or without a journal`() {
        var scene = EngineScene(.onCall(), firing: "A", "B")
        scene.resolve("B", at: 5)
        #expect(scene.acknowledge("B|C", 20...50) == Alertmanager.nothingToAcknowledge)
        scene.turn([.journal(failure: "full")])
        #expect(scene.acknowledge("A", 20...50).hasPrefix("the journal cannot be written"))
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
}
