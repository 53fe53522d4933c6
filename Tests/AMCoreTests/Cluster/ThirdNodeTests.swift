import AMCore
import AMTesting
import AMText
import Testing

/// With timers of ten seconds, the first node sends several messages while the third waits for its position.
@Suite struct ThirdNodeTests {
    private static let all = [0, 1, 2]

    /// The alerts fire at 30, and the first flush is at 31.
    private static func scene(_ names: [String]) -> ClusterScene {
        var scene = ClusterScene(.simple(wait: 1, interval: 10, groupBy: .names([])), count: 3)
        scene.run(to: 30)
        for name in names { scene.post(["alertname": name], until: 1000, to: all) }
        return scene
    }

    @Test(.long, arguments: [35.0, 55, 65, 75], [false, true])
    func `the third node repeats nothing of the messages that it has waited for`(
        end: Double, staysFiring: Bool
    ) {
        var scene = Self.scene(["A", "B"] + (staysFiring ? ["C"] : []))
        for (name, second) in [("A", end), ("B", end + 10)] {
            scene.run(to: second)
            scene.post(["alertname": name], from: 30, until: second, to: Self.all)
        }
        scene.run(to: end + 90)
        let (first, second) = (Int(end) + 6, Int(end) + 16)
        let expected =
            staysFiring
            ? ["31 a +A,B,C -", "\(first) a +B,C -A", "\(second) a +C -B"]
            : ["31 a +A,B -", "\(first) a +B -A", "\(second) a + -B"]
        #expect(scene.sent == expected)
        #expect(scene.faults == [])
    }

    /// Only the third node gets the post with which `A` fires again.
    @Test func `an alert that fires again pages although its resolution arrived during the wait`() {
        var scene = Self.scene(["A", "B"])
        for (name, second) in [("A", 35.0), ("B", 45)] {
            scene.run(to: second)
            scene.post(["alertname": name], from: 30, until: second, to: Self.all)
        }
        scene.run(to: 55)
        scene.post(["alertname": "A"], until: 1000, to: [2])
        scene.run(to: 62)
        #expect(scene.sent.last == "61 c +A -B")
    }
}
