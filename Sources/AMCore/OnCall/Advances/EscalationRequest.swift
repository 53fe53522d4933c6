package import AMText

/// What "escalate now" does to some groups. It is decided on a view, and the engine stores its `steps`.
package struct EscalationRequest: Sendable {
    /// The advance of one group.
    package struct Step: Sendable {
        var groupKey: String
        var route: Int
        /// The beginning of the escalation.
        var since: Timestamp
        var advance: Escalation.Advance
    }

    /// A group that is escalated, by this request or by one at the same time.
    package struct Outcome: Sendable {
        package var groupLabels: LabelSet
        package var receivers: [String]
        package var author: String
    }

    /// Why nothing is escalated. Shape: in small letters, without a full stop.
    package enum Obstacle: String, Sendable {
        case noAlerts = "no firing alert matches"
        case notRunning =
            "no escalation is running, because the alerts are acknowledged, muted or not yet notified"
        case noNextStep = "there is no next step"
        case tooMany = "more than 1000 groups match"
    }

    /// Requests within this time count as one.
    private static let sameTime = GoDuration.seconds(10)
    /// Limit: the groups of one request.
    private static let mostGroups = 1_000

    package private(set) var steps: [Step] = []
    /// Shape: sorted by labels.
    package private(set) var outcomes: [Outcome] = []
    /// nil: there are outcomes.
    package private(set) var obstacle: Obstacle? = .noAlerts

    /// - Parameters:
    ///   - groups: Indices in the view.
    ///   - seenAt: When the author has seen who is next. A later advance by anybody fulfils the request.
    package init(
        groups: [UInt32], by author: String, seenAt: Timestamp? = nil, in view: AlertmanagerView,
        at now: Timestamp
    ) {
        let unseenFrom = min(seenAt ?? now, now - Self.sameTime)
        for at in Set(groups).sorted() { add(at, by: author, unseenFrom: unseenFrom, view, now) }
        if steps.count > Self.mostGroups { (steps, outcomes, obstacle) = ([], [], .tooMany) }
        if !outcomes.isEmpty { obstacle = nil }
        outcomes.sort { $0.groupLabels.description < $1.groupLabels.description }
    }

    private mutating func add(
        _ at: UInt32, by author: String, unseenFrom: Timestamp, _ view: AlertmanagerView, _ now: Timestamp
    ) {
        guard let group = view.groups[Int(at)] else { return }
        let (entry, labels) = (view.routes.entries[group.route], view.labels.set(group.labels))
        if obstacle == .noAlerts { obstacle = .noNextStep }
        guard entry.route.escalation.contains(where: { $0.condition == .unacknowledged }) else { return }
        guard Int(at) < view.watches.count, var escalation = view.watches[Int(at)]?.escalation,
            let since = escalation.unacknowledgedSince
        else { return obstacle = .notRunning }
        let unseen = escalation.advances.last?.at ?? .zero > unseenFrom ? escalation.advances.popLast() : nil
        guard let next = escalation.nextStep(of: entry.route, view.settings, at: unseen?.at ?? now) else {
            return
        }
        outcomes.append(
            Outcome(groupLabels: labels, receivers: next.receivers, author: unseen?.author ?? author))
        guard unseen == nil else { return }
        steps.append(
            Step(
                groupKey: GroupKey.text(routeKey: entry.key, labels: labels), route: entry.escalationNumber,
                since: since,
                advance: Escalation.Advance(steps: next.steps, at: max(since, now), author: author)))
    }

    /// Whom it notifies. Shape: with commas between them.
    package var receivers: String { Set(outcomes.flatMap(\.receivers)).sorted().joined(separator: ", ") }

    /// What the person is told.
    package var notice: AckNotice {
        if let obstacle {
            return AckNotice(title: "Not escalated", advice: "The reason: \(obstacle.rawValue).")
        }
        let what = steps.isEmpty ? "Already escalated by \(outcomes[0].author)" : "Escalated"
        return AckNotice(
            title: VisibleText.line("\(what) to \(receivers)"),
            advice: "The alerts are still not acknowledged.")
    }
}

extension SilencePermission {
    /// Why the client may not acknowledge an alert, and so not escalate it; nil: it may.
    package func refusal(ofEscalating labels: LabelSet) -> String? {
        let matchers = labels.labels.map { SilenceMatcher(name: $0.name, op: .equal, value: $0.value) }
        if matchers.lies(within: scopes) { return nil }
        let allowed = scopes.map(\.listText).joined(separator: " or ")
        return "the right silence is confined to \(allowed): the alert \(labels) is outside of that"
    }
}
