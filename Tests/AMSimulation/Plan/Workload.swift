package import AMCore
internal import AMText

/// The alerts, silences and settings of a run.
package struct Workload: Sendable {
    /// An alert with the periods in which it fires.
    package struct AlertTimeline: Sendable {
        package var labels: LabelSet
        /// In ascending order, without overlap, in seconds of the run.
        package var firing: [ClosedRange<Double>]

        package init(labels: LabelSet, firing: [ClosedRange<Double>]) {
            self.labels = labels
            self.firing = firing
        }

        /// Whether the alert fires.
        package func holds(at second: Double) -> Bool { firing.contains { $0.contains(second) } }
        /// The end of the last period before a time.
        package func ended(before second: Double) -> Double? {
            firing.last { $0.upperBound <= second }?.upperBound
        }
    }
    /// A silence that a client creates, in seconds of the run.
    package struct PlannedSilence: Sendable {
        package var at: Double
        package var lasts: Double
        package var matcher: SilenceDraft.DraftMatcher
        /// When the silence is expired early, or nil if it is not.
        package var endedAt: Double?

        package init(at: Double, lasts: Double, matcher: SilenceDraft.DraftMatcher, endedAt: Double? = nil) {
            self.at = at
            self.lasts = lasts
            self.matcher = matcher
            self.endedAt = endedAt
        }
    }

    package var timelines: [AlertTimeline] = []
    /// The same alerts as the second sender sees them, or nil if it agrees with the first.
    var secondTimelines: [AlertTimeline]?
    package var silences: [PlannedSilence] = []
    /// The interval at which senders repeat firing alerts, in seconds.
    package var resend: Double
    package var settings: [Settings]
    /// Whether a reload moves alerts to other groups or receivers.
    package var moves = false
    /// The number of senders. All post the same alerts, each at its own times.
    package var senders = 1
    /// Whether the alerts' descriptions change with each post.
    package var hasValues = false
    /// The time after startup in which no notifications are sent, in seconds.
    package var startDelay = 0.0

    /// How long a sender repeats a resolved alert, in seconds.
    /// Source: Prometheus, rules/alerting.go resolvedRetention.
    package static let resolvedRetention = 900.0

    /// A fixed workload for a scene.
    package init(_ settings: Settings, stories: [AlertTimeline] = [], resend: Double = 30) {
        self.settings = [settings]
        self.timelines = stories
        self.resend = resend
    }

    /// A random workload.
    package init(using random: inout SeededRandom, seconds: Double) {
        resend = [15.0, 30, 60][Int(random.next() % 3)]
        settings = [Self.settings(using: &random)]
        let change = random.next() % 4
        moves = change > 1
        settings.append(Self.changed(settings[0], change))
        if random.fraction() < 0.3 { senders = 2 }
        if random.fraction() < 0.3 { startDelay = random.fraction() * 60 }
        let names = ["Down", "Slow", "Full", "Flap"]
        for i in 0..<Int(3 + random.next() % 25) {
            let labels: LabelSet = [
                "alertname": names[Int(random.next() % 4)], "instance": "host-\(i)",
                "severity": random.fraction() < 0.4 ? "critical" : "warning",
                "team": random.fraction() < 0.5 ? "db" : "web",
            ]
            timelines.append(
                AlertTimeline(labels: labels, firing: Self.times(using: &random, seconds: seconds)))
        }
        for _ in 0..<Int(random.next() % 6) {
            let begin = random.fraction() * seconds
            let value = random.fraction() < 0.5 ? "host-\(random.next() % 10)" : "host-1.*"
            let op: MatchOperator = value.hasSuffix("*") ? .regexp : .equal
            silences.append(
                PlannedSilence(
                    at: begin, lasts: 60 + random.fraction() * seconds / 3,
                    matcher: .init(name: "instance", value: value, op: op),
                    endedAt: random.fraction() < 0.4 ? begin + random.fraction() * 600 : nil))
        }
    }

    private static func times(using random: inout SeededRandom, seconds: Double) -> [ClosedRange<Double>] {
        var all: [ClosedRange<Double>] = []
        var at = random.fraction() * seconds / 2
        while at < seconds {
            let isShort = random.fraction() < 0.3
            let length = isShort ? 5 + random.fraction() * 60 : 60 + random.fraction() * seconds / 2
            all.append(at...(at + length))
            at += length + 30 + random.fraction() * seconds / 3
        }
        return all
    }

    private static func settings(using random: inout SeededRandom) -> Settings {
        func matcher(_ name: String, _ value: String) -> [Matcher] {
            [(try? Matcher(name: name, op: .equal, value: value))].compactMap { $0 }  // `=` cannot fail.
        }
        func integrations(_ n: Int) -> [IntegrationRef] {
            (0..<n).map { IntegrationRef(kind: "webhook", index: $0, sendResolved: true) }
        }
        var root = Route(receiver: "ops")
        root.groupBy = .names(random.fraction() < 0.5 ? ["alertname"] : ["team", "alertname"])
        root.groupWait = .seconds(Int64(random.next() % 40))
        root.groupInterval = .seconds(Int64(10 + random.next() % 300))
        root.repeatInterval = .seconds(Int64(600 + random.next() % 4_000))
        var db = root
        db.receiver = "db"
        db.matchers = matcher("team", "db")
        db.continues = random.fraction() < 0.4
        if random.fraction() < 0.3 { db.groupBy = .all }
        var all = root
        all.receiver = "log"
        all.matchers = matcher("severity", "critical")
        root.children = [db, all]
        var intervals: [NamedTimeInterval] = []
        if random.fraction() < 0.2 {
            // Runs start at 08:00 UTC, minute 480 of the day.
            let begin = 480 + Int(random.next() % 120)
            var pause = TimeInterval()
            pause.times = [.init(begin: begin, end: begin + 5 + Int(random.next() % 60))]
            intervals = [NamedTimeInterval(name: "pause", elements: [pause])]
            db.muteTimeIntervals = ["pause"]
            root.children[0] = db
        }
        let inhibits = random.fraction() < 0.4
        return Settings(
            resolveTimeout: .minutes(5), route: root,
            inhibitRules: inhibits
                ? [
                    InhibitRule(
                        source: matcher("severity", "critical"), target: matcher("severity", "warning"),
                        equal: ["alertname", "team"])
                ] : [],
            timeIntervals: intervals,
            receivers: [
                Receiver(name: "ops", integrations: integrations(1)),
                Receiver(name: "db", integrations: integrations(2)),
                Receiver(name: "log", integrations: integrations(1)),
            ])
    }

    /// The settings after a reload: with an additional first route that matches no alert, or with another
    /// grouping, or with another receiver for some alerts.
    private static func changed(_ settings: Settings, _ change: UInt64) -> Settings {
        var other = settings
        if change == 2 {
            let isByTeam = other.route.groupBy == .names(["team", "alertname"])
            other.route.groupBy = .names(isByTeam ? ["alertname"] : ["team", "alertname"])
            return other
        }
        if change == 3 {
            other.route.children[0].receiver = "ops"
            return other
        }
        var extra = settings.route
        extra.children = []
        // `=` cannot fail.
        extra.matchers = [(try? Matcher(name: "team", op: .equal, value: "nobody"))].compactMap { $0 }
        other.route.children.insert(extra, at: 0)
        return other
    }
}
