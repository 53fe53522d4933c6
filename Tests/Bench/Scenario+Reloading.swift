/// Posts during a reload.
extension Scenario {
    private static let groupings = [
        (name: "few", text: "group_by: [alertname]"), (name: "many", text: "group_by: [alertname, instance]"),
    ]

    /// Measures the maximum POST latency while a server with 100,000 alerts reloads. Before and after the
    /// reload, which flushes all groups, the alerts are either in a few groups or in one group each.
    static func reloading(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var figures = Figures()
        for before in groupings {
            for after in groupings {
                figures["\(before.name)_to_\(after.name)_longest_post_ms"] = try maxPostLatency(
                    from: before.text, to: after.text, settings, command)
            }
        }
        return figures
    }

    /// Returns the maximum POST latency, in milliseconds.
    private static func maxPostLatency(
        from before: String, to after: String, _ settings: Settings, _ command: String
    ) throws(BenchError) -> Double {
        let (count, writer) = (settings.scaled(100_000), AlertWriter())
        var waits: [UInt64] = []
        try Session.with(settings, command, configuration: ConfigurationText.withoutIntegrations(before)) {
            (session: Session) throws(BenchError) in
            _ = try RequestSender(session: session).send(Request.posts(of: 0..<count, batch: 64, by: writer))
            try rest(session, seconds: 2)
            try session.settle()
            try session.server.replaceConfiguration(with: ConfigurationText.withoutIntegrations(after))
            let reloader = try HTTPConnection(loop: session.loop, port: session.server.port)
            defer { reloader.end() }
            var status: Int?
            try reloader.send(Request.post("/-/reload", [])) { status = $0.status }
            for post in Request.posts(of: count..<count + 400, batch: 1, by: writer) {
                waits.append(try session.exchange(post).duration)
                try session.loop.run(until: Clock.now() + 10_000_000)
            }
            guard status == 200 else { throw BenchError("the reload was not done after the last post") }
        }
        return Double(waits.max() ?? 0) / 1e6
    }
}
