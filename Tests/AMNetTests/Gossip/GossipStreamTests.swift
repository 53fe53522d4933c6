import AMBytes
import AMGossip
import AMMessages
import AMTesting
import Glibc
import NIOPosix
import Testing

@testable import AMNet

@Suite(.exclusive) struct GossipStreamTests {
    /// Sends a stream from one node to the other, which responds with `reply`. Returns the events of both.
    private func exchange(
        _ a: TestGossipNode, _ b: TestGossipNode, _ message: StreamMessage, reply: StreamMessage?
    ) -> [String] {
        a.transport.perform(Sample.dial(1, message, to: b.endpoint, awaitsReply: reply != nil))
        let received = b.take()
        guard let reply else {
            if case .received(let id, _)? = received { b.transport.perform(.close(id)) }
            return [received.map(TestGossipNode.summary) ?? "nothing", a.next() ?? "nothing"]
        }
        b.transport.perform(Sample.reply(received, reply))
        return [received.map(TestGossipNode.summary) ?? "nothing", a.next() ?? "nothing"]
    }

    @Test func `streams of every kind, and their replies, are exchanged`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode()
        let long = Sample.state(600_000)
        let other = Sample.state(400_000, seed: 2)
        let cases: [(StreamMessage, StreamMessage?)] = [
            (Sample.ping(7), Sample.ack(7)),
            (.user([1, 2, 3]), nil),
            (.user([UInt8](repeating: 9, count: 300_000)), nil),
            (Sample.state(0), Sample.state(14)),
            (long, other),
            (Sample.state(100), .error("no")),
        ]
        var seen: [[String]] = []
        var wanted: [[String]] = []
        for (message, reply) in cases {
            seen.append(exchange(a, b, message, reply: reply))
            let back = reply.map { "out " + TestGossipNode.summary($0) } ?? "out written"
            wanted.append(["in " + TestGossipNode.summary(message), back])
        }
        #expect(seen == wanted)
    }

    @Test func `states of ten megabytes are exchanged in both directions`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode()
        // Compression would only make this test slower.
        let form = WireForm(isCompressing: false)
        let long = Sample.state(10_000_000)
        let other = Sample.state(11_000_000, seed: 2)
        a.transport.perform(Sample.dial(1, long, to: b.endpoint, form: form))
        let received = b.take()
        b.transport.perform(Sample.reply(received, other, form: form))
        #expect(
            [received.map(TestGossipNode.summary), a.next()] == [
                "in " + TestGossipNode.summary(long), "out " + TestGossipNode.summary(other),
            ])
    }

    @Test func `a packet does not wait for states that are being decoded`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode()
        let zeros = StreamMessage.user([UInt8](repeating: 0, count: 500_000))
        // Occupies the threads that decompress, until the packet has arrived.
        let gate = BlockingQueue<Void>()
        for _ in 0..<8 { b.transport.shared.coders.submit { _ in _ = gate.take(within: 120_000) } }
        let bytes = zeros.encoded(WireForm(), isDialling: true)
        let clients = try (0..<4).map { _ in try RawClient(b.port) }
        for client in clients { client.send(bytes) }
        a.transport.perform(.send(to: b.endpoint, [1]))
        let first = b.next()
        for _ in 0..<8 { gate.put(()) }
        a.transport.perform(Sample.dial(1, Sample.ping(1), to: b.endpoint, awaitsReply: false))
        let rest = Set((0..<5).map { _ in b.next() })
        #expect(first == "packet 1: [1]")
        #expect(rest == ["in ping 1", "in " + TestGossipNode.summary(zeros)])
    }

    @Test func `a state in pieces of any size is read, and the reply has no label`() throws {
        let b = try TestGossipNode { $0.label = Array("blue".utf8) }
        let form = WireForm(label: Array("blue".utf8))
        let state = Sample.state(700_000)
        let bytes = state.encoded(form, isDialling: true)
        var random = TestRandom(seed: 5)
        let client = try RawClient(b.port)
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = 1 + random.below(random.below(50) == 0 ? 50_000 : 2_000)
            client.send(rest.prefix(count))
            rest = rest.dropFirst(count)
        }
        let received = b.take()
        b.transport.perform(Sample.reply(received, Sample.ack(3), form: form))
        while client.receive() {}
        var reader = StreamReader.dialling()
        let reply = try reader.add(client.unread).map(TestGossipNode.summary)
        #expect(
            [received.map(TestGossipNode.summary), reply] == ["in " + TestGossipNode.summary(state), "ack 3"])
    }

    @Test func `a stream with another label, or none, is reported and closed`() throws {
        let b = try TestGossipNode { $0.label = Array("blue".utf8) }
        let green = WireForm(label: Array("green".utf8))
        let inputs: [[UInt8]] = [
            Sample.ping(1).encoded(green, isDialling: true),
            Sample.ping(1).encoded(WireForm(), isDialling: true),
            [0xF4, 0],
            Array("\u{F4}GET / HTTP/1.1\r\n\r\n".utf8),
        ]
        var seen: [String] = []
        for input in inputs {
            let client = try RawClient(b.port)
            client.send(input)
            let received = b.take()
            seen.append(received.map(TestGossipNode.summary) ?? "nothing")
            if case .ended(let id, _)? = received { b.transport.perform(.close(id)) }
            seen.append(client.readToEnd() ?? "still open")
        }
        let other = "in unreadable: label is not acceptable"
        #expect(seen == [other, "", other, "", "in unreadable: label header is broken", "", other, ""])
    }

    @Test func `garbage on both ports does no harm`() throws {
        let a = try TestGossipNode()
        let b = try TestGossipNode()
        var random = TestRandom(seed: 11)
        for _ in 0..<30 {
            let junk = (0..<random.below(3_000)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
            RawClient.sendDatagram(Array(junk.prefix(1_400)), to: b.port)
            let client = try RawClient(b.port)
            client.send(junk)
            client.finish()
        }
        a.transport.perform(Sample.dial(1, Sample.ping(77), to: b.endpoint))
        var pings = 0
        while let event = b.take() {
            if case .received(_, let message) = event, TestGossipNode.summary(message) == "ping 77" {
                b.transport.perform(Sample.reply(event, Sample.ack(77)))
                pings += 1
                break
            }
            if case .ended(let id, .unreadable) = event { b.transport.perform(.close(id)) }
        }
        #expect([a.next(), "\(pings)"] == ["out ack 77", "1"])
    }

    @Test func `a stream to a closed port or a silent peer ends with the cause`() throws {
        let a = try TestGossipNode()
        let silent = try SilentListener()
        var gone = a.endpoint
        do {
            let former = try TestGossipNode()
            gone = former.endpoint
            former.transport.stop()
        }
        let quiet = Endpoint(a.endpoint.address, silent.port)
        a.transport.perform(Sample.dial(1, Sample.ping(1), to: gone))
        let first = a.next()
        a.transport.perform(Sample.dial(2, Sample.ping(1), to: quiet, timeout: .milliseconds(50)))
        let second = a.next()
        a.transport.perform(Sample.dial(3, Sample.state(9), to: quiet, timeout: .milliseconds(50)))
        let third = a.next()
        #expect(
            [first, second, third] == [
                "out failed: dial tcp \(gone): connect: connection refused", "out failed: i/o timeout",
                "out failed: i/o timeout",
            ])
    }

    @Test func `an incomplete stream is reported, an empty one is not`() throws {
        let b = try TestGossipNode()
        let bytes = Sample.state(5_000).encoded(WireForm(), isDialling: true)
        // Like a check whether the port is open.
        try RawClient(b.port).finish()
        let cut = try RawClient(b.port)
        cut.send(bytes.dropLast(100))
        cut.finish()
        #expect(b.next() == "in failed: unexpected EOF")
    }

    @Test func `a stream that stalls is reported and closed at the timeout`() throws {
        let b = try TestGossipNode(starts: false) { $0.streamTimeout = .milliseconds(300) }
        let slow = try RawClient(b.port)
        slow.send(Sample.state(5_000).encoded(WireForm(), isDialling: true).dropLast(100))
        b.start()
        #expect(b.next() == "in failed: i/o timeout")
        #expect(slow.readToEnd() == "")
    }

    @Test func `a message is not lost if its sender closes the connection at once`() throws {
        let b = try TestGossipNode()
        let message = StreamMessage.user([UInt8](repeating: 3, count: 400_000))
        do {
            let client = try RawClient(b.port)
            client.send(message.encoded(WireForm(), isDialling: true))
        }
        #expect(b.next() == "in " + TestGossipNode.summary(message))
    }

    @Test func `beyond the connection limit, the one that has been silent for longest is closed`() throws {
        let b = try TestGossipNode { $0.limits.accepted = 2 }
        let bytes = Sample.ping(4).encoded(WireForm(), isDialling: true)
        let first = try RawClient(b.port)
        first.send(bytes.prefix(2))
        let second = try RawClient(b.port)
        second.send(bytes)
        let received = b.take()
        let third = try RawClient(b.port)
        third.send(bytes)
        let refused = b.next()
        let closed = first.readToEnd()
        let last = b.take()
        b.transport.perform(Sample.reply(received, Sample.ack(4)))
        b.transport.perform(Sample.reply(last, Sample.ack(4)))
        let replies = [second.readToEnd(), third.readToEnd()].map { $0?.isEmpty == false }
        #expect([refused, closed] == ["in failed: too many connections", ""])
        #expect(replies == [true, true])
        #expect(b.transport.counts.connectionsShed == 1)
    }

    @Test func `streams beyond the memory limit are closed, and their memory is released`()
        throws
    {
        let b = try TestGossipNode { $0.limits.streamBytes = 50_000 }
        let large = StreamMessage.user((0..<200_000).map { UInt8(truncatingIfNeeded: $0 * $0 / 7) })
        let form = WireForm(isCompressing: false)
        let client = try RawClient(b.port)
        client.send(large.encoded(form, isDialling: true))
        let refused = b.next()
        let small = StreamMessage.user([UInt8](repeating: 1, count: 40_000))
        var seen: [String?] = []
        while seen.count < 5 {
            let client = try RawClient(b.port)
            client.send(small.encoded(form, isDialling: true))
            let received = b.take()
            let summary = received.map(TestGossipNode.summary)
            if case .received(let id, _)? = received { b.transport.perform(.close(id)) }
            client.finish()
            _ = client.readToEnd()
            // The memory of the rejected stream is released only when its coder has finished.
            if seen.isEmpty, summary == refused { continue }
            seen.append(summary)
        }
        #expect(refused == "in failed: too much data is being received at once")
        #expect(seen == [String?](repeating: "in " + TestGossipNode.summary(small), count: 5))
    }

    @Test func `streams beyond the limit wait, and all of them end`() throws {
        let a = try TestGossipNode { $0.limits.dialled = 3 }
        let b = try TestGossipNode()
        for number in 1...20 {
            a.transport.perform(
                Sample.dial(UInt64(number), .user([UInt8(number)]), to: b.endpoint, awaitsReply: false))
        }
        var ended: [String] = []
        for _ in 0..<20 {
            if case .received(let id, _)? = b.take() { b.transport.perform(.close(id)) }
            ended.append(a.next() ?? "nothing")
        }
        #expect(ended == [String](repeating: "out written", count: 20))
    }
}
