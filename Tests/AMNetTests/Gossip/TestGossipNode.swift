import AMBytes
import AMGossip
import AMMessages
import AMNet
import AMTesting
import Glibc

/// A gossip transport on the loopback interface for one test, with the events that it delivered.
final class TestGossipNode: Sendable {
    let transport: GossipTransport
    private let events = BlockingQueue<GossipEvent>()

    /// Starts a transport on a free port; `change` may modify the settings first. With `isReplying` the node
    /// replies to pings on streams and closes other accepted streams.
    init(
        host: String = "127.0.0.1", port: UInt16 = 0, isReplying: Bool = false, starts: Bool = true,
        _ change: (inout GossipTransportSettings) -> Void = { _ in }
    ) throws {
        var settings = GossipTransportSettings(host: host, port: port)
        settings.streamTimeout = .seconds(120)
        change(&settings)
        transport = try GossipTransport(settings)
        if starts { start(isReplying: isReplying) }
    }

    /// Begins to accept. Until then, connections and their bytes wait in the kernel.
    func start(isReplying: Bool = false) {
        let (transport, events) = (transport, events)
        // `stop` releases the closure, and with it the transport.
        transport.start { event in
            events.put(event)
            guard isReplying else { return }
            switch event {
            case .received(.accepted, .ping(let ping)):
                let plain = WireForm(isCompressing: false)
                transport.perform(Sample.reply(event, Sample.ack(ping.sequence), form: plain))
            case .received(.accepted(let number), _): transport.perform(.close(.accepted(number)))
            case .ended(.accepted(let number), .unreadable): transport.perform(.close(.accepted(number)))
            default: break
            }
        }
    }

    deinit { transport.stop() }

    var port: UInt16 { transport.boundEndpoint.port }

    /// The address for other nodes on this machine.
    var endpoint: Endpoint {
        Endpoint(IPAddress([127, 0, 0, 1]) ?? transport.boundEndpoint.address, port)
    }

    /// The next event as text, or nil if there is none within a minute.
    func next() -> String? { take().map(Self.summary) }

    func take(within milliseconds: CInt = 60_000) -> GossipEvent? { events.take(within: milliseconds) }

    /// An event as text, without ports and numbers that vary.
    static func summary(_ event: GossipEvent) -> String {
        switch event {
        case .datagram(_, let bytes): "packet \(bytes.count): \(bytes.prefix(8))"
        case .received(let id, let message): "\(side(id)) \(summary(message))"
        case .ended(let id, .written): "\(side(id)) written"
        case .ended(let id, .failed(let text)): "\(side(id)) failed: \(text)"
        case .ended(let id, .unreadable(let error)): "\(side(id)) unreadable: \(error)"
        default: "\(event)"
        }
    }

    static func summary(_ message: StreamMessage) -> String {
        switch message {
        case .ping(let ping): "ping \(ping.sequence)"
        case .ack(let ack): "ack \(ack.sequence)"
        case .user(let bytes): "user \(bytes.count) \(digest(bytes))"
        case .pushPull(let exchange):
            "state \(exchange.nodes.count) \(exchange.userState.count) \(digest(exchange.userState))"
        case .error(let text): "error \(text)"
        }
    }

    private static func side(_ id: StreamID) -> String { if case .accepted = id { "in" } else { "out" } }

    private static func digest(_ bytes: [UInt8]) -> UInt32 { CRC32.checksum(bytes) }
}

enum Sample {
    static let form = WireForm()

    static func ping(_ number: UInt32) -> StreamMessage {
        .ping(Ping(sequence: number, node: NodeName("b"), source: MessageSource()))
    }

    static func ack(_ number: UInt32) -> StreamMessage { .ack(Ack(sequence: number, payload: nil)) }

    /// A state of this size that compresses only a little.
    static func state(_ count: Int, seed: UInt64 = 1) -> StreamMessage {
        var random = TestRandom(seed: seed)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(count)
        while bytes.count < min(count, 100_000) {
            var word = random.next()
            for _ in 0..<8 {
                bytes.append(UInt8(truncatingIfNeeded: word & 0x1F))
                word >>= 8
            }
        }
        while bytes.count < count { bytes.append(contentsOf: bytes) }
        let node = ListedNode(
            name: NodeName("b"), address: IPAddress([127, 0, 0, 1]), port: 9094, metadata: [],
            incarnation: 1, state: .alive, versions: [1, 5, 2, 0, 0, 0])
        return .pushPull(
            PushPull(isJoin: true, nodes: [node, node], userState: Array(bytes.prefix(count))))
    }

    static func dial(
        _ number: UInt64, _ message: StreamMessage, to endpoint: Endpoint, awaitsReply: Bool = true,
        timeout: Nanoseconds = .seconds(120), form: WireForm = form
    ) -> GossipAction {
        .dial(
            Dial(
                id: .dialled(number), to: endpoint, message: message, awaitsReply: awaitsReply,
                timeout: timeout, form: form))
    }

    /// The reply to a received message.
    static func reply(_ event: GossipEvent?, _ message: StreamMessage, form: WireForm = form) -> GossipAction
    {
        guard case .received(let id, _)? = event else { return .close(.accepted(0)) }
        return .reply(StreamReply(id: id, message: message, form: form))
    }
}

/// A socket that listens and never responds.
final class SilentListener {
    let descriptor: CInt
    let port: UInt16

    init() throws {
        descriptor = socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var name = sockaddr_in()
        name.sin_family = sa_family_t(AF_INET)
        name.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let given = size
        let descriptor = descriptor
        withUnsafeMutableBytes(of: &name) { raw in
            raw.withMemoryRebound(to: sockaddr.self) { address in
                _ = bind(descriptor, address.baseAddress, given)
                _ = getsockname(descriptor, address.baseAddress, &size)
            }
        }
        listen(descriptor, 16)
        port = UInt16(bigEndian: name.sin_port)
    }

    deinit { close(descriptor) }
}
