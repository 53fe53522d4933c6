import Glibc

/// What the disk, SQLite and the loopback network take on this machine for the work of other scenarios.
extension Scenario {
    static func floors(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var figures = Figures()
        figures["post_p99_ms"] = try smallPosts(settings, command, readers: 0)["post_p99_ms"]
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            let requests = Array(repeating: Request.get("/-/healthy"), count: 5000)
            figures["request_us"] =
                try RequestSender(session: session, connections: 1).send(requests).seconds * 1e6 / 5000
        }
        guard settings.servers.first?.command == command else { return figures }
        let path = settings.folder + "/ambench-\(getpid()).floor"
        let alert = ["INSERT INTO numbered(row) VALUES(zeroblob(430))"]
        let silence = ["INSERT INTO named(name, row) VALUES(randomblob(36), zeroblob(120))"]
        let group = "INSERT INTO numbered(row) VALUES(zeroblob(100))"
        let flush = [group, group, "INSERT INTO named(name, row) VALUES(randomblob(80), zeroblob(40))"]
        figures["alerts_s"] = try store(alert, times: 100_000, batch: 128, at: path).processor
        figures["commit_us"] = try store(silence, times: 5000, batch: 1, at: path).wall * 1e6 / 5000
        figures["flushes_s"] = try store(flush, times: 10_000, batch: 128, at: path).processor
        figures["record_us"] = try appendRecords(5000, at: path) * 1e6 / 5000
        figures["response_s"] = try sendOverLoopback(1220, of: 65_536, isAnswered: false)
        figures["webhooks_s"] = try sendOverLoopback(10_000, of: 1500, isAnswered: true)
        return figures
    }

    /// Unit: seconds.
    private static func store(
        _ statements: [String], times: Int, batch: Int, at path: String
    ) throws(BenchError) -> (wall: Double, processor: Double) {
        let database = try BareDatabase(path: path)
        let (began, before) = (Clock.now(), Clock.processorTime(of: getpid()))
        try database.run(statements, times: times, batch: batch)
        return (Double(Clock.now() - began) / 1e9, Double(Clock.processorTime(of: getpid()) - before) / 1e9)
    }

    /// Makes small records durable one by one, in a file that has its size already. Unit: seconds.
    private static func appendRecords(_ count: Int, at path: String) throws(BenchError) -> Double {
        let file = open(path, O_RDWR | O_CREAT, 0o600)
        defer {
            close(file)
            unlink(path)
        }
        let record = [UInt8](repeating: 1, count: 200)
        for _ in 0..<count { write(file, record, record.count) }
        fsync(file)
        let began = Clock.now()
        for i in 0..<count {
            guard pwrite(file, record, record.count, i * record.count) == record.count, fdatasync(file) == 0
            else {
                throw BenchError("\(path): \(LastError.text())")
            }
        }
        return Double(Clock.now() - began) / 1e9
    }

    /// The time of the sender's system calls. One thread is both ends, so nobody has to be woken.
    /// Unit: seconds.
    private static func sendOverLoopback(_ count: Int, of size: Int, isAnswered: Bool) throws(BenchError)
        -> Double
    {
        let (listener, port) = try Loopback.listen()
        defer { close(listener) }
        guard let sender = try Loopback.connect(port: port) else {
            throw BenchError("no connection over loopback")
        }
        let receiver = accept(listener, nil, nil)
        defer { for socket in [sender, receiver] { close(socket) } }
        let bytes = [UInt8](repeating: 1, count: size)
        var (left, nanoseconds) = (count * size, UInt64(0))
        while left > 0 {
            let began = Clock.now()
            if isAnswered { recv(sender, nil, size, Int32(MSG_TRUNC | MSG_DONTWAIT)) }
            let sent = send(sender, bytes, size, 0)
            nanoseconds += Clock.now() - began
            guard sent > 0, recv(receiver, nil, sent, Int32(MSG_TRUNC | MSG_WAITALL)) == sent else {
                throw BenchError("sending over loopback failed: \(LastError.text())")
            }
            if isAnswered { send(receiver, bytes, 40, 0) }
            left -= sent
        }
        return Double(nanoseconds) / 1e9
    }
}

extension Row {
    static let floors: [Row] = [
        ("alerts_s", "SQLite alone: the rows of 100,000 alerts, 128 in a commit, processor time", "s"),
        ("flushes_s", "… of 10,000 notified groups, 128 in a commit, processor time", "s"),
        ("commit_us", "… of one silence", "µs"),
        ("record_us", "a file alone: one record and `fdatasync`", "µs"),
        ("response_s", "a socket alone: 80 MB sent", "s"),
        ("webhooks_s", "… 10,000 requests sent and their responses read", "s"),
        ("request_us", "`GET /-/healthy`", "µs"),
        ("post_p99_ms", "small POSTs without readers, p99", "ms"),
    ].map { Row(scenario: "floors", figure: $0.0, text: $0.1, unit: $0.2, aim: .none) }
}
