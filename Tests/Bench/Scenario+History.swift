import AMCore
import AMStore
import AMText

/// The history. Alertmanager has none.
extension Scenario {
    /// Questions about a week of 100,000 notifications, and what the history adds to notifications and
    /// alerts.
    static func history(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var figures = Figures()
        guard settings.servers.first?.command == command else { return figures }
        try askAboutWeek(settings, command, &figures)
        var notifying: [[Double]] = [[], []]
        var receiving: [[Double]] = [[], []]
        // In turns, so that a change in the machine's load meets both.
        for run in 0..<2 * (settings.repetitions ?? 3) {
            let server = command + (run % 2 == 0 ? " --history.retention=0" : "")
            notifying[run % 2].append(try groups(settings, server)["cpu_s"] ?? 0)
            receiving[run % 2].append(try costOfNewAlerts(settings, server))
        }
        figures["notifications_percent"] = 100 * (notifying[1].median / notifying[0].median - 1)
        figures["alerts_ms"] = 1000 * (receiving[1].median - receiving[0].median)
        return figures
    }

    /// Unit: seconds of processor time.
    private static func costOfNewAlerts(_ settings: Settings, _ command: String) throws(BenchError) -> Double
    {
        var seconds = 0.0
        try Session.with(settings, command, configuration: ConfigurationText.quiet) {
            (session: Session) throws(BenchError) in
            _ = try RequestSender(session: session).send(
                Request.posts(of: 0..<100_000, batch: 64, by: AlertWriter()))
            try session.settle()
            seconds = session.processorTime
        }
        return seconds
    }

    private static func askAboutWeek(_ settings: Settings, _ command: String, _ figures: inout Figures)
        throws(BenchError)
    {
        let folder = try ServerProcess.makeFolder(below: settings.folder)
        defer { ServerProcess.remove(folder) }
        let week = HistoryWeek()
        figures["size_mb"] = Double(try week.write(in: folder)) / 1e6
        try Session.with(
            settings, command, configuration: ConfigurationText.quiet, flags: ["--storage.path=" + folder]
        ) {
            (session: Session) throws(BenchError) in
            for (name, query, count) in week.questions {
                var times: [Double] = []
                for _ in 0..<5 { times.append(try ask(query, expecting: count, session)) }
                figures[name] = times.median
            }
        }
    }

    /// Follows the cursors until 100 records are found or the week is searched. Unit: milliseconds.
    private static func ask(_ query: String, expecting count: Int, _ session: Session) throws(BenchError)
        -> Double
    {
        var (found, nanoseconds, cursor): (Int, UInt64, String?) = (0, 0, "")
        while let next = cursor, found < 100 {
            let answer = try session.get(
                "/api/amserver/v1/history?\(query)&limit=\(100 - found)&cursor=\(next)", keepsBody: true)
            let page = try? JSONValue(parsing: answer.body)
            found += page?["records"]?.array?.count ?? 0
            nanoseconds += answer.duration
            cursor = page?["cursor"]?.string
        }
        guard found == count else {
            throw BenchError("history?\(query) gave \(found) records instead of \(count)")
        }
        return Double(nanoseconds) / 1e6
    }
}

/// 25,000 incidents of one to three alerts. Two receivers are notified of the start and of the end of each.
private struct HistoryWeek {
    private static let incidents = 25_000
    private let start = Timestamp(seconds: Int64(Clock.wall() / 1_000_000_000)) - .hours(7 * 24 + 1)

    /// All but the first search the whole week.
    var questions: [(figure: String, query: String, count: Int)] {
        [
            ("latest_ms", "", 100), ("failed_ms", "outcome=failed", 50),
            ("receiver_ms", "receiver=team-0", 50),
            ("label_ms", "filter=instance%3Dhost-0-0:9100", 6),
            ("regex_ms", "filter=instance%3D~.*-0-0:.*", 6),
            ("fingerprint_ms", "fingerprint=\(Fingerprint(of: labels(0, 0)))", 6),
        ]
    }

    private func labels(_ incident: Int, _ alert: Int) -> LabelSet {
        [
            "alertname": AlertWriter.alertname(incident % 200), "cluster": "eu-west-\(incident % 7)",
            "instance": "host-\(incident)-\(alert):9100", "job": "node-exporter",
            "namespace": "product-\(incident % 40)",
            "prometheus": "monitoring/main", "severity": incident % 3 == 0 ? "critical" : "warning",
            "team": "team-\(incident % 20)",
        ]
    }

    /// Returns: the size of the file.
    func write(in folder: String) throws(BenchError) -> Int {
        let history = History(folder: folder, node: "", HistoryOptions()) { _ in }
        for incident in 0..<Self.incidents {
            for isResolved in [false, true] { history.submit(events(incident, isResolved: isResolved)) }
            // A query waits until the queue is written.
            if incident % 1000 == 0 { _ = history.page(HistoryQuery()) }
        }
        history.close()
        guard history.stats.dropped == 0 else { throw BenchError("the history dropped records") }
        return history.stats.bytes
    }

    private func events(_ incident: Int, isResolved: Bool) -> EventBatch {
        let began = start + .seconds(Int64(incident * 7 * 86_400 / Self.incidents))
        let times = AlertTimes(startsAt: began, endsAt: began + .seconds(20), updatedAt: began)
        let alerts = (0...incident % 3).map { labels(incident, $0) }.map {
            NotifiedAlert(
                fingerprint: Fingerprint(of: $0), labels: $0, annotations: [:], generatorURL: "",
                times: times, isResolved: isResolved)
        }
        var events: [Event] = alerts.map {
            let alert = EventAlert(
                $0.fingerprint, AlertBody(labels: $0.labels, annotations: [:], generatorURL: ""), times)
            return isResolved ? .alertEnded(alert) : .alertCreated(alert)
        }
        let common = LabelSet(Array(alerts[0].labels.labels.prefix(2)))
        for receiver in ["chat", "team-\(incident % 1000)"] {
            let attempt = NotificationAttempt(
                number: 1, reason: isResolved ? "all alerts resolved" : "first notification", seconds: 0.12,
                failure: receiver == "team-1" ? "unexpected status code 400" : nil)
            let group = EventGroup(
                key: GroupKey.text(routeKey: "{}", labels: common), labels: common, receiver: receiver)
            events.append(
                .notification(
                    NotificationEvent(
                        group: group, integration: ("webhook", 0), alerts: alerts, origin: .own(attempt))))
        }
        return EventBatch(events, at: isResolved ? times.endsAt : began)
    }
}

extension Row {
    static let history: [Row] = [
        ofHistory("size_mb", "history of a week with 100,000 notifications and 50,000 alerts", "MB", .none),
        ofHistory("latest_ms", "… the latest 100 records"),
        ofHistory("failed_ms", "… all failures"),
        ofHistory("receiver_ms", "… all notifications of a receiver"),
        ofHistory("fingerprint_ms", "… one alert by its fingerprint"),
        ofHistory("label_ms", "… by a label"),
        ofHistory("regex_ms", "… by a regular expression"),
        ofHistory(
            "notifications_percent", "processor time that the history adds to notifications", "%", .atMost(5)),
        ofHistory("alerts_ms", "… to 100,000 new alerts", "ms", .none),
    ]

    private static func ofHistory(
        _ figure: String, _ text: String, _ unit: String = "ms", _ aim: Aim = .atMost(50)
    ) -> Row {
        Row(scenario: "history", figure: figure, text: text, unit: unit, aim: aim)
    }
}
