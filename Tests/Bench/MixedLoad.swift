/// Posts requests at a fixed rate while other clients read all alerts again and again.
final class MixedLoad {
    /// The number of complete reads.
    private(set) var reads = 0

    private let session: Session
    private var readers: [HTTPConnection] = []
    private var freeConnections: [HTTPConnection] = []
    private var latencies: [UInt64] = []
    private var isOver = false
    private var reading = 0

    init(session: Session, readers count: Int) throws(BenchError) {
        self.session = session
        for _ in 0..<count { readers.append(try connection()) }
        for _ in 0..<16 { freeConnections.append(try connection()) }
    }

    /// Sends one request every `interval` nanoseconds, each on a free connection.
    /// - Returns: The latencies in nanoseconds, measured from the time at which each request was due.
    func post(_ requests: [[UInt8]], every interval: UInt64) throws(BenchError) -> [UInt64] {
        for reader in readers { try read(on: reader) }
        let began = Clock.now()
        var next = 0
        while latencies.count < requests.count {
            let now = Clock.now()
            guard now - began < 120_000_000_000 else { throw BenchError("the posts took too long") }
            let due = began + UInt64(next) * interval
            if next < requests.count, due <= now, let connection = freeConnections.popLast() {
                next += 1
                try send(requests[next - 1], due: due, on: connection)
            } else {
                try session.loop.turn(until: next < requests.count && due > now ? due : now + 5_000_000)
            }
        }
        isOver = true
        try session.loop.turn(seconds: 60, for: "the last reads") { reading == 0 }
        return latencies
    }

    private func connection() throws(BenchError) -> HTTPConnection {
        try HTTPConnection(loop: session.loop, port: session.server.port)
    }

    private func send(_ request: [UInt8], due: UInt64, on connection: HTTPConnection) throws(BenchError) {
        try connection.send(request) { (answer: Response) throws(BenchError) in
            guard answer.status == 200 else { throw BenchError("a POST was answered with \(answer.status)") }
            self.latencies.append(Clock.now() - due)
            self.freeConnections.append(connection)
        }
    }

    private func read(on connection: HTTPConnection) throws(BenchError) {
        guard !isOver else { return }
        reading += 1
        try connection.send(Request.get("/api/v2/alerts")) { (answer: Response) throws(BenchError) in
            guard answer.status == 200 else { throw BenchError("a GET was answered with \(answer.status)") }
            self.reads += 1
            self.reading -= 1
            try self.read(on: connection)
        }
    }
}
