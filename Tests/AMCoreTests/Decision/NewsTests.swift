import AMCore
import AMText
import Testing

/// Which alerts a message marks as new.
struct NewsTests {
    @Test func `a page marks the alerts that are unknown or page again, and other messages mark none`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.fire("B", at: 50)
        scene.acknowledge("A", 120...150)
        scene.fire("C", at: 160)
        scene.acknowledge("C", 161...900)
        scene.resolve("B", at: 165)
        scene.advance(to: 300)
        let news = scene.notifications.map(\.notification).map { sent in
            sent.page + ": " + sent.alerts.filter(\.isNew).compactMap { $0.labels["alertname"] }.joined()
        }
        #expect(
            news == [
                "team +A first notification: A", "team +A+B new alerts added: B",
                "team +A+B no longer muted: A",
                "team +A-B~C some alerts resolved: ",
            ])
        #expect(scene.notifications.flatMap(\.notification.alerts).allSatisfy { $0.acknowledgedAt == nil })
    }
}
