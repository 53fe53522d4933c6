import AMConfig
import AMCore
import AMText

// Parsing of expectations.
extension TestSuite.Expectation {
    private static let keys = [
        "at", "receiver", "integration", "group", "firing", "resolved", "reason", "fields", "contains",
        "lacks",
    ]

    /// Parses an entry of `expect`, and returns one expectation for each time in `at`.
    static func read(
        _ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> [TestSuite.Expectation] {
        guard let keys = reader.keys(node, "an expectation", Self.keys) else { return [] }
        let receiver = reader.names(keys["receiver"]).first
        if receiver == nil {
            reader.addError(node.location, "receiver is missing: the receiver that is notified")
        }
        if keys["at"] == nil {
            reader.addError(node.location, "at is missing: when the notification is sent")
        }
        var windows: [SuiteClock.Window] = []
        for node in reader.elements(keys["at"]) {
            guard let text = reader.text(node, "at") else { continue }
            windows +=
                reader.read(node.location) { () throws(SuiteClock.InvalidTime) in try clock.windows(text) }
                ?? []
        }
        guard let receiver else { return [] }
        var expected = TestSuite.Expectation(
            location: node.location, window: SuiteClock.Window(from: clock.start, to: clock.start),
            receiver: receiver, integration: reader.names(keys["integration"]).first,
            group: reader.labels(keys["group"]), firing: alerts(keys["firing"], &reader),
            resolved: alerts(keys["resolved"], &reader), reason: reason(keys["reason"], &reader),
            texts: texts(keys, &reader))
        // An expectation with only one of the two lists expects the other to be empty.
        if expected.firing != nil || expected.resolved != nil {
            expected.firing = expected.firing ?? .count(0)
            expected.resolved = expected.resolved ?? .count(0)
        }
        return windows.map { window in
            expected.window = window
            return expected
        }
    }

    private static func reason(
        _ member: SourceNode.Member?, _ reader: inout SuiteReader
    ) -> NotifyReason? {
        guard let member, let text = reader.text(member) else { return nil }
        if let reason = NotifyReason(rawValue: text) { return reason }
        let all = NotifyReason.examples.map(\.rawValue).joined(separator: ", ")
        reader.addError(
            member.value.location, "\(Quote.quote(text)) is not a reason; expected one of: \(all)")
        return nil
    }

    /// Parses `firing` or `resolved`, which is either the number of alerts or a list with the labels of each.
    private static func alerts(
        _ member: SourceNode.Member?, _ reader: inout SuiteReader
    ) -> TestSuite.Alerts? {
        guard let member else { return nil }
        if case .scalar(let text) = member.value.content, let count = Int(text), count >= 0 {
            return .count(count)
        }
        var all: [LabelSet] = []
        for node in reader.elements(member) {
            if case .scalar(let name) = node.content {
                all.append(LabelSet([Label("alertname", name)]))
            } else if let labels = reader.labels(node, "an alert") {
                all.append(labels)
            }
        }
        return .each(all)
    }

    private static func texts(
        _ keys: [String: SourceNode.Member], _ reader: inout SuiteReader
    ) -> [TestSuite.TextCondition] {
        var texts: [TestSuite.TextCondition] = []
        for check in [TestSuite.TextCondition.Check.contains, .lacks] {
            guard let member = keys[check.rawValue] else { continue }
            texts += conditions(member, nil, check, &reader)
        }
        guard let fields = keys["fields"] else { return texts }
        guard case .map(let members) = fields.value.content else {
            reader.addError(
                fields.value.location, "fields has to be a mapping of places in the message to texts")
            return texts
        }
        for member in members {
            guard case .map(let checks) = member.value.content else {
                texts += conditions(member, member.key, .equals, &reader)
                continue
            }
            for one in checks {
                if let check = TestSuite.TextCondition.Check(rawValue: one.key) {
                    texts += conditions(one, member.key, check, &reader)
                } else {
                    let all = TestSuite.TextCondition.Check.allCases.map(\.rawValue)
                    reader.addError(
                        one.location,
                        "\(one.key) is not a comparison; expected one of: \(all.joined(separator: ", "))")
                }
            }
        }
        return texts
    }

    private static func conditions(
        _ member: SourceNode.Member, _ path: String?, _ check: TestSuite.TextCondition.Check,
        _ reader: inout SuiteReader
    ) -> [TestSuite.TextCondition] {
        let nodes: [SourceNode]
        // Treat null as the empty string, which is a valid expectation, and not as an empty list.
        if case .null = member.value.content {
            nodes = [member.value]
        } else {
            nodes = reader.elements(member)
        }
        return nodes.compactMap { node in
            guard let text = reader.text(node, member.key) else { return nil }
            var condition = TestSuite.TextCondition(
                location: node.location, path: path, check: check, value: text, regexp: nil)
            if check == .matches {
                do throws(RegexpError) {
                    condition.regexp = try Regexp(text)
                } catch {
                    reader.addError(node.location, error.text)
                    return nil
                }
            }
            return condition
        }
    }
}
