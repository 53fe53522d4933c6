import AMBytes
import AMGossip
import AMText
import Testing

@testable import AMCore

/// The limits of messages between AMServer nodes, for the reader and for the writer.
@Suite struct PeerMessageLimitTests {
    private static let times = AlertTimes(
        startsAt: EngineScene.epoch.wall, endsAt: EngineScene.epoch.wall, updatedAt: EngineScene.epoch.wall)
    private static let register = PeerMessage.Register(
        origin: 0, stamp: HybridStamp(wall: 1), details: 1, times: times)

    private static func body(urlBytes: Int) -> AlertBody {
        var out = ProtobufWriter(appendingTo: [1, 1, 0x61, 1, 0x31, 0])
        out.varint(UInt64(urlBytes))
        let bytes = out.bytes + [UInt8](repeating: 0x75, count: urlBytes)
        return AlertBody(bytes: bytes[...], detailsOffset: 5)
    }

    /// A message with one record.
    private static func message(_ change: (inout PeerMessage) -> Void = { _ in }) -> PeerMessage {
        var message = PeerMessage(from: NodeName("a"))
        let body = body(urlBytes: 40)
        message.names = [message.from]
        message.records = [.init(fingerprint: body.fingerprint, body: body, registers: [register])]
        change(&message)
        return message
    }

    private static func received(_ message: PeerMessage) -> PeerMessage? {
        try? PeerMessage(parsing: message.encoded())
    }

    @Test func `a message is read up to its limits, and refused beyond them`() {
        func name(_ length: Int) -> NodeName { NodeName(String(repeating: "n", count: length)) }
        for (size, isValid) in [(0, false), (1_024, true), (1_025, false)] {
            var table = [Self.message { $0.from = name(size) }, Self.message { $0.names = [name(size)] }]
            if size > 0 { table.append(Self.message { $0.names = Array(repeating: name(1), count: size) }) }
            for (row, message) in table.enumerated() {
                let isRight = Self.received(message) == (isValid ? message : nil)
                #expect(isRight, "row \(row) with \(size)")
            }
        }
    }

    @Test(arguments: [0, 1]) func `a message may have 18 MiB`(excess: Int) {
        var out = ProtobufWriter(appendingTo: Self.message().encoded())
        // The tag and the length of this unknown field take six bytes.
        out.bytes(99, [UInt8](repeating: 0, count: 18 << 20 - out.bytes.count - 6 + excess))
        let read = try? PeerMessage(parsing: out.bytes)
        #expect(read == (excess == 0 ? Self.message() : nil))
    }

    @Test func `a message may have 65,536 records, and the reader decodes no more than one beyond them`()
        throws
    {
        let empty: [UInt8] = (0..<16).reduce([0x3A, 0]) { records, _ in records + records }
        let full = Self.message().encoded() + empty.dropLast(2)
        let malformed: [UInt8] = [0x3A, 1, 0xFF]
        #expect(try PeerMessage(parsing: full) == Self.message())
        #expect(throws: PeerMessageError.tooMuch) { try PeerMessage(parsing: full + [0x3A, 0] + malformed) }
    }

    @Test func `the reader keeps no more bodies for differences than a message may have records`() throws {
        // The first record has 65,535 empty bodies. Two whole bodies follow, and a difference from each.
        var out = ProtobufWriter()
        let empty: [UInt8] = (0..<16).reduce([0x12, 0]) { bodies, _ in bodies + bodies }
        out.bytes(7, empty.dropLast(2))
        out.raw(Self.message().encoded() + Self.message { $0.names = [] }.encoded())
        for base: UInt64 in [65_536, 65_537] {
            out.message(7) { record in
                record.uint(4, base)
                record.bytes(5, [0, 0, UInt8(Self.body(urlBytes: 40).bytes.count)])
                record.message(3) { register in
                    for field in [5, 6] { register.message(field) { $0.uint(1, 1_800_000_000) } }
                }
            }
        }
        #expect(try PeerMessage(parsing: out.bytes).records.count == 3)
    }

    @Test(arguments: [1, 1_025]) func `a digest of another length is ignored`(length: Int) {
        let read = Self.received(Self.message { $0.digest = Array(repeating: 1, count: length) })
        #expect(read == Self.message())
    }

    @Test func `a record keeps at most 16 registers`() {
        let message = Self.message { $0.records[0].registers = Array(repeating: Self.register, count: 17) }
        #expect(Self.received(message)?.records.map(\.registers.count) == [16])
    }

    @Test func `equal bodies and a shortened timeout arrive unchanged`() {
        let message = Self.message {
            $0.records[0].registers[0].times.shortensTimeout = true
            $0.records[0].registers[0].times.isFromRuleEvaluator = true
            $0.records.append($0.records[0])
        }
        #expect(Self.received(message) == message)
    }

    @Test(arguments: [([1 << 20], 1), ([1 << 20 + 1], 0), ([1 << 19, 1 << 19, 1], 2)] as [([Int], Int)])
    func `the new text in differences counts towards their mebibyte`(lengths: [Int], expanded: Int) {
        var reader = BodyDifferences.Reader()
        reader.whole = [[0]]
        let bodies = lengths.compactMap { length in
            var out = ProtobufWriter()
            out.varint(UInt64(length))
            return reader.body((out.bytes + [UInt8](repeating: 0, count: length))[...], from: 1)?.count
        }
        #expect(bodies == Array(lengths.prefix(expanded)))
    }

    // MARK: Packing

    /// Packs alerts with these sizes into messages of about 1,000 bytes. Their origins are `a`, `b`, `a`, ….
    private static func pack(_ sizes: [Int?]) -> [PeerMessage] {
        var origins = OriginTable(own: NodeName("a"))
        _ = origins.number(of: NodeName("b"))
        var packer = RecordPacker(header: PeerMessage(from: NodeName("a")), size: 1_000)
        for (number, size) in sizes.enumerated() {
            var entry = SharedAlert(
                Fingerprint(rawValue: UInt64(number)), details: 1, at: EngineScene.epoch.steady)
            entry.confirmDetails(at: HybridStamp(wall: 7))
            let register = AlertRegister(
                origin: UInt16(number % 2), stamp: HybridStamp(wall: 1), details: 1, times: times)
            packer.add(entry, size.map { body(urlBytes: $0) }, [register], origins)
        }
        return packer.finish()
    }

    @Test(
        arguments: [
            ([300, 300, 300, 300, 300, 300, 300], ["aba", "bab", "a"]), ([1, 2_000, 1], ["a", "b", "a"]),
            ([2_000], ["a"]),
        ] as [([Int?], [String])])
    func `records are split by size, a large one travels alone, and each message names its origins once`(
        sizes: [Int?], expected: [String]
    ) {
        let messages = Self.pack(sizes).compactMap(Self.received)
        let origins = messages.map { message in
            message.records.flatMap(\.registers).map { message.names[$0.origin].description }.joined()
        }
        #expect(origins == expected && messages.allSatisfy { Set($0.names).count == $0.names.count })
    }

    @Test func `a record with details says when they were posted`() {
        #expect(Self.pack([1, nil]).flatMap(\.records).map(\.detailsAt) == [HybridStamp(wall: 7), nil])
    }

    @Test func `a body of more than 16 MiB is neither sent nor accepted`() {
        let hasBody = Self.pack([16 << 20]).flatMap(\.records).map { $0.body != nil }
        let isAccepted = AlertBody(checking: Self.body(urlBytes: 16 << 20).bytes) != nil
        #expect(hasBody == [false] && !isAccepted)
    }

    @Test func `a new origin takes the place of an unused one, under its own name`() throws {
        var origins = OriginTable(own: NodeName("a"), limit: 2)
        _ = origins.number(of: NodeName("b"))
        origins.keep(only: [])
        let number = origins.number(of: NodeName("c"))
        #expect(origins.name(try #require(number)) == NodeName("c"))
    }
}
