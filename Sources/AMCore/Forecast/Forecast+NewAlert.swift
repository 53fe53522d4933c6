internal import AMText

extension AlertmanagerView {
    /// The notifications of a manual page if it were sent now and not inhibited, in the order in which they are due.
    /// - Parameter positions: The routes that it matches.
    func forecast(ofNew labels: LabelSet, on positions: [Int], at now: Timestamp) -> [Forecast.Page] {
        var empty = Alertmanager(forecasting: self, at: now)
        empty.router = Router(routes, labels: &empty.tables.labels)
        let pages = positions.flatMap { position -> [Forecast.Page] in
            var engine = empty
            guard let (group, alert) = engine.add(labels, on: position, from: self) else { return [] }
            return engine.runAhead(group, isFlushing: false).pages.filter { $0.alerts.contains(alert) }
        }
        return pages.sorted { $0.dueAt < $1.dueAt }
    }
}

extension Alertmanager {
    /// Puts a new manual page into its own group of one route.
    fileprivate mutating func add(_ labels: LabelSet, on position: Int, from view: AlertmanagerView)
        -> (group: GroupIndex, alert: Fingerprint)?
    {
        let run = tables.labels.retain(labels)
        var alert = Alert(labels, as: run, startingAt: now.wall)
        alert.routeSet = tables.routeSets.number([position])
        alert.silences = ContiguousArray(view.silences(muting: labels, from: now.wall))
        let slot = tables.alerts.insert(alert)
        probe.load(run)
        join(slot, position)
        return tables.alerts[slot].groups.first.map { ($0, alert.fingerprint) }
    }
}

extension Alert {
    /// A manual page without details that is not in the engine's table.
    init(_ labels: LabelSet, as run: LabelRun, startingAt now: Timestamp) {
        let body = AlertBody(labels: labels, annotations: LabelSet(), generatorURL: "")
        var encoder = DetailsEncoder()
        let content = body.details.withUnsafeBytes {
            encoder.content(labels: run, details: $0, alertname: .max)
        }
        self.init(
            fingerprint: body.fingerprint, content: content,
            times: AlertTimes(startsAt: now, endsAt: now + ManualPage.lifetime, updatedAt: now))
        times.isTimeout = true
    }
}

extension AlertmanagerView {
    /// The active and pending silences that would mute a new alert, in ascending order. Acknowledgements are
    /// left out, because they cover only alerts that began earlier.
    func silences(muting labels: LabelSet, from now: Timestamp) -> [SilenceNumber] {
        silences.indices.filter { number in
            silences[number].map { now < $0.endsAt && !$0.isAcknowledgement && $0.matches(labels) } == true
        }
    }

    /// The alert that would inhibit a new one.
    func inhibitor(ofNew set: LabelSet, at now: Timestamp) -> AlertSlot? {
        func sides(_ lists: [[Matcher]], where applies: ([Matcher]) -> Bool) -> [UInt32] {
            lists.indices.filter { applies(lists[$0]) }.map { UInt32($0) }
        }
        // Convert the labels to IDs without changing the view's label table. An unknown name is skipped,
        // because no rule compares it. An unknown value gets an ID that equals no source's value.
        let elements = set.labels.compactMap { label -> UInt64? in
            guard
                let name = (0..<labels.names.count).first(where: {
                    labels.names[$0].name.sameBytes(as: label.name)
                })
            else { return nil }
            return UInt64(name) << 32 | UInt64(labels.find(value: label.value, of: UInt32(name)) ?? .max)
        }
        var table = inhibition
        var alert = Alert(set, as: LabelRun(elements), startingAt: now)
        alert.inhibitedAs = table.retainTargets(sides(table.plan.targets) { $0.mutes(set) })
        alert.inhibits = ContiguousArray(
            sides(table.plan.sources) { $0.matches(set) }.map(InhibitionPosition.inactive))
        return table.cause(of: alert, at: now)?.slot
    }
}
