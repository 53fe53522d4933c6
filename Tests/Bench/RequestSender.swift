/// Sends many requests over a few connections, one at a time on each.
struct RequestSender {
    struct Result {
        /// The time from the first byte to the last response.
        var seconds = 0.0
        /// One for each request, in nanoseconds.
        var latencies: [UInt64] = []
    }

    let session: Session
    var connections = 4

    /// Sends all requests and waits for the responses.
    /// - Throws: If a status is not 200.
    func send(_ requests: [[UInt8]]) throws(BenchError) -> Result {
        let queue = RequestQueue(requests)
        var clients: [HTTPConnection] = []
        for _ in 0..<connections {
            clients.append(try HTTPConnection(loop: session.loop, port: session.server.port))
        }
        defer { for connection in clients { connection.end() } }
        let began = Clock.now()
        for connection in clients { try queue.send(on: connection) }
        try session.loop.turn(seconds: 600, for: "the answers to \(requests.count) requests") {
            queue.isComplete
        }
        return Result(seconds: Double(Clock.now() - began) / 1e9, latencies: queue.latencies)
    }
}

/// Requests that wait for a free connection.
final class RequestQueue {
    private let requests: [[UInt8]]
    private var sent = 0
    /// One for each response, in nanoseconds.
    private(set) var latencies: [UInt64] = []

    init(_ requests: [[UInt8]]) {
        self.requests = requests
        latencies.reserveCapacity(requests.count)
    }

    var isComplete: Bool { latencies.count == requests.count }

    /// Sends the next request, and another one after each response. A status other than 200 ends the event
    /// loop with an error.
    func send(on connection: HTTPConnection) throws(BenchError) {
        guard sent < requests.count else { return }
        sent += 1
        try connection.send(requests[sent - 1]) { (response: Response) throws(BenchError) in
            guard response.status == 200 else {
                throw BenchError("a POST was answered with \(response.status)")
            }
            self.latencies.append(response.duration)
            try self.send(on: connection)
        }
    }
}
