internal import AMText

/// An override takes pages away from somebody, as a silence does. So a client that may silence only some
/// alerts may override only the on-call receivers and steps that get no other alerts. Below, a route is the
/// client's *own* if the client may silence all of its alerts, and a receiver is its own if only such routes
/// lead to it.
extension SilencePermission {
    /// Why the client may not create or change an override, or nil if it may.
    /// - Parameter isStored: Whether the override exists already. If so, its stand-in is not checked.
    func rejection(of candidate: Override, isStored: Bool, _ settings: Settings) -> String? {
        if scopes.contains(where: \.isEmpty) { return nil }
        let confinement =
            "your silence permission is limited to \(scopes.map(\.listText).joined(separator: " or ")): "
        let paths = paths(of: settings)
        func isConcerned(_ schedule: Schedule) -> Bool {
            // Another team may make the replaced person a stand-in in its own schedule. A stored override
            // then concerns that schedule too, and its author could no longer end it. So check only the
            // schedules in which the replaced person is a participant.
            candidate.concerns(schedule)
                && (!isStored || candidate.replaced.map(schedule.hasParticipant) != false)
        }
        var concerned: [String] = settings.schedules.filter(isConcerned).map(\.name)
        let steps: [String] = settings.peopleInSteps.filter { name in
            paths[ByteKey(name)]?.areStepsOwn != nil
                && isConcerned(settings.schedule(ofStepTo: name) ?? settings.asSchedule(name))
        }
        // If nothing is left, for example after a configuration change, check the receiver that the
        // override names.
        if concerned.isEmpty, steps.isEmpty { concerned = [candidate.receiver ?? ""] }
        if let name = concerned.first(where: { !owns($0, paths) }) {
            return confinement + "not every route to \(Quote.quote(name)) pins these labels to such values"
        }
        if let name = steps.first(where: { paths[ByteKey($0)]?.areStepsOwn == false }) {
            return confinement
                + "not every route with a step to \(Quote.quote(name)) pins these labels to such values; "
                + "name a schedule to hand over only its shifts"
        }
        if isStored || people(paths, settings).contains(ByteKey(candidate.standIn)) { return nil }
        return confinement
            + "no route that pins these labels to such values reaches \(Quote.quote(candidate.standIn)), "
            + "other than through a receiver that is shared"
    }

    /// For each of `Settings.schedules`, the sorted participants to whom the client may give its shifts. Nil
    /// if the client is not restricted.
    package func standIns(_ settings: Settings) -> [[String]]? {
        if scopes.isEmpty || scopes.contains(where: \.isEmpty) { return nil }
        let paths = paths(of: settings)
        let own = people(paths, settings)
        var listed = Set<ByteKey>()
        let names = settings.participantsWhoMayStandIn.joined()
            .filter { own.contains(ByteKey($0)) && listed.insert(ByteKey($0)).inserted }
            .sorted { $0.precedesByBytes($1) }
        return settings.schedules.map { owns($0.name, paths) ? names : [] }
    }

    /// The schedules that the client may override.
    func ownSchedules(_ settings: Settings) -> [Schedule] {
        let paths = paths(of: settings)
        return settings.schedules.filter { owns($0.name, paths) }
    }

    /// For each receiver that a route or an escalation step names, whether those routes are the client's own.
    private func paths(of settings: Settings) -> [ByteKey: Paths] {
        var all: [ByteKey: Paths] = [:]
        func visit(_ route: Route, below above: [Matcher]) {
            let matchers = above + route.matchers
            for (i, name) in route.addressees.enumerated() {
                var paths = all[ByteKey(name)] ?? Paths()
                let isOwn = allows(matchers, to: name)
                paths.areAllOwn = paths.areAllOwn && isOwn
                paths.hasOwnRoute = paths.hasOwnRoute || (isOwn && i == 0)
                if i > 0 { paths.areStepsOwn = paths.areStepsOwn != false && isOwn }
                all[ByteKey(name)] = paths
            }
            for child in route.children { visit(child, below: matchers) }
        }
        visit(settings.route, below: [])
        return all
    }

    private func owns(_ name: String, _ paths: [ByteKey: Paths]) -> Bool {
        paths[ByteKey(name)]?.areAllOwn ?? allows([], to: name)
    }

    /// The receivers that the client may choose as stand-ins: the participants of its own on-call receivers,
    /// the receivers of its own routes, and the receivers of its escalation steps that nobody else uses.
    private func people(_ paths: [ByteKey: Paths], _ settings: Settings) -> Set<ByteKey> {
        let participants = Set(settings.schedules.flatMap(\.participants).map(ByteKey.init))
        let named = settings.receivers.map { ByteKey($0.name) }.filter { name in
            paths[name].map { $0.hasOwnRoute || ($0.areAllOwn && !participants.contains(name)) } ?? false
        }
        let own = settings.schedules.filter { owns($0.name, paths) }
        return Set(named + own.flatMap(\.participants).map(ByteKey.init))
    }

    /// Whether the client may silence every alert that a route with these matchers sends to `receiver`. The
    /// client's grant may allow that by the labels of the alerts, or by naming the receiver with the label
    /// `amserver_on_call`.
    private func allows(_ matchers: [Matcher], to receiver: String) -> Bool {
        let named = SilenceMatcher(name: Override.receiverLabel, op: .equal, value: receiver)
        return (matchers.map(SilenceMatcher.matcher) + [named]).lies(within: scopes)
    }
}

/// A summary of the routes that lead to one receiver, directly or through an escalation step.
private struct Paths {
    /// Whether the client may silence everything that these routes send to the receiver.
    var areAllOwn = true
    /// Whether it is the receiver of one of the client's routes, and not only of a step.
    var hasOwnRoute = false
    /// Like `areAllOwn`, but only for the routes that name the receiver in a step. Nil if there are none.
    var areStepsOwn: Bool?
}
