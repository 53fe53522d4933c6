import AMCore
import AMTesting
import AMText
import Testing

@testable import AMServer

@Suite(.exclusive) struct LargePostTests {
    /// The alerts of a request have `count` fingerprints, of which `distinct` differ. These begin at `lowest`, and
    /// are `step` apart.
    @Test(
        arguments: [
            (1025, 1025, 1000, 3), (1025, 1025, 0, 1), (1025, 1025, .max - 1024, 1), (2048, 2048, 1, 2),
            (1025, 1, 1000, 1), (2500, 2, 1000, 2), (3000, 900, 1000, 1 << 50),
        ] as [(count: Int, distinct: Int, lowest: UInt64, step: UInt64)])
    func `an alert is awaited exactly while it is in a remaining part`(
        count: Int, distinct: Int, lowest: UInt64, step: UInt64
    ) throws {
        var random: TestRandom = TestRandom(seed: 1)
        let values: [UInt64] = (0..<count).map { lowest + UInt64($0 % distinct) * step }.shuffled(
            using: &random)
        var batch = AlertBatch(alerts: [PlainAlert(labels: LabelSet([Label("a", "b")]))], now: .epoch)
        let sample: PostedAlert = batch.alerts[0]
        batch.alerts = values.map { value in
            var alert: PostedAlert = sample
            alert.fingerprint = Fingerprint(rawValue: value)
            return alert
        }
        var post: LargePost = try #require(LargePost(.alerts(batch, RequestID(number: 1))))
        let probes: [UInt64] = Set(values.flatMap { [$0 &- 1, $0, $0 &+ 1] } + [0, .max]).sorted()
        for handedOut in stride(from: 0, to: count + LargePost.partSize, by: LargePost.partSize) {
            let remaining: Set<UInt64> = Set(values.dropFirst(handedOut))
            let wrong: [UInt64] = probes.filter {
                post.isAwaited(Fingerprint(rawValue: $0)) != remaining.contains($0)
            }
            #expect(wrong == [], "after \(handedOut) alerts")
            #expect(post.isDone == remaining.isEmpty)
            if !post.isDone { _ = post.next() }
        }
    }
}
