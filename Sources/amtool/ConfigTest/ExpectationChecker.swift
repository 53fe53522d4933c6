import AMConfig
import AMCore
import AMText

/// Compares the notifications of a simulation with the expected ones.
struct ExpectationChecker {
    let suite: String
    let test: TestSuite.Test
    let outcome: Simulation.Outcome
    private let clock: SuiteClock
    /// All messages to receivers that are not ignored, including failed ones.
    private let tried: [SimulatedMessage]
    /// The successful ones of `tried`.
    private let notified: [SimulatedMessage]
    /// The rendered fields of `notified`. Empty if no expectation has text conditions.
    private let texts: [MessageTexts]

    init(_ suite: String, _ test: TestSuite.Test, _ outcome: Simulation.Outcome, _ zone: Zone) {
        self.suite = suite
        self.test = test
        self.outcome = outcome
        clock = SuiteClock(start: test.start, zone: zone)
        let ignored = Set(test.ignored.map(\.text))
        tried = outcome.notified.filter { !ignored.contains($0.notification.receiver) }
        notified = tried.filter { $0.failure == nil }
        let isAsked = test.expected.contains { !$0.texts.isEmpty }
        texts = isAsked ? notified.map { MessageTexts($0.dryRun) } : []
    }

    /// One line of a comparison.
    private struct Line {
        enum Mark: String { case same = " ", missing = "-", extra = "+" }

        var at: Timestamp
        var mark: Mark
        var cells: [String]
        /// Explanations that are printed below the line.
        var notes: [String] = []
    }

    func report() -> SuiteReport.Case {
        var report = SuiteReport.Case(name: test.name, location: "\(suite):\(test.location.line)")
        report.notifications = outcome.notified.count { $0.failure == nil }
        report.simulated = test.end - test.start
        for rejection in outcome.rejections {
            report.faults.append("\(describe(rejection.location)): \(rejection.text)")
        }
        let (lines, isSame) = lines()
        if !isSame { report.faults.append(Self.table(lines)) }
        report.faults += failures
        report.timeline = Self.rows(
            outcome.notified.filter { $0.failure == nil }.map {
                Line(at: $0.at, mark: .same, cells: cells(of: $0))
            }
        ).map { String($0.dropFirst(2)) }
        return report
    }

    /// Failed messages and templates. Equal failures are reported once, with the first time and the count.
    private var failures: [String] {
        var found: [(target: String, text: String, at: Timestamp, count: Int)] = []
        var indexes: [[String]: Int] = [:]
        for message in tried {
            let target = "\(message.notification.receiver)/\(message.integration)"
            let failures = message.failure.map { ["cannot be sent: \($0)"] } ?? []
            for text in failures + message.templateErrors.map({ "a template fails: \($0)" }) {
                if let known = indexes[[target, text]] {
                    found[known].count += 1
                } else {
                    indexes[[target, text]] = found.count
                    found.append((target, text, message.at, 1))
                }
            }
        }
        return found.map { one in
            let times = one.count > 1 ? " (\(one.count) times)" : ""
            return "\(clock.offset(one.at)) \(one.target): \(one.text)\(times)"
        }
    }

    private func describe(_ location: SourceLocation?) -> String {
        location.map { "\(suite):\($0.line):\($0.column)" } ?? suite
    }
}

// Comparison.
extension ExpectationChecker {
    /// Assigns messages to expectations.
    private struct Alignment {
        /// For each message, the index of the expectation that it is assigned to, or nil if it has none.
        var owner: [Int?]
        /// Expectations without a message.
        var missing: [Int]
    }

    private func faults(_ expected: Int, _ message: Int) -> [ExpectationMismatch] {
        test.expected[expected].faults(notified[message], messageTexts(message), clock)
    }

    private func messageTexts(_ message: Int) -> MessageTexts? { texts.isEmpty ? nil : texts[message] }

    private func isMet(_ expected: Int, _ message: Int) -> Bool {
        test.expected[expected].isMet(by: notified[message], messageTexts(message))
    }

    private func alignment() -> Alignment {
        let wishes = test.expected.map { expected in
            Pairing<MessageKey>.Wish(
                keys: MessageKey.all(of: expected),
                range: firstMessage(from: expected.window.from)..<firstMessage(after: expected.window.to))
        }
        let names = MessageKey.labelNames(in: test.expected)
        var pairing = Pairing(notified.map { MessageKey.all(of: $0, naming: names) })
        let partners = pairing.find(wishes, fits: isMet)
        var all = Alignment(
            owner: [Int?](repeating: nil, count: notified.count),
            missing: partners.indices.filter { partners[$0] == nil })
        for (index, partner) in partners.enumerated() {
            if let partner { all.owner[partner] = index }
        }
        // An expectation without an integration covers all integrations that notify in the same flush.
        var flushes: [FlushKey: [Int]] = [:]
        for (index, message) in notified.enumerated() {
            flushes[FlushKey(message), default: []].append(index)
        }
        for (index, expected) in test.expected.enumerated() where expected.integration == nil {
            guard let first = partners[index] else { continue }
            for other in flushes[FlushKey(notified[first])] ?? []
            where all.owner[other] == nil && isMet(index, other) {
                all.owner[other] = index
            }
        }
        return all
    }

    /// What the messages of one flush have in common.
    private struct FlushKey: Hashable {
        var at: Timestamp
        var receiver: String
        var groupKey: String

        init(_ message: SimulatedMessage) {
            at = message.at
            receiver = message.notification.receiver
            groupKey = message.notification.groupKey
        }
    }

    /// All lines in the order of time, and whether all messages are as expected.
    private func lines() -> (lines: [Line], isSame: Bool) {
        var all = alignment()
        var lines: [Line] = []
        for (index, message) in notified.enumerated() where all.owner[index] != nil {
            lines.append(Line(at: message.at, mark: .same, cells: cells(of: message)))
        }
        let isSame = all.missing.isEmpty && lines.count == notified.count
        if isSame { return (lines, true) }
        let nearest = nearest(all)
        let others = Set(nearest.values)
        for index in all.missing {
            let expected = test.expected[index]
            var line = Line(at: expected.window.from, mark: .missing, cells: cells(of: expected))
            guard let near = nearest[index] else {
                line.notes = ["\(describe(expected.location)): expected, but not sent"]
                lines.append(line)
                continue
            }
            lines.append(line)
            var shown: [String] = []
            for message in candidates(by: expected, near, others) where all.owner[message] == nil {
                all.owner[message] = index
                let notes = faults(index, message).map { "\(describe($0.location)): \($0.text)" }
                lines.append(
                    Line(
                        at: expected.window.from, mark: .extra, cells: cells(of: notified[message]),
                        notes: notes.filter { !shown.contains($0) }))
                shown += notes
            }
        }
        for (index, message) in notified.enumerated() where all.owner[index] == nil {
            lines.append(
                Line(
                    at: message.at, mark: .extra, cells: cells(of: message),
                    notes: ["sent, but not expected"]))
        }
        let sorted = lines.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
        return (sorted.map(\.element), false)
    }

    /// The maximum number of messages before and after the time of an unmet expectation that are compared
    /// with it.
    private static let searchRadius = 32

    /// Returns the most similar unassigned message for each unmet expectation, both as indexes.
    private func nearest(_ all: Alignment) -> [Int: Int] {
        var pairs: [(weight: Int, distance: Int64, expected: Int, message: Int)] = []
        let free = notified.indices.filter { all.owner[$0] == nil }
        for index in all.missing {
            let expected = test.expected[index]
            let middle = Self.first(in: free.count) { notified[free[$0]].at >= expected.window.from }
            for message in free[
                max(0, middle - Self.searchRadius)..<min(free.count, middle + Self.searchRadius)]
            where expected.concerns(notified[message]) {
                let weight = expected.distance(to: notified[message], messageTexts(message))
                let distance = (notified[message].at - expected.window.from).magnitude.nanoseconds
                pairs.append((weight, distance, index, message))
            }
        }
        var found: [Int: Int] = [:]
        var taken: Set<Int> = []
        for pair in pairs.sorted(by: {
            ($0.weight, $0.distance, $0.message) < ($1.weight, $1.distance, $1.message)
        })
        where found[pair.expected] == nil && taken.insert(pair.message).inserted {
            found[pair.expected] = pair.message
        }
        return found
    }

    /// The most similar message, and the messages that other integrations sent in the same flush.
    private func candidates(
        by expected: TestSuite.Expectation, _ near: Int, _ others: Set<Int>
    ) -> [Int] {
        guard expected.integration == nil else { return [near] }
        let around = max(0, near - Self.searchRadius)..<min(notified.count, near + Self.searchRadius)
        return around.filter { message in
            message == near || !others.contains(message) && notified[message].isSibling(of: notified[near])
        }
    }

    private func firstMessage(from moment: Timestamp) -> Int {
        Self.first(in: notified.count) { notified[$0].at >= moment }
    }

    private func firstMessage(after moment: Timestamp) -> Int {
        Self.first(in: notified.count) { notified[$0].at > moment }
    }

    /// Binary search: the first number for which a monotonic condition holds.
    private static func first(in count: Int, _ holds: (Int) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if holds(middle) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

// Output.
extension ExpectationChecker {
    private func cells(of message: SimulatedMessage) -> [String] {
        let group = message.notification.groupLabels
        return [
            clock.offset(message.at), clock.clockText(message.at),
            "\(message.notification.receiver)/\(message.integration)", group.description,
            Self.text("firing", message.firing.map(\.labels), group),
            Self.text("resolved", message.resolved.map(\.labels), group),
        ]
    }

    private func cells(of expected: TestSuite.Expectation) -> [String] {
        let integration = expected.integration.map { "/\($0.text)" } ?? ""
        var cells = [
            SuiteReport.text(expected.window, clock), clock.clockText(expected.window.from),
            expected.receiver.text + integration, expected.group?.description ?? "*",
        ]
        for (name, alerts) in [("firing", expected.firing), ("resolved", expected.resolved)] {
            switch alerts {
            case nil: cells.append("*")
            case .count(0)?: cells.append("")
            case .count(let count)?: cells.append("\(name) \(count)")
            case .each(let all)?:
                cells.append(all.isEmpty ? "" : "\(name) \(all.count): \(SuiteReport.list(all))")
            }
        }
        return cells
    }

    /// Describes alerts by their count and their labels, without the group labels.
    private static func text(_ name: String, _ alerts: [LabelSet], _ group: LabelSet) -> String {
        guard !alerts.isEmpty else { return "" }
        let own = alerts.map { labels in
            LabelSet(sorted: labels.labels.filter { group[$0.name] == nil })
        }
        let isPlain = own.allSatisfy(\.isEmpty)
        return "\(name) \(alerts.count)" + (isPlain ? "" : ": \(SuiteReport.list(own))")
    }

    private static func rows(_ lines: [Line]) -> [String] {
        let text = lines.map { line in
            let cells = line.cells.map { cell in
                String(decoding: cell.utf8.map { $0 < 0x20 ? 0x20 : $0 }, as: UTF8.self)
            }
            return "\(line.mark.rawValue) \(cells.joined(separator: "\t"))\t\n"
        }.joined()
        return Table.aligned(text).utf8.split(separator: 0x0A).map { line in
            var line = line
            while line.last == 0x20 && line.count > 2 { line.removeLast() }
            return String(decoding: line, as: UTF8.self)
        }
    }

    /// The maximum number of unchanged lines around a difference.
    private static let context = 2

    /// The lines that differ, with their context.
    private static func table(_ lines: [Line]) -> String {
        var isShown = [Bool](repeating: false, count: lines.count)
        for (index, line) in lines.enumerated() where line.mark != .same {
            for near in max(0, index - context)...min(lines.count - 1, index + context) {
                isShown[near] = true
            }
        }
        let shown = lines.indices.filter { isShown[$0] }
        var out: [String] = []
        var next = 0
        for (row, index) in zip(rows(shown.map { lines[$0] }), shown) {
            if index > next { out.append("  (\(index - next) as expected)") }
            next = index + 1
            out.append(row)
            out += lines[index].notes.map { "      \($0)" }
        }
        if next < lines.count { out.append("  (\(lines.count - next) as expected)") }
        return out.joined(separator: "\n")
    }
}
