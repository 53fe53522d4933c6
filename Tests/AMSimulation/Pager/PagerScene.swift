internal import AMCore
internal import AMText

/// A few random hours of one team: problems, the rule evaluator that reports them, and what people do meanwhile.
/// The evaluator restarts, and rules are deleted or relabelled, so many alerts expire without a posted end.
/// All times are in seconds of the scene.
struct PagerScene {
    struct Alert: Hashable, Comparable, CustomStringConvertible {
        var rule: String
        var host: String
        var isCritical: Bool
        /// Changes when the rule is relabelled.
        var revision = 1

        var description: String { "\(rule)/\(host)\(isCritical ? "!" : "")\(revision > 1 ? "'" : "")" }
        var labels: LabelSet {
            [
                "alertname": rule, "instance": host, "revision": "\(revision)", "team": "ops",
                "severity": isCritical ? "critical" : "warning",
            ]
        }

        static func < (a: Self, b: Self) -> Bool { a.description < b.description }
    }

    struct Post {
        var at: Double
        var alert: Alert
        var span: ClosedRange<Double>
        /// Until when the problem really lasts.
        var problemEnd: Double
    }

    /// A silence or an acknowledgement.
    struct Mute {
        var labels: [Label]
        var span: Range<Double>
        var isAcknowledgement = false

        func matches(_ alert: Alert) -> Bool { labels.allSatisfy { alert.labels[$0.name] == $0.value } }
    }

    private struct Problem {
        var host: String
        var isCritical: Bool
        var span: Range<Double>
    }

    static let groupWait = 30.0
    static let flush = 300.0
    static let stepDelay = 600.0
    /// When the day route takes over, and when the evaluator of a plain scene restarts.
    static let shift = 6_000.0
    /// All problems are over by `calm`, and all waits by `end`.
    static let calm = 12_000.0
    static let end = 16_200.0
    static let job = "job"

    /// Whether all problems outlast a single restart of the evaluator.
    let isPlain: Bool
    let hasShifts: Bool
    let hasWideChat: Bool
    let hasStep: Bool
    /// How long each service takes to respond.
    let latency: Double
    var posts: [Post] = []
    private(set) var mutes: [Mute] = []
    var serverStops: [Range<Double>] = []

    init(seed: UInt64) {
        var random = SeededRandom(seed: seed, for: "pager")
        isPlain = random.chance(0.1)
        (hasShifts, hasWideChat) = (!isPlain && random.chance(0.2), random.chance(0.3))
        (hasStep, latency) = (random.chance(0.3), random.pick([0, 0, 0.2, 1]))
        for rule in ["disk", "load"].prefix(random.pick([1, 1, 2])) { addRule(rule, &random) }
        if !isPlain, random.chance(0.1) { addJob(&random) }
        posts = posts.enumerated().sorted { ($0.1.at, $0.0) < ($1.1.at, $1.0) }.map(\.1)
        guard !posts.isEmpty else { return }
        for _ in 0..<(isPlain ? 0 : random.pick([0, 0, 1, 1, 2, 3])) { addSilence(&random) }
        for _ in 0..<random.pick([0, 1, 1, 2]) { addAcknowledgement(&random) }
        guard !isPlain, random.chance(0.3) else { return }
        let stop = random.pick(posts).at + random.whole(0..<900) + 0.25
        let away = stop..<stop + random.pick([2, 20, 70])
        serverStops = [away]
        posts.removeAll { away.contains($0.at) }
        mutes.removeAll { away.contains($0.span.lowerBound) }
    }

    private mutating func addRule(_ rule: String, _ random: inout SeededRandom) {
        let hold = random.pick([0, 60, 120, 300, 300, 600, 900, isPlain ? 0.0 : 1_800])
        var problems: [Problem] = []
        for host in ["a", "b", "c", "d"].prefix(random.pick([1, 2, 3, 4])) {
            problems += self.problems(of: host, hold: hold, &random)
        }
        // A break shortly before a problem's end tends to lose that end.
        func moment() -> Double { random.pick(problems).span.upperBound - random.whole(-120..<720) }
        var breaks: [Range<Double>] = isPlain ? [Self.shift..<Self.shift + 180] : []
        for _ in 0..<(isPlain ? 0 : random.pick([0, 1, 1, 2])) {
            let begin = moment()
            breaks.append(begin..<begin + random.pick([15, 60, 180, 420]))
        }
        let editedAt = !isPlain && random.chance(0.5) ? moment() : .infinity
        let (isDeleted, phase) = (random.chance(0.3), random.whole(0..<60))
        let edited = random.pick([[false], [true], [false, true]])
        for problem in problems {
            let edit = edited.contains(problem.isCritical) ? editedAt : .infinity
            var alert = Alert(rule: rule, host: problem.host, isCritical: problem.isCritical)
            let next = problems.first {
                ($0.host, $0.isCritical) == (problem.host, problem.isCritical)
                    && $0.span.lowerBound > problem.span.lowerBound
            }
            let problemEnd = isDeleted ? min(edit, problem.span.upperBound) : problem.span.upperBound
            var (activeAt, firedAt, endedAt): (Double?, Double?, Double?) = (nil, nil, nil)
            let first = (problem.span.lowerBound / 60).rounded(.up) * 60 + phase
            // An end is repeated for 15 minutes, unless the rule is pending again.
            let last = min(problem.span.upperBound + 900, next?.span.lowerBound ?? .infinity)
            for at in stride(from: first, to: last + phase, by: 60) {
                if edit <= at, alert.revision == 1 {
                    if isDeleted { break }
                    (alert.revision, activeAt, firedAt) = (2, nil, nil)
                }
                if breaks.contains(where: { $0.overlaps(at - 60..<at) }) { (activeAt, firedAt) = (nil, nil) }
                if breaks.contains(where: { $0.contains(at) }) { continue }
                if at < problem.span.upperBound {
                    activeAt = activeAt ?? at
                    if firedAt == nil, at >= (activeAt ?? at) + hold { firedAt = at }
                } else {
                    endedAt = endedAt ?? at
                }
                guard let firedAt else { continue }
                let span = firedAt...(endedAt ?? at + 240)
                posts.append(Post(at: at, alert: alert, span: span, problemEnd: problemEnd))
            }
        }
    }

    private func problems(of host: String, hold: Double, _ random: inout SeededRandom) -> [Problem] {
        var begin = 600 + random.whole(0..<(isPlain ? 1_800 : 4_200))
        if isPlain { return [Problem(host: host, isCritical: random.chance(0.5), span: begin..<Self.calm)] }
        var found: [Problem] = []
        for _ in 0..<random.pick([1, 2, 3, 4]) where begin < Self.calm - 60 {
            let length = hold + random.pick([120, 240, 480, 900, 1_800, 4_200]) + random.whole(0..<60)
            let end = min(Self.calm, begin + length)
            let worse = random.whole(begin..<end)
            let (warning, critical): (Range<Double>?, Range<Double>?) = random.pick([
                (begin..<end, nil), (begin..<end, nil), (nil, begin..<end), (nil, begin..<end),
                (begin..<end, worse..<end), (begin..<min(end, worse + hold + 1), worse..<end),
            ])
            if let warning { found.append(Problem(host: host, isCritical: false, span: warning)) }
            if let critical { found.append(Problem(host: host, isCritical: true, span: critical)) }
            begin = end + random.pick([70, 180, 480, 900, 1_500, 2_700]) + random.whole(0..<60)
        }
        return found
    }

    /// A script posts each failed run twice, with the run's start. Its alert ends by expiry.
    private mutating func addJob(_ random: inout SeededRandom) {
        var at = 600 + random.whole(0..<3_600)
        for _ in 0..<3 {
            for posted in [at, at + 20] {
                let alert = Alert(rule: Self.job, host: "a", isCritical: true)
                posts.append(Post(at: posted, alert: alert, span: at - 120...posted + 360, problemEnd: at))
            }
            at += random.pick([900, 1_200, 1_800])
        }
    }

    private mutating func addSilence(_ random: inout SeededRandom) {
        let post = random.pick(posts)
        let names = random.pick([
            ["instance"], ["instance"], ["alertname", "instance"], ["alertname"], ["severity"],
        ])
        let begin = max(1, post.at + random.whole(-600..<300)) + 0.5
        let span = begin..<begin + random.pick([600, 1_200, 2_400, 4_800, 18_000]) + random.whole(0..<60)
        mutes.append(Mute(labels: post.alert.labels.labels.filter { names.contains($0.name) }, span: span))
    }

    private mutating func addAcknowledgement(_ random: inout SeededRandom) {
        let post = random.pick(posts)
        let names = random.pick([["alertname"], ["alertname", "instance"]])
        let begin = (isPlain ? 4_200 : post.span.lowerBound + random.whole(1..<900)) + 0.5
        let span = begin..<begin + (isPlain ? Self.end : random.pick([900, 3_600, 14_400]))
        let labels = post.alert.labels.labels.filter { names.contains($0.name) }
        // The baseline would reject the acknowledgement of an alert that has expired.
        guard let last = posts.last(where: { $0.alert == post.alert && $0.at < begin }),
            begin < last.span.upperBound
        else { return }
        mutes.append(Mute(labels: labels, span: span, isAcknowledgement: true))
    }
}
