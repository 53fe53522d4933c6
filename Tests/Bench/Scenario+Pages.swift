/// What open pages of the web interface cost the server.
extension Scenario {
    private static let watchedAlerts = 10_000
    private static let roundSeconds = 6

    /// 50 pages watch 10,000 alerts of which 1 % change each second. Rounds with and without pages alternate.
    static func pages(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var figures = Figures()
        // Alertmanager has no live updates.
        guard settings.isAMServer(command) else { return figures }
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            let alerts = Request.posts(of: 0..<watchedAlerts, batch: 64, by: AlertWriter())
            _ = try RequestSender(session: session).send(alerts)
            var (alone, watched) = (Load(), Load())
            for round in 0..<2 {
                try changeAlerts(in: session, round: 2 * round, &alone)
                var pages: [OpenPage] = []
                for _ in 0..<50 { pages.append(try OpenPage(session)) }
                try session.loop.turn(seconds: 120, for: "the first lists") {
                    pages.allSatisfy { $0.updates > 0 }
                }
                try changeAlerts(in: session, round: 2 * round + 1, &watched)
                let updates = pages.map { $0.updates - 1 }.min() ?? 0
                guard updates > 0 else { throw BenchError("a page was not updated") }
                figures["updates_per_second"] = Double(updates) / Double(roundSeconds)
                for page in pages { page.close() }
            }
            let medians = [alone, watched].map { $0.latencies.milliseconds(atShare: 0.5) }
            figures["alone_cpu_percent"] = alone.processorPercent.median
            figures["cpu_percent"] = watched.processorPercent.median
            figures["post_p50_ms"] = medians[1]
            figures["post_ratio"] = medians[1] / medians[0]
            figures["alone_post_p99_ms"] = alone.latencies.milliseconds(atShare: 0.99)
            figures["post_p99_ms"] = watched.latencies.milliseconds(atShare: 0.99)
        }
        return figures
    }

    private struct Load {
        var processorPercent: [Double] = []
        var latencies: [UInt64] = []
    }

    /// Posts 100 alerts a second with a later end, two in each request.
    private static func changeAlerts(in session: Session, round: Int, _ load: inout Load) throws(BenchError) {
        let count = roundSeconds * watchedAlerts / 100
        let requests = Request.posts(
            of: round * count..<(round + 1) * count, batch: 2, by: AlertWriter(later: 60))
        try rest(session, seconds: 1)
        let (began, before) = (Clock.now(), session.cpuTime)
        for (index, request) in requests.enumerated() {
            load.latencies.append(try session.exchange(request).duration)
            let next = began + UInt64((index + 1) * roundSeconds * 1_000_000_000 / requests.count)
            try session.loop.run(until: next)
        }
        load.processorPercent.append(
            (session.cpuTime - before) / (Double(Clock.now() - began) / 1e9) * 100)
    }
}

/// Listens to the event stream and fetches the changed alerts, as the web interface does.
private final class OpenPage {
    private let stream: HTTPConnection
    private let requests: HTTPConnection
    private var revision = ""
    private var announced = ""
    private var isFetching = false
    private(set) var updates = 0

    init(_ session: Session) throws(BenchError) {
        stream = try HTTPConnection(loop: session.loop, port: session.server.port)
        requests = try HTTPConnection(loop: session.loop, port: session.server.port)
        stream.onChunk = { [unowned self] (chunk: [UInt8]) throws(BenchError) in
            let text = String(decoding: chunk, as: UTF8.self)
            // The event is the first of its chunk: `event: alerts`, `data: {"revision":"…"}`.
            if text.hasPrefix("event: alerts\n") { announced = String(text.split(separator: "\"")[3]) }
            try fetch()
        }
        try stream.send(Request.get("/api/amserver/v1/stream"), keepsBody: true) {
            (response) throws(BenchError) in
            throw BenchError("a stream ended with the status \(response.status)")
        }
    }

    func close() {
        stream.end()
        requests.end()
    }

    private func fetch() throws(BenchError) {
        guard !isFetching, revision != announced else { return }
        let target = "/api/amserver/v1/alerts?since=\(revision)&until=\(announced)"
        (isFetching, revision) = (true, announced)
        let request = "GET \(target) HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept-Encoding: gzip\r\n\r\n"
        try requests.send(Array(request.utf8)) { [unowned self] (response) throws(BenchError) in
            guard response.status == 200 else {
                throw BenchError("a page was answered with \(response.status)")
            }
            isFetching = false
            updates += 1
            try fetch()
        }
    }
}
