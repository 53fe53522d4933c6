import AMCore
import AMText
import Testing

/// What a node writes while nothing happens.
@Suite struct IdleTests {
    @Test func `without alerts a node writes nothing`() {
        var scene = EngineScene(.simple())
        scene.turn([.wake])
        scene.advance(to: 7200)
        #expect(scene.disk == JournalContents())
    }

    @Test func `with an alert it writes once a minute that it runs`() {
        var scene = EngineScene(.simple(interval: 3600))
        scene.post(["alertname": "Watchdog"], until: 9000)
        var written: Set<Timestamp> = []
        for second in 60..<660 {
            scene.advance(to: Double(second))
            written.insert(scene.disk.aliveAt ?? .zero)
        }
        #expect(written.sorted() == (1...10).map { scene.wall(60 * Double($0)) })
    }
}
