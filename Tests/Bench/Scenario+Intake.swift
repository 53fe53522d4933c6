/// Start of the server, and receiving and reading alerts.
extension Scenario {
    /// Starts the server several times with new directories, then measures an idle one.
    static func start(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var times: [Double] = []
        for _ in 0..<11 {
            let server = try ServerProcess(
                command: command, configuration: ConfigurationText.quiet, below: settings.directory,
                isGuarded: false)
            times.append(Double(server.startTime) / 1e6)
            server.stop()
        }
        var figures = Figures()
        figures["start_ms"] = times.median
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            try rest(session, seconds: 2)
            let memory = Memory(of: session.server.id)
            figures["idle_resident_mb"] = Double(memory.resident) / 1e6
            figures["idle_anonymous_mb"] = Double(memory.anonymous) / 1e6
        }
        return figures
    }

    /// 100,000 new alerts, a read of all of them, and reads of one and of all groups.
    static func intake(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let count = settings.scaled(100_000)
        var figures = Figures()
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            try session.settle()
            let idle = Memory(of: session.server.id)
            let written = session.writtenBytes
            let writer = AlertWriter(shape: AlertWriter.Shape(clusters: 10))
            try post(count, in: session, as: "new", by: writer, to: &figures)
            figures["written_per_alert"] = (session.writtenBytes - written) / Double(count)
            let full = Memory(of: session.server.id)
            figures["bytes_per_alert"] = Double(full.anonymous - idle.anonymous) / Double(count)
            figures["resident_mb"] = Double(full.resident) / 1e6
            let all = try session.get("/api/v2/alerts", keepsBody: true)
            let found = all.body.occurrences(of: "\"fingerprint\"")
            guard found == count else { throw BenchError("\(found) alerts of \(count) are listed") }
            figures["read_all_s"] = Double(all.duration) / 1e9
            let label = Request.escaped("instance=\"\(writer.instance(count / 2))\"")
            let one = try session.reading("/api/v2/alerts?filter=\(label)", times: 101, count: 1)
            figures["read_one_ms"] = one.seconds * 1000
            let groups = try session.reading("/api/v2/alerts/groups", times: 5, count: count)
            figures["read_groups_ms"] = groups.seconds * 1000
        }
        return figures
    }

    /// 100,000 alerts, the same alerts again, and all kinds of reads.
    static func reading(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let count = 100_000
        let now = Clock.wall() / 1_000_000_000
        var figures = Figures()
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            try post(count, in: session, as: "new", by: AlertWriter(now: now), to: &figures)
            try post(count, in: session, as: "again", by: AlertWriter(now: now, later: 60), to: &figures)
            try read(count, in: session, to: &figures)
        }
        return figures
    }

    /// Posts `count` alerts and records rate, CPU time and latency.
    static func post(
        _ count: Int, in session: Session, as name: String, by writer: AlertWriter, to figures: inout Figures
    ) throws(BenchError) {
        let requests = Request.posts(of: 0..<count, batch: 64, by: writer)
        let before = session.cpuTime
        let result = try RequestSender(session: session).send(requests)
        try session.settle()
        figures["\(name)_per_second"] = Double(count) / result.seconds
        figures["\(name)_cpu_s"] = session.cpuTime - before
        figures["\(name)_p50_ms"] = result.latencies.milliseconds(atShare: 0.5)
        figures["\(name)_p99_ms"] = result.latencies.milliseconds(atShare: 0.99)
    }

    /// Reads all alerts, all groups, one alert by a label, one by a regular expression, and one group.
    private static func read(_ count: Int, in session: Session, to figures: inout Figures) throws(BenchError)
    {
        let writer = AlertWriter()
        let all = try session.reading("/api/v2/alerts", times: 3, count: count)
        figures["read_all_s"] = all.seconds
        figures["read_all_cpu_s"] = all.processorSeconds
        figures["read_all_mb"] = Double(all.bytes) / 1e6
        let groups = try session.reading("/api/v2/alerts/groups", times: 3, count: count)
        figures["read_groups_s"] = groups.seconds
        figures["read_groups_cpu_s"] = groups.processorSeconds
        let label = Request.escaped("instance=\"\(writer.instance(54_321))\"")
        let one = try session.reading("/api/v2/alerts?filter=\(label)", times: 21, count: 1)
        figures["read_one_ms"] = one.seconds * 1000
        let pattern = Request.escaped("instance=~\"10[.]0[.]212[.]49:.*\"")
        let some = try session.reading("/api/v2/alerts?filter=\(pattern)", times: 21, count: 1)
        figures["read_regex_ms"] = some.seconds * 1000
        let name = Request.escaped("alertname=\"\(AlertWriter.alertname(21))\"")
        let cluster = Request.escaped("cluster=\"\(writer.cluster(54_321))\"")
        let target = "/api/v2/alerts/groups?filter=\(name)&filter=\(cluster)"
        figures["read_group_ms"] = try session.reading(target, times: 21, count: 50).seconds * 1000
    }

    /// Waits while the server is idle.
    static func rest(_ session: Session, seconds: Int) throws(BenchError) {
        try session.loop.run(until: Clock.now() + UInt64(seconds) * 1_000_000_000)
    }
}
