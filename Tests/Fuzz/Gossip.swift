import AMBytes
import AMGossip
import AMMessages

/// Data from peers.
enum Gossip {
    /// A node that knows some others and has a message to send. Each input gets a new copy of it.
    private static let node: Membership = {
        var random = Numbers(state: 5)
        var settings = GossipSettings(name: NodeName("me"), advertised: endpoint(1))
        settings.form.isCompressing = false
        var node = Membership(settings)
        _ = node.handle(.start, at: .zero, using: Numbers(state: random.next()))
        for number: UInt8 in 2...5 {
            let source = endpoint(number)
            let alive = Alive(
                incarnation: 1, node: NodeName("n\(number)"), address: source.address, port: source.port,
                metadata: nil, versions: [1, 5, 2, 0, 0, 0])
            _ = node.handle(
                .datagram(from: source, Message.alive(alive).encoded(.v2)), at: .zero,
                using: Numbers(state: random.next()))
        }
        _ = node.handle(.broadcast([1, 2, 3]), at: .zero, using: Numbers(state: random.next()))
        return node
    }()

    private struct Numbers: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return state ^ state >> 29
        }
    }

    private static func endpoint(_ number: UInt8) -> Endpoint {
        guard let address = IPAddress([10, 0, 0, number]) else {
            preconditionFailure("four bytes are an address")
        }
        return Endpoint(address, 9094)
    }

    /// Decodes a packet, checks that its messages can be encoded and decoded again, and passes it to a node.
    static func packet(_ input: [UInt8]) {
        let content = Packet.read(input[...], label: [])
        for message in content.messages {
            for dialect in MessagePackDialect.allCases {
                let bytes = message.encoded(dialect)
                must(
                    Packet.read(bytes[...], label: []).messages == [message],
                    "an encoded message is decoded")
            }
        }
        _ = Packet.read(input[...], label: [0x62])
        var node = node
        var random = Numbers(state: 7)
        _ = node.handle(
            .datagram(from: endpoint(9), input), at: .seconds(1), using: Numbers(state: random.next()))
        node.checkInvariants()
        for _ in 0..<8 {
            guard let wake = node.nextWake else { break }
            _ = node.handle(.wake, at: wake, using: Numbers(state: random.next()))
            node.checkInvariants()
        }
    }

    /// Decodes a stream in one and in two parts, checks that its message can be encoded and decoded again,
    /// and passes it to a node.
    static func stream(_ input: [UInt8]) {
        guard let first = input.first else { return }
        let bytes = Array(input.dropFirst())
        let whole = read([bytes[...]])
        let cut = Int(first) * bytes.count / 255
        must(read([bytes[..<cut], bytes[cut...]]) == whole, "the parts of a stream make no difference")
        guard let message = whole else { return }
        for isCompressing in [false, true] {
            let form = WireForm(isCompressing: isCompressing)
            let again = read([message.encoded(form, isDialling: true)[...]])
            must(again == known(message), "an encoded stream is decoded")
        }
        var node = node
        var random = Numbers(state: 8)
        _ = node.handle(
            .received(.accepted(1), message), at: .seconds(1), using: Numbers(state: random.next()))
        _ = node.handle(.localState([4]), at: .seconds(1), using: Numbers(state: random.next()))
        node.checkInvariants()
    }

    private static func read(_ parts: [ArraySlice<UInt8>]) -> StreamMessage? {
        var reader = StreamReader.accepting(label: [])
        var message: StreamMessage?
        for part in parts {
            do { message = try reader.add(part) ?? message } catch { return nil }
        }
        return message
    }

    /// Replaces unknown states of nodes, which are not encoded.
    private static func known(_ message: StreamMessage) -> StreamMessage {
        guard case .pushPull(var exchange) = message else { return message }
        for index in exchange.nodes.indices where exchange.nodes[index].state == nil {
            exchange.nodes[index].state = .dead
        }
        return .pushPull(exchange)
    }

    /// Frames of the TLS transport.
    static func frame(_ input: [UInt8]) {
        var reader = GossipFrameReader()
        reader.add(input)
        while let frame = try? reader.next() {
            var again = GossipFrameReader()
            again.add(frame.encoded)
            must((try? again.next()) == frame && again.rest.isEmpty, "an encoded frame is decoded")
        }
    }

    /// Values of the codec, with all ways to read them.
    static func messagePack(_ input: [UInt8]) {
        var reader = MessagePackReader(input[...])
        while !reader.rest.isEmpty {
            let before = reader.offset
            var others = (reader, reader, reader)
            if let raw = try? others.0.raw(limit: 64) {
                must(raw.count <= 64, "the result is within the limit")
            }
            if let number = try? others.1.unsigned(1000) {
                must(number <= 1000, "the number is within the limit")
            }
            _ = try? others.2.map()
            guard (try? reader.skip(limit: 256)) != nil else {
                must(reader.offset == before, "a reader does not move past an invalid value")
                return
            }
            must(reader.offset > before && reader.offset - before <= 256, "a value has bytes")
        }
    }

    /// Decompresses any input within a limit, and checks compressed data.
    static func lzw(_ input: [UInt8]) {
        if let plain = try? LZW.decompress(input[...], limit: 1 << 16) {
            must(plain.count <= 1 << 16, "the result is within the limit")
            must(
                (try? LZW.decompress(LZW.compress(plain)[...], limit: plain.count)) == plain,
                "compressed data is decompressed")
        }
        must(
            (try? LZW.decompress(LZW.compress(input)[...], limit: input.count)) == input,
            "compressed data is decompressed")
    }
}
