internal import AMText

/// Which overrides a configuration allows.
extension Settings {
    /// All routes of the tree, each before its children.
    var allRoutes: [Route] {
        func below(_ route: Route) -> [Route] { [route] + route.children.flatMap(below) }
        return below(route)
    }

    /// The first route for each combination of a receiver and the receivers of steps, implicit routes last.
    var routesWithDistinctSteps: [Route] {
        var seen = Set<[String]>()
        return (allRoutes + implicitRoutes).filter {
            !$0.escalation.isEmpty && seen.insert($0.addressees).inserted
        }
    }

    /// The receivers that may cover shifts: those that have integrations and that a route can reach. The
    /// integrations of other receivers are never built.
    var possibleStandIns: Set<ByteKey> {
        let reached = Set(allRoutes.flatMap { $0.receiverNames(schedules) }.map(ByteKey.init))
        return reached.intersection(receivers.filter { !$0.integrations.isEmpty }.map { ByteKey($0.name) })
    }

    /// For each of `schedules`, its participants who may be stand-ins, in the order of the configuration.
    package var participantsWhoMayStandIn: [[String]] {
        let eligible = possibleStandIns
        return schedules.map { $0.participants.filter { eligible.contains(ByteKey($0)) } }
    }

    /// Returns an error message if the override has an invalid name, otherwise nil.
    /// - Parameter eligible: The value of `possibleStandIns`, so that callers compute it only once.
    func fault(of candidate: Override, among eligible: Set<ByteKey>) -> String? {
        if let name = candidate.receiver, schedule(named: name) == nil {
            return "\(Quote.quote(name)) is not an on-call receiver"
        }
        if let name = candidate.replaced, !eligible.contains(ByteKey(name)),
            !schedules.contains(where: {
                candidate.receiver?.sameBytes(as: $0.name) != false && $0.hasParticipant(name)
            })
        {
            let scope = candidate.receiver.map { Quote.quote($0) } ?? "any on-call receiver"
            return "\(Quote.quote(name)) is not a participant of \(scope)"
        }
        return fault(ofStandIn: candidate.standIn, among: eligible)
    }

    func fault(ofStandIn standIn: String, among eligible: Set<ByteKey>) -> String? {
        if eligible.contains(ByteKey(standIn)) { return nil }
        let name = Quote.quote(standIn)
        guard let receiver = receivers.first(where: { $0.name.sameBytes(as: standIn) }) else {
            return "\(name) is not a receiver"
        }
        return receiver.integrations.isEmpty
            ? "\(name) has no integrations, so nobody would be notified"
            : "no route reaches \(name), neither directly nor through a step or a rotation"
    }

    /// The receivers that are named by a step and are no schedules, sorted. The steps of manual pages count too.
    var peopleInSteps: [String] {
        let steps: [EscalationStep] = allRoutes.flatMap(\.escalation) + stepsByReceiver.values.joined()
        return Set(steps.map { ByteKey($0.receiver) }).map(\.text).filter { schedule(named: $0) == nil }
            .sorted { $0.precedesByBytes($1) }
    }

    /// Gives each on-call receiver and each step the overrides that apply to it and that the configuration
    /// allows.
    package mutating func apply(_ overrides: [Override]) {
        let eligible = overrides.isEmpty ? [] : possibleStandIns
        var (valid, ignoredAbsences) = ([Override](), [Override]())
        for one in overrides where one.startsAt < one.endsAt {
            if fault(of: one, among: eligible) == nil {
                valid.append(one)
            } else if one.replaced != nil {
                ignoredAbsences.append(one)
            }
        }
        for i in schedules.indices {
            schedules[i].choose(from: valid)
            let schedule = schedules[i]
            schedules[i].ignoredAbsences = ignoredAbsences.filter { $0.concerns(schedule) }
        }
        let absences: [Schedule] = (valid.isEmpty ? [] : peopleInSteps).map { name in
            var schedule: Schedule = asSchedule(name)
            schedule.choose(from: valid)
            return schedule
        }
        absencesFromSteps = absences.filter { !$0.overrides.isEmpty }
    }
}
