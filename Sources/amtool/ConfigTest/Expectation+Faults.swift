import AMConfig
import AMCore
import AMNotify
import AMText

/// A difference between a notification and an expectation.
struct ExpectationMismatch: Equatable {
    /// What differs. `distance` uses the raw value as a weight. The first kinds weigh least, because they are
    /// most often the only difference.
    enum Kind: Int { case time, text, alerts, reason, group }

    var kind: Kind
    var location: SourceLocation
    var text: String
}

extension TestSuite.Expectation {
    /// Whether a notification goes to the expected receiver and integration.
    func concerns(_ message: SimulatedMessage) -> Bool {
        guard receiver.text.sameBytes(as: message.notification.receiver) else { return false }
        guard let integration else { return true }
        return integration.text == message.integration
            || integration.text == message.notification.integration.kind
    }

    /// Whether a notification is as expected.
    /// - Parameter content: The message's fields. Required if the expectation has text conditions.
    func isMet(by message: SimulatedMessage, _ content: MessageTexts?) -> Bool {
        concerns(message) && unmet(message, content).isEmpty
    }

    /// How much a notification differs from the expectation.
    func distance(to message: SimulatedMessage, _ content: MessageTexts?) -> Int {
        unmet(message, content).reduce(0) { $0 + 1 + $1.rawValue }
    }

    /// The kinds of all differences.
    private func unmet(_ message: SimulatedMessage, _ content: MessageTexts?) -> [ExpectationMismatch.Kind] {
        var kinds: [ExpectationMismatch.Kind] = []
        if message.at < window.from || message.at > window.to { kinds.append(.time) }
        if let group, group != message.notification.groupLabels { kinds.append(.group) }
        if let reason, reason != message.notification.reason { kinds.append(.reason) }
        if let firing, !firing.isMet(by: message.firing) { kinds.append(.alerts) }
        if let resolved, !resolved.isMet(by: message.resolved) { kinds.append(.alerts) }
        if let content {
            for condition in texts where condition.fault(content) != nil { kinds.append(.text) }
        }
        return kinds
    }

    /// All differences, with their descriptions.
    func faults(
        _ message: SimulatedMessage, _ content: MessageTexts?, _ clock: SuiteClock
    ) -> [ExpectationMismatch] {
        var faults: [ExpectationMismatch] = []
        func add(_ kind: ExpectationMismatch.Kind, _ name: String, _ wanted: String, _ got: String) {
            faults.append(
                ExpectationMismatch(
                    kind: kind, location: location, text: "\(name): expected \(wanted), got \(got)")
            )
        }
        if message.at < window.from || message.at > window.to {
            add(.time, "at", SuiteReport.text(window, clock), clock.offset(message.at))
        }
        if let group, group != message.notification.groupLabels {
            add(.group, "group", "\(group)", "\(message.notification.groupLabels)")
        }
        if let reason, reason != message.notification.reason {
            add(.reason, "reason", reason.rawValue, message.notification.reason.rawValue)
        }
        let alerts = [("firing", firing, message.firing), ("resolved", resolved, message.resolved)]
        for (name, wanted, got) in alerts {
            guard let wanted, !wanted.isMet(by: got) else { continue }
            add(.alerts, name, wanted.summary, SuiteReport.list(got.map(\.labels)))
        }
        for condition in texts {
            guard let content, let text = condition.fault(content) else { continue }
            faults.append(ExpectationMismatch(kind: .text, location: condition.location, text: text))
        }
        return faults
    }
}

extension TestSuite.Alerts {
    /// Whether the alerts are as expected. For `each`, alerts and expected label sets must pair up one to
    /// one, so that each alert has all labels of its set.
    func isMet(by alerts: [NotifiedAlert]) -> Bool {
        switch self {
        case .count(let count): return count == alerts.count
        case .each(let wanted):
            guard wanted.count == alerts.count else { return false }
            let names = Set(wanted.flatMap { $0.labels.map(\.name) })
            var pairing = Pairing(
                alerts.map { alert in [nil] + alert.labels.labels.filter { names.contains($0.name) } })
            let wishes = wanted.map { one in
                Pairing<Label?>.Wish(keys: one.isEmpty ? [nil] : one.labels.map { $0 }, range: nil)
            }
            // `Pairing` looks up alerts by only one of the expected labels, so check all of them here.
            let partners = pairing.find(wishes) { Self.has(alerts[$1].labels, wanted[$0]) }
            return partners.allSatisfy { $0 != nil }
        }
    }

    private static func has(_ labels: LabelSet, _ wanted: LabelSet) -> Bool {
        wanted.labels.allSatisfy { label in labels[label.name]?.sameBytes(as: label.value) ?? false }
    }

    var summary: String {
        switch self {
        case .count(0): "none"
        case .count(let count): "\(count)"
        case .each(let all): SuiteReport.list(all)
        }
    }
}

extension TestSuite.TextCondition {
    /// Returns a description of the mismatch, or nil if the message is as expected.
    func fault(_ texts: MessageTexts) -> String? {
        guard let path else {
            let all = texts.contents
            if isMet(by: all) { return nil }
            let verb = check == .lacks ? "is" : "is not"
            return "\(check.rawValue): \(Quote.quote(texts.redacted(value))) \(verb) in \(Self.shown(all))"
        }
        switch texts.text(at: path) {
        case .none:
            let paths = texts.paths.isEmpty ? "none at all" : texts.paths.joined(separator: ", ")
            return "\(path): the message has no such text; it has \(paths)"
        case .ambiguous(let paths):
            return "\(path) is one of several: \(paths.joined(separator: ", "))"
        case .texts(let all):
            if isMet(by: all) { return nil }
            let prefix = check == .equals ? "" : "\(check.rawValue) "
            return "\(path): expected \(prefix)\(Quote.quote(texts.redacted(value))), got \(Self.shown(all))"
        }
    }

    /// A notification lacks a text only if none of the fields has it, as they are sent. The other checks also
    /// accept the redacted text, so that a suite can expect `<secret>` and need not contain secrets.
    private func isMet(by fields: [DryRunMessage.Field]) -> Bool {
        check == .lacks
            ? fields.allSatisfy { isMet($0.revealed) }
            : fields.contains { isMet($0.revealed) || isMet($0.redacted) }
    }

    private func isMet(_ text: String) -> Bool {
        switch check {
        case .equals: text.sameBytes(as: value)
        case .contains: text.contains(value)
        case .lacks: !text.contains(value)
        case .matches: regexp?.matches(text) ?? false
        }
    }

    /// The maximum length of a text in a report, in Unicode scalars.
    private static let maxShown = 2_000

    /// Cuts the redacted texts, because a secret that was cut first would no longer be recognized.
    private static func shown(_ fields: [DryRunMessage.Field]) -> String {
        fields.map { Quote.quote(Truncate.runes($0.redacted, maxShown).text) }.joined(separator: ", ")
    }
}
