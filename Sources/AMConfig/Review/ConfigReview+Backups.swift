internal import AMModel
internal import AMText

/// Who is on call for a route's receiver and for each of its escalation steps at one point in time.
private struct Lineup {
    struct Assignment: Hashable {
        let participant: String
        /// The index of the rotation that is in effect.
        let rotation: Int
    }

    /// The route's receiver, then its steps.
    let levels: [Assignment]
    /// When this combination first occurs.
    let since: Timestamp
}

/// The external service that an integration uses. Integrations with the same service fail together.
private struct Service: Hashable {
    let kind: String
    let server: String
}

/// A route with escalation steps, and the combinations of participants that it has in the coming years.
private struct EscalationChain {
    let path: ConfigPath
    let route: Route
    /// The route's receiver, then its steps.
    let schedules: [Schedule]
    /// The distinct combinations, in the order in which they first occur.
    let lineups: [Lineup]

    var steps: [EscalationStep] { route.escalation }
}

extension ConfigReview {
    /// Finds escalation steps that reach nobody new, that fail together with the receiver that they back
    /// up, or whose timer runs although nobody is paged.
    mutating func reviewBackups() {
        var services: [String: Set<Service>] = [:]
        for receiver in written.document.receivers {
            let entries = receiver.entries.compactMap(\.settings)
            services[receiver.name] = Set(entries.map { Service(kind: type(of: $0).kind, server: $0.server) })
        }
        var reported = Set<[String]>()
        for chain in escalationChains {
            let found =
                ownBackups(in: chain, services) + sharedServices(in: chain, services)
                + gaps(in: chain, services)
            add(found.filter { reported.insert([$0.path.description, $0.message]).inserted })
        }
    }

    private var escalationChains: [EscalationChain] {
        var all: [EscalationChain] = []
        var known: [[[String]]: [Lineup]] = [:]
        walk(settings.route, at: ConfigPath().key("route")) { route, path in
            guard !route.escalation.isEmpty else { return }
            let names = [route.receiver] + route.escalation.map(\.receiver)
            let schedules = names.map { settings.asSchedule($0) }
            let key = [names, route.activeTimeIntervals, route.muteTimeIntervals]
            let found = known[key] ?? lineups(of: schedules, on: route)
            known[key] = found
            all.append(
                EscalationChain(path: path, route: route, schedules: schedules, lineups: found))
        }
        return all
    }

    /// Returns the distinct combinations of participants who are on call together in the coming years. Times
    /// at which the route is muted are skipped.
    private func lineups(of schedules: [Schedule], on route: Route) -> [Lineup] {
        let names = route.activeTimeIntervals + route.muteTimeIntervals
        let intervals = settings.timeIntervals.filter { names.contains($0.name) }.flatMap(\.elements)
        let changing = schedules.filter { settings.schedule(named: $0.name) != nil }
        // Skip the time before a rotation that has already started. Those combinations do not return.
        let starts: [Timestamp] = schedules.flatMap { $0.rotations.dropLast() }.map(\.startsAt)
        let begin: Timestamp = starts.filter { $0 <= options.now ?? $0 }.max() ?? .zero
        var seen = Set<[Lineup.Assignment]>()
        return ScheduleOutlook.years(of: schedules.map { ScheduleOutlook($0, in: options.year) })
            .flatMap { Schedule.divide($0, by: changing, and: intervals) }.map(\.lowerBound)
            .compactMap { at -> Lineup? in
                guard begin <= at, settings.intervals(muting: route, at: at).isEmpty else { return nil }
                let levels = schedules.map {
                    Lineup.Assignment(participant: $0.participant(at: at), rotation: $0.rotation(at: at))
                }
                return seen.insert(levels).inserted ? Lineup(levels: levels, since: at) : nil
            }
    }

    /// Returns one finding for each pair of rotations that put the same participant on two escalation levels.
    private func ownBackups(in chain: EscalationChain, _ services: [String: Set<Service>]) -> [ReviewFinding]
    {
        var found: [ReviewFinding] = []
        var seen = Set<[Int]>()
        for lineup in chain.lineups {
            for later in 1..<lineup.levels.count {
                let (level, step) = (lineup.levels[later], chain.steps[later - 1])
                let earlier = (0..<later).first { index in
                    lineup.levels[index].participant == level.participant
                        && chain.schedules[index].name != step.receiver
                        && (index == 0 || chain.steps[index - 1].condition == step.condition)
                }
                guard let earlier, services[level.participant]?.isEmpty == false,
                    seen.insert([earlier, lineup.levels[earlier].rotation, later, level.rotation]).inserted
                else { continue }
                found.append(ownBackup(levels: [earlier, later], of: lineup, in: chain))
            }
        }
        return found
    }

    /// Creates the finding that one participant is on call at both `levels`. If a rotation for specific dates
    /// (a shift swap) is the cause, the finding points at that rotation.
    private func ownBackup(levels: [Int], of lineup: Lineup, in chain: EscalationChain) -> ReviewFinding {
        func rotation(_ level: Int) -> Rotation {
            chain.schedules[level].rotations[lineup.levels[level].rotation]
        }
        let onCall = levels.filter { settings.schedule(named: chain.schedules[$0].name) != nil }
        let swap = onCall.first { !rotation($0).isWeekly }
        let cause = swap ?? onCall.last ?? levels[1]
        let zones = onCall.flatMap { chain.schedules[$0].rotations }.map(\.zone)
        let zone = (rotation(cause).intervals?.compactMap(\.zone) ?? []) + [rotation(cause).zone] + zones
        let shown = zone.first { !$0.isFixed } ?? .utc
        let participant = Quote.quote(lineup.levels[levels[1]].participant)
        let names = onCall.map { Quote.quote(chain.schedules[$0].name) }.joined(separator: " and for ")
        return ReviewFinding(
            // One of the two levels may name a person directly, such as a team lead who also has regular
            // shifts on the other level. That is usually intended, so it is only a note.
            swap == nil && onCall.count == 1 ? .note : .warning, "own-backup",
            at: path(ofRotation: lineup.levels[cause].rotation, in: chain.schedules[cause]),
            "\(participant) is their own backup: they are on call for \(names) on "
                + "\(LocalTime(lineup.since, in: shown).text) (\(shown.name)), when the step to "
                + "\(Quote.quote(chain.schedules[levels[1]].name)) reaches nobody new",
            suggestion: swap == nil
                ? "Give both receivers the same shifts, with the participants in another order."
                : "Give the other receiver a rotation for the same time interval, with another participant.")
    }

    /// Finds the participants without integrations who are on call for the route's receiver. The escalation timer
    /// runs during their shifts, so the next participant may be paged together with all steps.
    private func gaps(in chain: EscalationChain, _ services: [String: Set<Service>]) -> [ReviewFinding] {
        // A child without matchers leaves the route no alerts. The root route needs such a child, because it
        // cannot have time intervals.
        guard let schedule = settings.schedule(named: chain.route.receiver),
            chain.route.activeTimeIntervals.isEmpty, !chain.route.children.contains(where: \.matchers.isEmpty)
        else { return [] }
        return chain.lineups.map { $0.levels[0] }.filter { services[$0.participant]?.isEmpty == true }.map {
            own in
            let name: String = Quote.quote(schedule.name)
            return ReviewFinding(
                .warning, "member-notifies-nobody",
                at: path(ofRotation: own.rotation, in: schedule).key("receivers"),
                "\(Quote.quote(own.participant)) has no integrations, so in their shifts \(name) pages nobody "
                    + "while its escalation timer runs",
                suggestion:
                    "Add an integration. If nobody is meant to be on call then, set active_time_intervals on "
                    + "each route to \(name). For the root route, add a last child without matchers that has them."
            )
        }
    }

    /// Finds a service whose outage would break both the route's receiver and all its steps with `if:
    /// failed`.
    private func sharedServices(in chain: EscalationChain, _ services: [String: Set<Service>])
        -> [ReviewFinding]
    {
        let fallbacks = chain.steps.indices.filter { chain.steps[$0].condition == .failed }
        guard let first = fallbacks.first else { return [] }
        let found = chain.lineups.compactMap { lineup -> ReviewFinding? in
            let own = services[lineup.levels[0].participant] ?? []
            let used = Set(fallbacks.flatMap { services[lineup.levels[$0 + 1].participant] ?? [] })
            guard used.count == 1, let service = used.first, own.contains(service) else { return nil }
            return ReviewFinding(
                // Only a note if the receiver also uses a second service, through which it is still reached.
                own.count == 1 ? .warning : .note, "fallback-same-service",
                at: chain.path.key("escalate").index(first),
                "the fallback \(Quote.quote(chain.steps[first].receiver)) uses only the \(service.kind) service "
                    + "of \(Quote.quote(lineup.levels[0].participant)): when that is down, the fallback fails too",
                suggestion: "Give the fallback an integration of another kind, or one with another server.")
        }
        return Array((found.filter { $0.severity == .warning } + found).prefix(1))
    }
}
