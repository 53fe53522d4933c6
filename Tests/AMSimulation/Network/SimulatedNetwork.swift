import AMBytes
internal import AMCore
internal import AMGossip

/// Events of the simulated network.
enum NetworkEvent {
    case packet(from: SimulatedNetwork.Source, to: Endpoint, [UInt8])
    /// A connection attempt arrives, with the first bytes of its stream.
    case connect(SimulatedNetwork.DialKey, from: SimulatedNetwork.Source, to: Endpoint, [UInt8])
    /// A part of a stream arrives.
    case piece(connection: UInt64, toDialler: Bool, ArraySlice<UInt8>, isLast: Bool)
    /// The sender of a stream puts the next of the remaining bytes on its thin link.
    case transmit(connection: UInt64, toDialler: Bool, ArraySlice<UInt8>)
    /// The time within which an accepted stream must deliver its message is over.
    case acceptTimeout(connection: UInt64)
    /// A dialled stream ends without a message.
    case end(SimulatedNetwork.DialKey, StreamEnd)
}

/// The network between the machines: partitions and open streams.
struct SimulatedNetwork {
    /// The source of a packet.
    struct Source: Hashable {
        var machine: Int
        var endpoint: Endpoint
    }
    /// Identifies a stream (a TCP connection) by the process that opened it, which is called its dialler.
    struct DialKey: Hashable {
        var process: ProcessID
        var id: StreamID
    }
    /// A direction between two machines.
    struct NetworkPath: Hashable {
        var from: Int
        var to: Int
    }
    /// An accepted stream.
    struct Connection {
        var dialler: DialKey
        var acceptor: ProcessID
        var awaitsReply: Bool
        var awaitsReceipt: Bool
        /// Reads the message to the acceptor, then the response to the dialler.
        var reader: StreamReader
        /// Whether the acceptor has got its message.
        var isReceived = false
    }

    /// Paths on which nothing arrives.
    var cuts: Set<NetworkPath> = []
    /// A machine whose new streams fail at once, in both directions. Its packets still arrive.
    var withoutStreams: Int?
    /// The number of the last partition.
    var partition = 0
    var connections: [UInt64: Connection] = [:]
    /// Dialled streams that expect no response and are not accepted yet, and whether each awaits a receipt.
    var oneWay: [DialKey: Bool] = [:]
    /// Dialled streams that have no response yet and are not closed.
    var open: Set<DialKey> = []
    /// For each machine with a thin link, the second at which its queue is empty.
    var linkIdleAt: [Int: Double] = [:]
    private var nextConnection: UInt64 = 1

    func isCut(from: Int, to: Int) -> Bool { !cuts.isEmpty && cuts.contains(NetworkPath(from: from, to: to)) }

    mutating func add(_ connection: Connection) -> UInt64 {
        defer { nextConnection += 1 }
        connections[nextConnection] = connection
        return nextConnection
    }

    /// The streams of a process, in ascending order.
    func connections(of process: ProcessID) -> [UInt64] {
        // any order, they are sorted right here
        connections.filter { $0.value.acceptor == process || $0.value.dialler.process == process }
            .keys.sorted()
    }
}

/// A simulated name service whose records may be stale.
struct NameService {
    var records: [String: [Endpoint]] = [:]
    /// All addresses that machines ever had. The first ones are those at the start of the run.
    private(set) var literals: [Endpoint] = []
    /// The former addresses of the cluster's machines that have moved.
    var left: [Endpoint] = []

    /// An address that no machine had before.
    mutating func freshEndpoint() -> Endpoint {
        let number = literals.count
        guard let address = IPAddress([10, 0, UInt8(number / 250), UInt8(number % 250 + 1)]) else {
            preconditionFailure("four bytes are an address")
        }
        literals.append(Endpoint(address, 9094))
        return literals[number]
    }

    /// Resolves peer names. Returns each endpoint once, in the order of the names.
    func look(_ question: PeerLookup, fails: Bool) -> PeerAddresses {
        var resolved = PeerAddresses(purpose: question.purpose, endpoints: [])
        for peer in question.peers {
            let literal = literals.first { $0.description == peer }
            guard let found = literal.map({ [$0] }) ?? (fails ? nil : records[peer]) else {
                resolved.failures.append(.init(peer: peer, text: "lookup \(peer): server misbehaving"))
                continue
            }
            for one in found where !resolved.endpoints.contains(one) { resolved.endpoints.append(one) }
        }
        return resolved
    }
}
