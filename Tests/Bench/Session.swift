/// A server during a benchmark, with an event loop and a connection.
final class Session {
    let loop: EventLoop
    let server: ServerProcess
    private var connection: HTTPConnection

    init(
        _ settings: Settings, _ command: String, configuration: String, flags: [String] = [],
        loop: EventLoop? = nil
    ) throws(BenchError) {
        let loop = if let loop { loop } else { try EventLoop() }
        let server = try ServerProcess(
            command: command, configuration: configuration, flags: flags, below: settings.directory)
        do throws(BenchError) {
            connection = try HTTPConnection(loop: loop, port: server.port)
        } catch {
            server.stop()
            throw error
        }
        self.loop = loop
        self.server = server
    }

    /// Runs a benchmark and always stops the server.
    static func with(
        _ settings: Settings, _ command: String, configuration: String, flags: [String] = [],
        loop: EventLoop? = nil,
        _ body: (Session) throws(BenchError) -> Void
    ) throws(BenchError) {
        let session = try Session(settings, command, configuration: configuration, flags: flags, loop: loop)
        defer { session.server.stop() }
        do throws(BenchError) {
            try body(session)
        } catch {
            // A connection closes shortly before its process exits.
            Clock.pause(milliseconds: 200)
            throw BenchError(error.text + session.server.exitReport())
        }
    }

    /// Runs a benchmark on the nodes of a cluster once they know each other, and always stops them.
    static func withCluster(
        of count: Int, _ settings: Settings, _ command: String, configuration: String, flags: [String] = [],
        loop: EventLoop? = nil, _ body: ([Session]) throws(BenchError) -> Void
    ) throws(BenchError) {
        var nodes: [Session] = []
        defer { for node in nodes { node.server.stop() } }
        var peers: [String] = []
        for _ in 0..<count {
            let address = "127.0.0.1:\(try Loopback.freePort())"
            let all = ["--cluster.listen-address=\(address)"] + flags + peers
            nodes.append(try Session(settings, command, configuration: configuration, flags: all, loop: loop))
            peers.append("--cluster.peer=\(address)")
        }
        do throws(BenchError) {
            for node in nodes {
                try Scenario.wait(for: "alertmanager_cluster_members ", toBe: count, on: node)
            }
            try body(nodes)
        } catch {
            Clock.pause(milliseconds: 200)
            throw BenchError(error.text + nodes.map { $0.server.exitReport() }.joined())
        }
    }

    /// Stops the server and starts it again with its state.
    func restart() throws(BenchError) {
        connection.end()
        try server.restart()
    }

    /// Sends a request and waits for the response.
    /// - Throws: If the status is not 200.
    func exchange(_ request: [UInt8], keepsBody: Bool = false) throws(BenchError) -> Response {
        var result: Response?
        if connection.isClosed { connection = try HTTPConnection(loop: loop, port: server.port) }
        try connection.send(request, keepsBody: keepsBody) { (response: Response) throws(BenchError) in
            result = response
        }
        try loop.turn(seconds: 120, for: "an answer") { result != nil }
        guard let result, result.status == 200 else {
            throw BenchError(
                "a request was answered with \(result?.status ?? 0): "
                    + String(decoding: (result?.body ?? []).prefix(300), as: UTF8.self))
        }
        return result
    }

    func get(_ target: String, keepsBody: Bool = false) throws(BenchError) -> Response {
        try exchange(Request.get(target), keepsBody: keepsBody)
    }

    /// Measures up to `times` GET requests for the same target, until they have taken a second. Before them,
    /// an extra one must return `count` elements that contain `mark`.
    func reading(
        _ target: String, times: Int, count: Int? = nil, mark: StaticString = "\"fingerprint\""
    ) throws(BenchError) -> Reading {
        let first = try get(target, keepsBody: true)
        let found = first.body.occurrences(of: mark)
        if let count, found != count {
            throw BenchError("GET \(target) listed \(found) instead of \(count)")
        }
        var durations: [Double] = []
        let before = cpuTime
        for _ in 0..<times where durations.reduce(0, +) < 1 {
            let response = try get(target)
            guard abs(response.length - first.length) <= first.length / 100 + 64 else {
                throw BenchError("GET \(target) gave \(response.length) bytes after \(first.length)")
            }
            durations.append(Double(response.duration) / 1e9)
        }
        return Reading(
            seconds: durations.median, processorSeconds: (cpuTime - before) / Double(durations.count),
            bytes: first.length, found: found)
    }

    /// The CPU time of the server so far, in seconds.
    var cpuTime: Double { Double(Clock.cpuTime(of: server.id)) / 1e9 }

    /// What the server has had written to the disk so far, in bytes.
    var writtenBytes: Double {
        Double(TextFile.number(of: "write_bytes:", in: TextFile.read("/proc/\(server.id)/io")))
    }

    /// Waits until the server is idle, so that its background work is measured, too.
    func settle() throws(BenchError) {
        var last = cpuTime
        for _ in 0..<100 {
            try loop.run(until: Clock.now() + 200_000_000)
            let now = cpuTime
            if now - last < 0.006 { return }
            last = now
        }
    }
}

/// The cost of a read.
struct Reading {
    var seconds: Double
    var processorSeconds: Double
    var bytes: Int
    /// The number of elements in the response.
    var found: Int
}
