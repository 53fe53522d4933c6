import AMGossip
import AMMessages
import AMNet
import AMTesting
import Testing

/// A transport that rejects all peers.
@Suite(.exclusive) struct GossipRejectionTests {
    private let notices = BlockingQueue<GossipTransportNotice>()

    private func rejectingNode() throws -> TestGossipNode {
        let node = try TestGossipNode(starts: false) { [notices] settings in
            settings.notice = { notices.put($0) }
        }
        node.transport.rejectPeers(reason: "it is alone")
        node.start(isReplying: true)
        return node
    }

    @Test func `a packet is dropped, and a notice names its sender`() throws {
        let (node, stranger) = (try rejectingNode(), try TestGossipNode())
        stranger.transport.perform(.send(to: node.endpoint, [1, 2, 3]))
        let notice = try #require(notices.take(within: 60_000))
        #expect(notice.isWarning)
        #expect(notice.text == "rejected gossip from \(stranger.endpoint), because it is alone")
        node.transport.stop()
        #expect(node.take(within: 0) == nil)
    }

    @Test func `a rejecting node contacts nobody until it admits peers again`() throws {
        let (node, other) = (try rejectingNode(), try TestGossipNode())
        node.transport.perform(.send(to: other.endpoint, [1]))
        node.transport.perform(Sample.dial(1, Sample.ping(1), to: other.endpoint))
        #expect(node.next()?.hasPrefix("out failed") == true)
        node.transport.admitPeers()
        node.transport.perform(.send(to: other.endpoint, [2]))
        guard case .datagram(_, let packet)? = other.take(within: 60_000) else {
            Issue.record("the first event is no packet")
            return
        }
        #expect(packet == [2])
    }

    @Test func `each connection is closed without a reply, with one notice for all`() throws {
        let (node, stranger) = (try rejectingNode(), try TestGossipNode())
        for number: UInt64 in 1...20 {
            stranger.transport.perform(Sample.dial(number, Sample.ping(1), to: node.endpoint))
            let outcome: String = stranger.next() ?? "nothing"
            #expect(outcome.hasPrefix("out failed") || outcome.hasPrefix("out unreadable"), "\(outcome)")
        }
        node.transport.stop()
        #expect(node.take(within: 0) == nil)
        #expect(notices.take(within: 0)?.text.hasPrefix("rejected gossip from 127.0.0.1:") == true)
        #expect(notices.take(within: 0) == nil)
    }
}
