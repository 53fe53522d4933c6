import AMCore

/// An index key to find the notifications for an expectation. Having all keys of the expectation is necessary
/// for a match, but not sufficient.
enum MessageKey: Hashable {
    case receiver(String)
    case group(String, LabelSet)
    case counts(String, firing: Int, resolved: Int)
    /// A label of one of the alerts.
    case label(String, Label)

    /// The keys that an expectation requires.
    static func all(of expected: TestSuite.Expectation) -> [MessageKey] {
        let receiver = expected.receiver.text
        var keys = [MessageKey.receiver(receiver)]
        if let group = expected.group { keys.append(.group(receiver, group)) }
        if let firing = expected.firing, let resolved = expected.resolved {
            keys.append(.counts(receiver, firing: firing.count, resolved: resolved.count))
        }
        for alerts in [expected.firing, expected.resolved] {
            // The keys only narrow down the search, so the labels of the first alert are enough.
            guard case .each(let sets)? = alerts, let first = sets.first else { continue }
            keys += first.labels.map { .label(receiver, $0) }
        }
        return keys
    }

    /// The names of the labels in the keys of expectations.
    static func labelNames(in expected: [TestSuite.Expectation]) -> Set<String> {
        var names: Set<String> = []
        for case .label(_, let label) in expected.flatMap(all(of:)) { names.insert(label.name) }
        return names
    }

    /// The keys of a notification.
    static func all(of message: SimulatedMessage, naming names: Set<String>) -> [MessageKey] {
        let receiver = message.notification.receiver
        var keys: [MessageKey] = [
            .receiver(receiver), .group(receiver, message.notification.groupLabels),
            .counts(receiver, firing: message.firing.count, resolved: message.resolved.count),
        ]
        guard !names.isEmpty else { return keys }
        for alert in message.notification.alerts {
            for label in alert.labels.labels where names.contains(label.name) {
                keys.append(.label(receiver, label))
            }
        }
        return keys
    }
}

extension TestSuite.Alerts {
    fileprivate var count: Int {
        switch self {
        case .count(let count): count
        case .each(let all): all.count
        }
    }
}
