import AMConfig
import AMCore
import AMText

/// Checks the names in a suite against the configuration.
struct SuiteBinding {
    private let suite: TestSuite
    private let receivers: [String: Receiver]
    /// The names of the receivers, in the order of the configuration.
    private let names: [String]
    /// The unknown receiver names found so far, each with the suggestion for its error message.
    private var unknown: [String: String] = [:]
    /// Errors about unknown names. In the order of the suite.
    private(set) var problems: [SourceError] = []

    /// The maximum number of unknown names that get a suggestion, and of names in one list.
    private static let maxAdvised = 20

    init(_ suite: TestSuite, _ settings: Settings) {
        self.suite = suite
        names = settings.receivers.map(\.name)
        receivers = Dictionary(settings.receivers.map { ($0.name, $0) }) { first, _ in first }
        for test in suite.routes { for one in test.receivers { _ = check(one) } }
        for test in suite.tests {
            problems += test.beats.compactMap { $0.problem(in: settings) }
            let named = test.ignored + test.outages.map(\.receiver) + test.calls.map(\.receiver)
            for one in named { _ = check(one) }
            for call in test.calls where settings.schedule(named: call.receiver.text) == nil {
                if let fault = receivers[call.receiver.text].flatMap(call.fault) { problems.append(fault) }
            }
            for outage in test.outages {
                guard let receiver = receivers[outage.receiver.text], let named = outage.integration else {
                    continue
                }
                check(named, of: receiver)
            }
            var listed: Set<TestSuite.Named> = []
            for one in named + test.expected.map(\.receiver) + test.presses.map(\.receiver)
            where listed.insert(one).inserted {
                guard let participants = settings.schedule(named: one.text)?.participants else { continue }
                let text = "\(one.text) is an on-call receiver; notifications go to its participants: "
                problems.append(SourceError(one.location, text + participants.joined(separator: ", ")))
            }
            for press in test.presses {
                if let receiver = check(press.receiver), let named = press.integration {
                    check(named, of: receiver)
                }
            }
            // Check each expectation of the file once, although `every` expands it into many.
            var seen: Set<SourceLocation> = []
            for expected in test.expected where seen.insert(expected.location).inserted {
                if let receiver = check(expected.receiver), let named = expected.integration {
                    check(named, of: receiver)
                }
            }
        }
    }

    private mutating func check(_ named: TestSuite.Named) -> Receiver? {
        if let found = receivers[named.text] { return found }
        let advice = unknown[named.text] ?? advice(on: named.text)
        unknown[named.text] = advice
        problems.append(
            SourceError(named.location, "there is no receiver \(Quote.quote(named.text))\(advice)"))
        return nil
    }

    private func advice(on name: String) -> String {
        guard unknown.count < Self.maxAdvised else { return "" }
        if let near = SuiteReader.nearest(name, names) { return "; is it \(near)?" }
        let more = names.count - Self.maxAdvised
        return "; there are: \(names.prefix(Self.maxAdvised).joined(separator: ", "))"
            + (more > 0 ? " and \(more) more" : "")
    }

    private mutating func check(_ named: TestSuite.Named, of receiver: Receiver) {
        let all = receiver.integrations.map { "\($0.kind)[\($0.index)]" }
        if all.contains(named.text) || receiver.integrations.contains(where: { $0.kind == named.text }) {
            return
        }
        problems.append(
            SourceError(
                named.location,
                "\(receiver.name) has no integration \(Quote.quote(named.text)); it has: "
                    + all.joined(separator: ", ")))
    }
}

/// Compares the routes of alerts with the expected receivers.
struct RouteChecker {
    private let suite: String
    private let router: StandaloneRouter
    private let intervals: [String: NamedTimeInterval]

    init(suite: String, settings: Settings) {
        self.suite = suite
        router = StandaloneRouter(settings)
        intervals = Dictionary(settings.timeIntervals.map { ($0.name, $0) }) { first, _ in first }
    }

    func report(_ test: TestSuite.RouteTest) -> SuiteReport.Case {
        var report = SuiteReport.Case(name: test.name, location: "\(suite):\(test.location.line)")
        var routes = router.match(test.labels).map(\.route)
        if let at = test.at { routes.removeAll { isMuted($0, at) } }
        let got = routes.map(\.receiver)
        let wanted = test.receivers.map(\.text)
        let location = "\(suite):\(test.location.line):\(test.location.column)"
        if got != wanted {
            report.faults.append(
                "\(location): receivers: expected \(Self.text(wanted)), got \(Self.text(got))")
        } else if let groups = test.groups {
            let found = routes.map { $0.groupBy.groupLabels(of: test.labels) }
            for (index, (group, wanted)) in zip(found, groups).enumerated() where group != wanted {
                report.faults.append(
                    "\(location): group at \(got[index]): expected \(wanted), got \(group)")
            }
        }
        return report
    }

    private func isMuted(_ route: Route, _ moment: Timestamp) -> Bool {
        func isIn(_ names: [String]) -> Bool {
            names.contains { intervals[$0]?.contains(moment) ?? false }
        }
        return isIn(route.muteTimeIntervals)
            || !route.activeTimeIntervals.isEmpty && !isIn(route.activeTimeIntervals)
    }

    private static func text(_ names: [String]) -> String {
        names.isEmpty ? "none" : names.joined(separator: ", ")
    }
}
