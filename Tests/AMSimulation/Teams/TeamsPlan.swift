internal import AMCore
internal import AMText

/// Everything that is decided about teams before a run. All times are in seconds of the run.
struct TeamsPlan {
    static let alertNames = ["Down", "Full"]
    /// How long the second sender wrongly reports an alert as resolved.
    static let lapse = 15.0

    let troubles: TroublePlan
    let teams: [Team]
    private(set) var timelines: [Workload.AlertTimeline] = []
    /// For each of `timelines`, when the second sender wrongly reports the alert as resolved.
    private(set) var lapses: [[Double]] = []
    private(set) var outages: [Outage] = []
    private(set) var mutes: [(alert: LabelSet, span: Range<Double>)] = []
    /// The initial configuration, and the one after each configuration change.
    private(set) var configurations: [Settings] = []
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        var random = random
        teams = ["", "db", "web"].map { Team(label: $0, troubles.switches, using: &random) }
        (self.troubles, self.random) = (troubles, random)
        for team in teams { planAlerts(of: team) }
        planConfigurations()
        if troubles.switches.contains(.outages) { planOutages() }
    }

    var secondTimelines: [Workload.AlertTimeline] {
        zip(timelines, lapses).map { alert, lapses in
            let periods = alert.firing.flatMap { period in
                let (begin, end) = (period.lowerBound + troubles.lag, period.upperBound + troubles.lag)
                guard let lapse = lapses.first(where: period.contains) else { return [begin...end] }
                return [begin...lapse, (lapse + Self.lapse)...end]
            }
            return Workload.AlertTimeline(labels: alert.labels, firing: periods)
        }
    }

    private mutating func planAlerts(of team: Team) {
        for name in Self.alertNames {
            for instance in 0...random.next() % 3 {
                var labels: LabelSet = ["alertname": name, "instance": "\(instance)"]
                if !team.label.isEmpty { labels = LabelSet(labels.labels + [Label("team", team.label)]) }
                var (periods, lapsed): ([ClosedRange<Double>], [Double]) = ([], [])
                var at = random.draw(30..<700)
                while at < TroublePlan.phases.over - 100 {
                    let end = min(
                        at + (random.chance(0.2) ? random.draw(60..<200) : random.draw(200..<1_700)),
                        TroublePlan.phases.over)
                    periods.append(at...end)
                    if troubles.switches.contains(.senders), random.chance(0.5) {
                        lapsed.append(random.draw(at + 25..<end - 30))
                    }
                    at = end + random.draw(60..<400)
                }
                timelines.append(Workload.AlertTimeline(labels: labels, firing: periods))
                lapses.append(lapsed)
                if troubles.switches.contains(.silences), random.chance(0.4) {
                    let begin = random.draw(30..<1_500)
                    mutes.append((labels, begin..<begin + random.draw(60..<700)))
                }
            }
        }
    }

    private mutating func planConfigurations() {
        let renames = troubles.switches.contains(.renames)
        var participants = teams.map { $0.firstLine[0] }
        for generation in 0...troubles.configurations.count {
            guard renames || generation == 0 else {
                configurations.append(configurations[0])
                continue
            }
            var settings = Settings(route: teams[0].route, receivers: [])
            for (i, team) in teams.enumerated() {
                if generation > 0, random.chance(0.15) { participants[i] = team.firstLine[1] }
                let schedule = random.chance(0.6) ? "\(team.name)-on-call-\(generation)" : nil
                team.add(to: &settings, participant: participants[i], schedule: schedule)
            }
            configurations.append(settings)
        }
    }

    private mutating func planOutages() {
        for team in teams {
            for (receivers, share) in [(team.firstLine, 0.7), (["\(team.name)-backup"], 0.2)]
            where random.chance(share) {
                let begin = random.draw(0..<1_500)
                let kind = Outage.Kind.allCases[Int(random.next() % 3)]
                outages.append(
                    Outage(receivers: receivers, kind: kind, span: begin..<begin + random.draw(20..<700)))
            }
        }
    }
}
