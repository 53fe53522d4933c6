internal import AMText

/// Says which of a group's escalation steps are already due, and whom "escalate now" would page next. It
/// covers only the steps with `if: unacknowledged`.
struct StepProgress {
    struct Step {
        /// The step's receiver, its stand-in, or the participant who is on call for it.
        var person: String
        var after: GoDuration
        /// When it is or was due, or nil if an acknowledgement came first.
        var dueAt: Timestamp?
        /// Who has made the step due early with "escalate now", if anybody has.
        var author: String?
    }

    struct Next {
        var step: Step
        /// The indices in `steps` of this step and of the steps that are due at the same time.
        var positions: Range<Int>
        /// The receivers that these steps newly notify.
        var receivers: [String]
    }

    /// In the order in which they are due.
    private(set) var steps: [Step]
    private let onCall: String
    private var pagedForFailure: [String] = []

    init(of escalation: Escalation, on route: Route, _ settings: Settings, at now: Timestamp) {
        onCall = settings.person(for: route.receiver, at: now)
        steps = escalation.running(of: route, settings).filter { $0.step.condition == .unacknowledged }.map {
            one in
            Step(
                person: one.person(at: now), after: one.step.after,
                dueAt: one.dueAt,
                author: escalation.advances.first { $0.at == one.dueAt && one.since < $0.at }?.author)
        }
        pagedForFailure = escalation.running(of: route, settings)
            .filter { $0.step.condition == .failed && $0.dueAt <= now }
            .map { $0.person(at: now) }
    }

    /// For a group whose escalation an acknowledgement has ended.
    /// - Parameter pagedAt: Returns when a step paged a person before the acknowledgement.
    init(on route: Route, _ settings: Settings, at now: Timestamp, pagedAt: (String) -> Timestamp?) {
        onCall = settings.person(for: route.receiver, at: now)
        // A person who is in two steps was paged by the first.
        var listed: Set = [onCall]
        let people: [String] = settings.steps(of: route, if: .unacknowledged, allDueAt: now).map {
            $0.person(at: now)
        }
        steps = zip(route.steps(if: .unacknowledged), people).map { step, person in
            Step(
                person: person, after: step.after,
                dueAt: listed.insert(person).inserted ? pagedAt(person) : nil)
        }
    }

    /// Returns the first step that was not yet due at `seenAt`, and that pages somebody new.
    /// - Parameters:
    ///   - askers: The people who ask to escalate. A step to one of them is skipped.
    ///   - recentFrom: A step that "escalate now" made due after this time is treated as not yet due. So two
    ///     requests in quick succession get the same step.
    func next(seenAt: Timestamp, askers: Set<String> = [], recentFrom: Timestamp? = nil) -> Next? {
        let lastSeen = steps.lastIndex { step in
            guard let dueAt = step.dueAt else { return false }
            return dueAt <= seenAt && (step.author == nil || dueAt <= recentFrom ?? seenAt)
        }
        let seen = steps.prefix(lastSeen.map { $0 + 1 } ?? 0)
        return first(beyond: askers.union([onCall] + pagedForFailure + seen.map(\.person)))
    }

    /// Returns the last step so that it can be sent again, or nil if it pages one of `askers`. Use this if
    /// alerts are escalated that were acknowledged after all steps had run. No further step exists then, but
    /// the last step's person may have stopped paying attention.
    func last(for askers: Set<String>) -> Next? {
        let earlier = Set([onCall] + steps.filter { $0.after != steps.last?.after }.map(\.person))
        guard var next = first(beyond: earlier.union(askers)) else { return nil }
        next.step.dueAt = nil
        return next
    }

    private func first(beyond known: Set<String>) -> Next? {
        guard let start = steps.firstIndex(where: { !known.contains($0.person) }) else { return nil }
        let due = steps[start...].prefix { $0.after <= steps[start].after }
        var reached = known
        return Next(
            step: steps[start], positions: due.indices,
            receivers: due.map(\.person).filter { reached.insert($0).inserted })
    }
}

extension Settings {
    fileprivate func person(for receiver: String, at now: Timestamp) -> String {
        schedule(named: receiver)?.participant(at: now) ?? receiver
    }
}
