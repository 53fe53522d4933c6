import AMBytes
import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// The encoding of messages between AMServer nodes.
@Suite struct PeerMessageTests {
    private func body(_ random: inout TestRandom) -> AlertBody {
        var labels: [Label] = [Label("alertname", "A\(random.below(99))")]
        for number in 0..<random.below(4) { labels.append(Label("label\(number)", "é \(random.below(9))")) }
        let annotations = LabelSet((0..<random.below(3)).map { Label("text\($0)", "") })
        return AlertBody(
            labels: LabelSet(labels), annotations: annotations,
            generatorURL: random.below(2) == 0 ? "" : "http://x/?q=" + String(repeating: "up+", count: 40))
    }

    private func message(_ random: inout TestRandom) -> PeerMessage {
        var message = PeerMessage(from: NodeName("node\(random.below(5))"))
        message.configuration = random.next()
        message.wall = Timestamp(seconds: Int64(random.below(2_000_000_000)), nanoseconds: 7)
        message.names = (0..<(1 + random.below(4))).map { NodeName("n\($0)") }
        message.isLeaving = random.below(2) == 0
        if random.below(2) == 0 { message.missingSenders = PeerMessage.MissingSenders(alerts: 3, via: [0]) }
        for _ in 0..<random.below(5) {
            let body = body(&random)
            var registers: [PeerMessage.Register] = []
            for _ in 0..<(1 + random.below(4)) {
                let start = Timestamp(seconds: Int64(random.below(2_000_000_000)), nanoseconds: 5)
                let times = AlertTimes(
                    startsAt: start, endsAt: start + .seconds(Int64(random.below(99))), updatedAt: start,
                    startOffset: Int16(random.below(200)) - 100, endOffset: -60,
                    isTimeout: random.below(2) == 0)
                registers.append(
                    PeerMessage.Register(
                        origin: random.below(message.names.count),
                        stamp: HybridStamp(wall: Int64(random.below(1 << 60)), counter: 3),
                        details: random.next(), times: times, followsResolution: random.below(2) == 0))
            }
            message.records.append(
                PeerMessage.Record(
                    fingerprint: body.fingerprint, body: random.below(2) == 0 ? body : nil,
                    registers: registers))
            if random.below(2) == 0 {
                let stamp = HybridStamp(wall: Int64(random.below(3)), counter: UInt32(random.below(2)))
                message.records[message.records.count - 1].detailsAt = stamp
            }
        }
        if random.below(3) == 0 { message.digest = (0..<PeerMessage.buckets).map { _ in random.next() } }
        if random.below(3) == 0 {
            message.markedBuckets = [0, 5, 1023]
            message.marks = [
                PeerMessage.Mark(fingerprint: Fingerprint(rawValue: random.next()), mark: random.next())
            ]
        }
        if random.below(3) == 0 { message.wanted = [Fingerprint(rawValue: random.next())] }
        message.steps = random.below(9)
        if random.below(2) == 0 { message.graceRequest = UInt32(random.below(3)) }
        if random.below(2) == 0 {
            message.graceChunk = .init(start: UInt32(random.below(2)))
            message.graceChunk?.next = UInt32(random.below(3))
            message.graceChunk?.incompleteFor = .seconds(Int64(random.below(2)))
        }
        if random.below(2) == 0 {
            message.fetchStep = .init(number: UInt64(random.below(3)), bucket: 512 * random.below(3))
            message.fetchStep?.isPeerFetching = random.below(2) == 0
        }
        for _ in 0..<random.below(3) {
            let fingerprint = Fingerprint(rawValue: random.next())
            let postedAt = Int64(random.below(1 << 60))
            message.offers.append(.init(fingerprint: fingerprint, details: random.next(), postedAt: postedAt))
            message.accepted.append(fingerprint)
        }
        message.offerNumber = UInt64(random.below(3))
        message.repliedNumber = UInt64(random.below(3))
        return message
    }

    @Test func `a message is decoded as it was encoded`() throws {
        var random = TestRandom(seed: 3)
        var faults: [Int] = []
        for round in 0..<300 {
            let message = message(&random)
            let bytes = message.encoded()
            if try PeerMessage(parsing: bytes) != message { faults.append(round) }
        }
        #expect(faults.isEmpty)
    }

    /// A message with alerts of one rule, whose description has about this many bytes.
    private func similarAlerts(_ count: Int, length: Int) -> PeerMessage {
        var message = PeerMessage(from: NodeName("a"))
        message.names = [message.from]
        let start = Timestamp(seconds: 1_800_000_000)
        let times = AlertTimes(startsAt: start, endsAt: start, updatedAt: start)
        let register = PeerMessage.Register(origin: 0, stamp: HybridStamp(start), details: 1, times: times)
        let text = (0..<length / 4).map { "\(1000 + $0)" }.joined()
        for number in 0..<count {
            let body = AlertBody(
                labels: ["alertname": "A", "pod": "web-\(number)"],
                annotations: ["description": "\(number) \(text)"], generatorURL: "")
            message.records.append(.init(fingerprint: body.fingerprint, body: body, registers: [register]))
        }
        return message
    }

    @Test func `the alerts of one rule are written as differences`() throws {
        let message = similarAlerts(50, length: 600)
        let bytes = message.encoded()
        #expect(4 * bytes.count < message.records.reduce(0) { $0 + ($1.body?.bytes.count ?? 0) + 40 })
        #expect(try PeerMessage(parsing: bytes) == message)
    }

    @Test func `differences stand for at most a mebibyte, and further bodies are written whole`() throws {
        let message = similarAlerts(140, length: 8000)
        let bytes = message.encoded()
        // The records of a second message refer to the first body of this one.
        let twice = try PeerMessage(parsing: bytes + bytes)
        #expect(try PeerMessage(parsing: bytes) == message)
        #expect((141..<160).contains(twice.records.count))
    }

    @Test(
        arguments: [
            (0, [0, 0, 9]), (2, [0, 0, 9]), (1, [0, 0, 99]), (1, [0, 99, 0]), (1, [9, 1]), (1, [0, 0]),
            (1, [0, 0, 9]),
        ] as [(UInt64, [UInt8])])
    func `a record whose difference is invalid is left out`(base: UInt64, difference: [UInt8]) throws {
        let message = similarAlerts(1, length: 40)
        var out = ProtobufWriter(appendingTo: message.encoded())
        out.message(7) { record in
            record.uint(4, base)
            record.bytes(5, difference)
            record.message(3) { register in
                for field in [5, 6] { register.message(field) { $0.uint(1, 1_800_000_000) } }
            }
        }
        #expect(try PeerMessage(parsing: out.bytes) == message)
    }

    @Test func `nodes are not listed without alerts that came through them`() throws {
        // The version, the sender, a name, and a list of nodes through which no alert came.
        let bytes: [UInt8] = [8, 1, 18, 1, 0x61, 0x32, 1, 0x62, 0x2A, 3, 18, 1, 0]
        let message = try PeerMessage(parsing: bytes)
        let again = try PeerMessage(parsing: message.encoded())
        #expect(message.names.count == 1 && message.missingSenders.via.isEmpty && again == message)
    }

    @Test func `unknown fields are skipped, and another version is refused`() throws {
        var random = TestRandom(seed: 4)
        let message = message(&random)
        var out = ProtobufWriter(appendingTo: message.encoded())
        out.text(99, "later")
        out.message(98) { $0.uint(1, 5) }
        var newer = ProtobufWriter(appendingTo: message.encoded())
        newer.uint(1, 2)
        let read = try PeerMessage(parsing: out.bytes)
        #expect(throws: PeerMessageError.version(2)) { try PeerMessage(parsing: newer.bytes) }
        #expect(read == message)
    }

    @Test func `corrupted bytes give an error or a smaller message`() {
        var random = TestRandom(seed: 5)
        var read = 0
        for _ in 0..<3000 {
            var bytes = message(&random).encoded()
            for _ in 0..<(1 + random.below(4)) where !bytes.isEmpty {
                switch random.below(3) {
                case 0: bytes[random.below(bytes.count)] = UInt8(random.below(256))
                case 1: bytes.removeLast(random.below(bytes.count))
                default: bytes.insert(UInt8(random.below(256)), at: random.below(bytes.count))
                }
            }
            if let message = try? PeerMessage(parsing: bytes) {
                read += 1
                let again = try? PeerMessage(parsing: message.encoded())
                #expect(again == message)
            }
        }
        #expect(read > 100)
    }

    @Test func `a body that is not in the form of a stored alert is refused`() throws {
        let valid = AlertBody(labels: ["a": "1", "b": "2"], annotations: ["x": ""], generatorURL: "u")
        let invalid: [[UInt8]] = [
            [], [0, 0, 0], Array(valid.bytes.dropLast()), Array(valid.bytes) + [0],
            Array(AlertBody(labels: [:], annotations: [:], generatorURL: "").bytes),
            [2, 1, 0x62, 1, 0x31, 1, 0x61, 1, 0x31, 0, 0], [1, 1, 0x61, 0, 0, 0],
            [1, 1, 0xFF, 1, 0x31, 0, 0], [1, 0, 1, 0x31, 0, 0], [0xFF, 0xFF, 0xFF, 0xFF, 0x7F, 0, 0],
            // A repeated name; then a value, an annotation and a URL that are not UTF-8.
            [2, 1, 0x61, 1, 0x31, 1, 0x61, 1, 0x32, 0, 0], [1, 1, 0x61, 1, 0xFF, 0, 0],
            [1, 1, 0x61, 1, 0x31, 1, 1, 0xFF, 0, 0], [1, 1, 0x61, 1, 0x31, 0, 1, 0xFF],
        ]
        let refused = invalid.filter { AlertBody(checking: $0[...]) == nil }
        #expect(refused.count == invalid.count && AlertBody(checking: valid.bytes)?.bytes == valid.bytes)
    }
}
