import AMGossip
import AMText
import Testing

@testable import AMCore

/// The cluster as a value, without an engine.
@Suite struct ClusterValueTests {
    private static func cluster(settleTimeout: GoDuration) -> Cluster {
        let gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
        var settings = ClusterSettings(gossip: gossip)
        settings.settleTimeout = settleTimeout
        return Cluster(settings, Limits(), at: EngineScene.epoch)
    }

    private static func isResume(_ action: ClusterAction) -> Bool {
        if case .resume = action { true } else { false }
    }

    @Test(arguments: [0, 60]) func `a node may notify once the cluster has settled`(seconds: Int64) {
        var random = SeededRandom(seed: 1)
        var now = EngineScene.epoch
        var cluster = Self.cluster(settleTimeout: .seconds(seconds))
        var actions = cluster.handle(.start(isEmpty: true), at: now, using: &random)
        let isReadyAtOnce = actions.contains(where: Self.isResume)
        while !actions.contains(where: Self.isResume), let wakeAt = cluster.wakeAt {
            now = Now(wall: now.wall + (wakeAt - now.steady), steady: wakeAt)
            actions = cluster.handle(.wake, at: now, using: &random)
        }
        let took = (now.steady - EngineScene.epoch.steady).inSeconds
        #expect(isReadyAtOnce == (seconds == 0) && took < 60 && !cluster.isDelayingNotifications)
        #expect(cluster.brokenInvariants() == [])
    }

    @Test func `a newer version of a waiting update takes the place of the older one`() throws {
        var queue = StreamUpdateQueue()
        for (id, comment) in [("a", "first"), ("b", "first"), ("a", "second")] {
            let start = EngineScene.epoch.wall
            var silence = Silence(
                id: id, matcherSets: [[]], startsAt: start, endsAt: start, updatedAt: start, expiresAt: start)
            silence.comment = comment
            queue.add(StreamUpdateQueue.Record(.silence(silence)))
        }
        let sent = try ClusterCodec.decodeSilences(queue.next(bytes: 1 << 20).flatMap(\.bytes))
        #expect(sent.map { "\($0.id) \($0.comment)" } == ["a second", "b first"] && queue.isEmpty)
    }

    private static func record(_ id: String) -> StreamUpdateQueue.Record {
        let start = EngineScene.epoch.wall
        let silence = Silence(
            id: id, matcherSets: [[]], startsAt: start, endsAt: start, updatedAt: start, expiresAt: start)
        return StreamUpdateQueue.Record(.silence(silence))
    }

    @Test func `updates that do not fit into a batch leave with the next ones`() {
        var queue = StreamUpdateQueue()
        for id in ["a", "a", "b", "c"] { queue.add(Self.record(id)) }
        let batches = (0..<3).map { _ in queue.next(bytes: 1).map(\.subject) }
        #expect(batches == ["a", "b", "c"].map { [Self.record($0).subject] } && queue.isEmpty)
    }

    @Test func `later updates for an unreachable node are relayed too`() {
        var outbox = Outbox(node: NodeName("b"), kind: .silences)
        outbox.add(Self.record("a"))
        outbox.startRelaying()
        outbox.add(Self.record("b"))
        #expect(outbox[.relayed].queue.all.map(\.subject) == ["a", "b"].map { Self.record($0).subject })
    }
}
