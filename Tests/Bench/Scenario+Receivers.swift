/// Receivers as teams configure them: Slack over TLS, and thousands of email addresses.
extension Scenario {
    /// The time after the server's start at which the storm is due, in seconds.
    private static let stormDelay: UInt64 = 5

    /// The 500 groups of the production load are due at the same time, for Slack's default template.
    static func storm(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let directory = try ServerProcess.makeDirectory(below: settings.directory)
        defer { ServerProcess.remove(directory) }
        let slack = try SlackReceiver(in: directory)
        defer { slack.end() }
        let load = ProductionLoad(scale: settings.scale)
        let requests = load.requests(in: 0, from: 0)
        var figures = Figures()
        try Session.with(
            settings, command,
            configuration: ConfigurationText.slack(port: slack.port, certificate: slack.certificate),
            flags: ["--dispatch.start-delay=\(stormDelay)s"]
        ) { (session: Session) throws(BenchError) in
            let due = session.server.startedAt + stormDelay * 1_000_000_000
            _ = try RequestSender(session: session).send(requests)
            guard Clock.now() + 1_000_000_000 < due else { throw BenchError("the posts took too long") }
            try session.loop.run(until: due - 50_000_000)
            guard slack.count == 0 else { throw BenchError("a group was notified before its time") }
            let peak = MemoryPeak(of: [session.server.id])
            defer { peak.stop() }
            let before = session.cpuTime
            try session.loop.turn(seconds: 30, for: "the messages") { slack.count >= ProductionLoad.groups }
            try session.settle()
            figures["cpu_s"] = session.cpuTime - before
            figures["last_s"] = Double((slack.messages.last?.arrivedAt ?? due) - due) / 1e9
            figures["peak_mb"] = Double(peak.take()) / 1e6
        }
        // A title goes on with the other common labels.
        let titles = slack.messages.map { $0.title.split(separator: " ").prefix(3).joined(separator: " ") }
        let expected = (0..<ProductionLoad.groups).map {
            "[FIRING:\(load.groupSize)] " + ProductionLoad.name(ofGroup: $0)
        }
        guard titles.sorted() == expected.sorted() else {
            throw BenchError("the \(titles.count) messages are not one for each group with all its alerts")
        }
        return figures
    }

    /// Reloads 2,000 email receivers, each with a route.
    static func mail(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let count = settings.scaled(2000)
        return try reload(ConfigurationText.mail(receivers: count), integrations: count, settings, command)
    }

    /// Reloads 1,000 routes with two matchers each, and 300 receivers with two integrations each.
    static func loading(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        try reload(ConfigurationText.teams, integrations: 600, settings, command)
    }

    private static func reload(
        _ text: String, integrations: Int, _ settings: Settings, _ command: String
    ) throws(BenchError) -> Figures {
        var figures = Figures()
        try Session.with(settings, command, configuration: text) { (session: Session) throws(BenchError) in
            try session.settle()
            let before = session.cpuTime
            _ = try session.exchange(Request.post("/-/reload", []))
            try session.settle()
            figures["cpu_ms"] = (session.cpuTime - before) * 1e3
            figures["peak_mib"] = Double(Memory.status("VmHWM:", of: session.server.id)) / Double(1 << 20)
            try wait(for: "alertmanager_integrations ", toBe: integrations, on: session)
        }
        return figures
    }
}
