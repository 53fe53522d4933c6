package import AMText

/// What "escalate now" does to some alerts. It is decided on a view, and the engine stores it.
package struct EscalationRequest: Sendable {
    /// The escalation steps that the request brings forward in one group.
    struct Step: Sendable {
        var groupKey: String
        var route: Int
        /// The beginning of the escalation, or nil if it begins with this request.
        var since: Timestamp?
        /// How many of the route's steps with `if: unacknowledged` are due after the request.
        var dueCount: Int
        /// How many steps come before the requested one, if acknowledged alerts are escalated. These steps
        /// count as due, but do not page again for those alerts.
        var sparedCount: Int
    }

    /// What the author is told about one group. Usually it says whom the request pages. If the next step was
    /// already paged after the author last saw the group, it reports that step instead.
    package struct Outcome: Sendable {
        package var groupLabels: LabelSet
        package var receivers: [String]
        /// Who has escalated, or empty if the step became due by itself.
        package var author: String
        package var isAlreadyNotified: Bool
    }

    /// Why nothing is escalated, as a part of a sentence.
    package enum Obstacle: String, Sendable {
        case noAlerts = "no firing alert matches"
        case muted = "the alerts are silenced, inhibited or muted by a time interval"
        case unconfirmed =
            "the alerts are unconfirmed: they have expired, and no sender has repeated or resolved them"
        case notYetNotified = "the first notification has yet to be sent"
        case noNextStep = "there is no next step"
        case tooMany = "more than 1000 groups or 10000 acknowledged alerts match"
    }

    /// If somebody has escalated within this time, a second request reports the same step and does not page a
    /// further one.
    private static let sameTime = GoDuration.seconds(10)
    /// The maximum number of groups in one request.
    private static let maxGroups = 1_000

    let author: String
    private(set) var steps: [Step] = []
    /// The acknowledged alerts that it escalates, by the ids of their acknowledgements.
    private(set) var heldAlerts: [String: [Fingerprint]] = [:]
    /// Sorted by labels.
    package private(set) var outcomes: [Outcome] = []
    /// Why nothing is escalated, or nil if there are outcomes.
    package private(set) var obstacle: Obstacle? = .noAlerts
    /// The receivers that ask to escalate: the author's own, and the one that got the link or phone call that
    /// the author uses. Steps that would page them are skipped.
    private let askers: Set<String>
    private let seenAt: Timestamp
    private let now: Timestamp

    /// Decides what to escalate. A user who escalates a new alert usually wants to keep the alerts that they
    /// have acknowledged. So if unacknowledged alerts are escalated, an acknowledged alert is included only
    /// if it is in another group and is more severe than all of them.
    /// - Parameters:
    ///   - alerts: Slots in the view, by the index of their group.
    ///   - receiver: The receiver that got the link or phone call with which the author escalates.
    ///   - seenAt: When the author was shown who is next. If that step has been paged since, it fulfils the
    ///     request.
    package init(
        _ alerts: [GroupIndex: [AlertSlot]], by author: String, receiver: String? = nil,
        seenAt: Timestamp? = nil,
        in view: AlertmanagerView, at now: Timestamp
    ) {
        (self.author, self.now) = (author, now)
        askers = Set([receiver, view.settings.receiver(ofAuthor: author)].compactMap(\.self))
        self.seenAt = min(seenAt ?? now, CallKey.nextStepCutoff(ofCallAt: now))
        var reader = StatusReader(view, at: now)
        var statusesOfHeld: [AlertSlot: AlertStatus] = [:]
        var passedOn: [(slot: AlertSlot, status: AlertStatus)] = []
        for (index, slots) in alerts.sorted(by: { $0.key < $1.key }) {
            guard let group = escalatingGroup(index, view) else { continue }
            let firing = slots.filter { view.life(of: view.alerts[taken: $0].times, at: now) == .firing }
            let statuses = firing.map { reader.status(of: $0) }
            for (slot, status) in zip(firing, statuses) where status.isAcknowledged {
                statusesOfHeld[slot] = status
            }
            if !statuses.contains(where: \.isActive) {
                obstacle = firing.isEmpty ? .unconfirmed : .muted
            } else if let progress = group.runningProgress {
                let step = next(in: progress, askers: [])
                add(step, of: group, sparesEarlier: false)
                if step != nil { passedOn += zip(firing, statuses).map { ($0, $1) } }
            } else {
                obstacle = .notYetNotified
            }
        }
        if let worst = passedOn.filter(\.status.isActive).map({ view.severity(of: $0.slot) }).min() {
            // Skip the acknowledged alerts of the groups that are escalated, because their pages list them
            // anyway.
            let listed = Set(passedOn.map(\.slot))
            statusesOfHeld = statusesOfHeld.filter {  // any order, the result is a dictionary
                !listed.contains($0.key) && view.severity(of: $0.key) < worst
            }
        }
        if !statusesOfHeld.isEmpty { addAcknowledged(statusesOfHeld, view) }
        if steps.count > Self.maxGroups || obstacle == .tooMany { (outcomes, obstacle) = ([], .tooMany) }
        if receivers.isEmpty { (steps, heldAlerts) = ([], [:]) }
        if !outcomes.isEmpty { obstacle = nil }
        outcomes.sort { $0.groupLabels.description < $1.groupLabels.description }
    }

    /// Decides what to escalate for the alerts of an acknowledgement link or a phone call.
    package init(
        _ linked: LinkedAlerts, by author: String, seenAt: Timestamp? = nil, in view: AlertmanagerView,
        at now: Timestamp
    ) {
        self.init(
            linked.slotsByGroup, by: author, receiver: linked.receiver, seenAt: seenAt, in: view, at: now)
        for index in outcomes.indices {
            outcomes[index].author = view.settings.publicName(ofAuthor: outcomes[index].author)
        }
    }

    /// Returns nil if the group has no steps, or is muted.
    private mutating func escalatingGroup(_ index: GroupIndex, _ view: AlertmanagerView) -> EscalatingGroup? {
        guard let group = view.groups[index] else { return nil }
        if obstacle == .noAlerts { obstacle = .noNextStep }
        let route = view.routes.entries[group.route].route
        guard route.awaitsAcknowledgement else { return nil }
        guard view.settings.intervals(muting: route, at: now).isEmpty else {
            obstacle = .muted
            return nil
        }
        return EscalatingGroup(group, index: index, in: view, at: now)
    }

    /// Escalates acknowledged alerts. An acknowledgement applies on every route, so the escalation continues
    /// in all groups of these alerts.
    private mutating func addAcknowledged(
        _ statusesOfHeld: [AlertSlot: AlertStatus], _ view: AlertmanagerView
    ) {
        let groups = view.slotsByGroup(statusesOfHeld.keys.sorted()).sorted { $0.key < $1.key }.compactMap {
            index, slots in
            escalatingGroup(index, view).map { (group: $0, slots: slots) }
        }
        let log = view.logEntries(ofGroups: Set(groups.map { TextHash.of($0.group.key) }))
        var freed = Set<AlertSlot>()
        var unmoved: [(step: Step, slots: [AlertSlot])] = []
        for (group, slots) in groups {
            // Do not page whoever acknowledged the alerts. The exception is a person who acknowledged after
            // the author last saw the group (`seenAt`): the author may want to reach just that person.
            let holders = slots.compactMap { statusesOfHeld[$0] }.filter { $0.acknowledgedAt <= seenAt }
            let askers = askers.union(
                holders.compactMap(\.acknowledgedBy).map { view.settings.receiver(ofAuthor: $0) ?? $0 })
            let progress =
                group.runningProgress
                ?? group.progress(of: slots, by: log[TextHash.of(group.key)] ?? [], view, at: now)
            let next =
                next(in: progress, askers: askers) ?? (group.since == nil ? progress.last(for: askers) : nil)
            if add(next, of: group, sparesEarlier: true) {
                freed.formUnion(slots)
            } else if group.since == nil {
                let count = next?.positions.upperBound ?? progress.steps.count
                unmoved.append((group.step(dueCount: count, sparedCount: count), slots))
            }
        }
        // Also record the progress of groups that get no new step. Their escalated alerts are no longer
        // acknowledged, so they would otherwise start again at the first step.
        steps += unmoved.filter { !freed.isDisjoint(with: $0.slots) }.map(\.step)
        for alert in freed.sorted().map({ view.alerts[taken: $0] }) {
            _ = view.silences.muting(of: alert, at: now) { silence, _ in
                heldAlerts[silence.id, default: []].append(alert.fingerprint)
                if silence.terms.escalated.times.count + freed.count > EscalatedAlerts.maxCount {
                    obstacle = .tooMany
                }
            }
        }
    }

    private func next(in progress: StepProgress, askers: Set<String>) -> StepProgress.Next? {
        progress.next(
            seenAt: seenAt, askers: askers.union(self.askers),
            recentFrom: now - Self.sameTime)
    }

    /// Adds the outcome for a group, and returns whether this request brings the step forward.
    @discardableResult
    private mutating func add(_ next: StepProgress.Next?, of group: EscalatingGroup, sparesEarlier: Bool)
        -> Bool
    {
        obstacle = .noNextStep
        guard let next else { return false }
        let isDone = next.step.author != nil || next.step.dueAt.map { $0 <= now } == true
        outcomes.append(
            Outcome(
                groupLabels: group.labels, receivers: next.receivers,
                author: isDone ? next.step.author ?? "" : author,
                isAlreadyNotified: isDone))
        guard !isDone else { return false }
        steps.append(
            group.step(
                dueCount: next.positions.upperBound,
                sparedCount: sparesEarlier ? next.positions.lowerBound : 0))
        return true
    }

    /// The receivers that the request pages, sorted.
    package var receivers: [String] {
        Set(outcomes.filter { !$0.isAlreadyNotified }.flatMap(\.receivers)).sorted()
    }

    /// The message for the author.
    package var notice: AckNotice {
        if let obstacle {
            return AckNotice(title: "Not escalated", advice: "The reason: \(obstacle.rawValue).")
        }
        guard !receivers.isEmpty else {
            let by = outcomes[0].author.isEmpty ? "" : " by " + outcomes[0].author
            let names = Set(outcomes.flatMap(\.receivers)).sorted().joined(separator: ", ")
            return AckNotice(
                title: VisibleText.line("Already escalated\(by) to \(names)"),
                advice: "Nobody else was paged.")
        }
        return AckNotice(
            title: VisibleText.line("Escalated to " + receivers.joined(separator: ", ")),
            advice: heldAlerts.isEmpty
                ? "The alerts are still not acknowledged."
                : "The steps go on until somebody acknowledges again. They do not page you.")
    }
}

/// A group whose route has steps, as a view shows it.
private struct EscalatingGroup {
    let key: String
    let labels: LabelSet
    /// Both are nil unless an escalation is running.
    private(set) var since: Timestamp?
    private(set) var runningProgress: StepProgress?
    private let route: RouteTable.Entry

    init(_ group: Group, index: GroupIndex, in view: AlertmanagerView, at now: Timestamp) {
        (route, labels) = (view.routes.entries[group.route], view.labels.set(group.labels))
        key = GroupKey.text(routeKey: route.key, labels: labels)
        guard index < view.watches.endIndex, let escalation = view.watches[index]?.escalation,
            escalation.unacknowledgedSince != nil
        else { return }
        since = escalation.unacknowledgedSince
        runningProgress = StepProgress(of: escalation, on: route.route, view.settings, at: now)
    }

    /// Returns which steps had been sent when the alerts in `slots` were acknowledged, according to the log.
    /// Steps from before the alerts began, or before an earlier acknowledgement or silence ended, belong to
    /// another escalation and are ignored.
    func progress(of slots: [AlertSlot], by log: [LogEntry], _ view: AlertmanagerView, at now: Timestamp)
        -> StepProgress
    {
        let alerts = slots.map { view.alerts[taken: $0] }
        return StepProgress(on: route.route, view.settings, at: now) { person in
            log.filter { $0.key.receiver.sameBytes(as: person) && !$0.openAlerts.isEmpty }.compactMap(
                \.stepSentAt
            )
            .filter { sentAt in
                alerts.contains {
                    $0.times.beganAt <= sentAt && view.hasNoSilenceEnded($0, after: sentAt, at: now)
                }
            }.min()
        }
    }

    func step(dueCount: Int, sparedCount: Int) -> EscalationRequest.Step {
        .init(
            groupKey: key, route: route.escalationNumber, since: since, dueCount: dueCount,
            sparedCount: sparedCount)
    }
}

extension AlertmanagerView {
    /// Some alerts, by the index of each group that they are in.
    package func slotsByGroup(_ slots: [AlertSlot]) -> [GroupIndex: [AlertSlot]] {
        var found: [GroupIndex: [AlertSlot]] = [:]
        for slot in slots {
            for group in groups(of: slot) { found[group, default: []].append(slot) }
        }
        return found
    }

    fileprivate func severity(of slot: AlertSlot) -> Severity {
        Severity(labels.value(of: "severity", in: alerts[taken: slot].labels))
    }
}

extension SilencePermission {
    /// Why the client may not acknowledge an alert, and so not escalate it. Nil if it may.
    /// - Parameter showsLabels: Whether the client may read alerts, so that the text may name this one.
    package func rejection(ofEscalating labels: LabelSet, showsLabels: Bool) -> String? {
        let matchers = labels.labels.map { SilenceMatcher(name: $0.name, op: .equal, value: $0.value) }
        if matchers.lies(within: scopes) { return nil }
        let allowed = scopes.map(\.listText).joined(separator: " or ")
        let alert = showsLabels ? "the alert \(labels)" : "a matching alert"
        return "your silence permission is limited to \(allowed): \(alert) is outside of that"
    }
}
