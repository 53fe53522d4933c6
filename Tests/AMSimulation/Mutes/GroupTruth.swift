internal import AMCore
internal import AMText

/// What really happened to the alerts of a group, from their senders' timelines and the silences, without the
/// engine's rules. All times are in seconds of the run.
struct GroupTruth {
    /// An alert is resolved (`over`), silenced (`muted`), acknowledged (`held`), or firing and neither of
    /// these (`free`).
    enum State { case over, muted, held, free }

    let name: String
    let timelines: [Workload.AlertTimeline]
    let mutes: [Silence]
    /// The notifications that receivers accepted, in order.
    let messages: [ReceivedNotification]
    /// When an alert or a silence began or ended.
    let changeTimes: [Double]
    /// The times at which the timing of the group's notifications is not guaranteed.
    let disruptedTimes: RangeSet<Double>

    init(_ name: String, of feature: MutesFeature, in site: Site) {
        let world = site.world
        self.name = name
        timelines = world.workload.timelines.filter { $0.labels["alertname"] == name }
        mutes = feature.silences.filter { $0.matches(["alertname": name]) }
        messages = world.notifications.filter { $0.notification.groupLabels["alertname"] == name }
        disruptedTimes = site.plan.disruptedTimes(of: timelines)
        changeTimes = (timelines.flatMap(\.firing) + mutes.map(\.span)).flatMap {
            [$0.lowerBound, $0.upperBound]
        }
    }

    /// Whether a silence applies to an alert at a time: the alert fires and, if the silence is an
    /// acknowledgement, began no later than `acknowledgesUpTo`.
    func covers(_ silence: Silence, _ alert: Workload.AlertTimeline, at second: Double) -> Bool {
        guard let period = alert.firing.first(where: { $0.contains(second) }) else { return false }
        return silence.acknowledgesUpTo.map { World.moment(period.lowerBound) <= $0 } ?? true
    }

    /// The states that an alert had in a span of time.
    func states(of alert: Workload.AlertTimeline, in span: ClosedRange<Double>) -> Set<State> {
        Set(moments(in: span).map { state(of: alert, at: $0) })
    }

    /// Returns sample times that cover every state in a span: one just after its start, and one just after
    /// each change in it.
    func moments(in span: ClosedRange<Double>) -> [Double] {
        ([span.lowerBound] + changeTimes.filter(span.contains)).map { $0 + 1e-6 }
    }

    func wasEverFree(in span: ClosedRange<Double>) -> Bool {
        timelines.contains { states(of: $0, in: span).contains(.free) }
    }

    /// The times between two firing periods of an alert through which its escalation timer may keep running:
    /// the alert is free at both ends, and the last message that a participant accepted has it as firing.
    /// - Parameter delay: How long a node may take to learn of a message or a silence.
    func dips(delay: Double) -> RangeSet<Double> {
        var dips = RangeSet<Double>()
        for alert in timelines {
            for (before, after) in zip(alert.firing, alert.firing.dropFirst()) {
                let (end, start): (Double, Double) = (before.upperBound, after.lowerBound)
                let last = messages.filter {
                    $0.second < max(end, start - delay)
                        && MutesFeature.participants.contains($0.notification.receiver)
                }.flatMap(\.notification.alerts).last { $0.labels == alert.labels }
                guard last?.isResolved == false, states(of: alert, in: (end - delay)...end).contains(.free),
                    states(of: alert, in: start...start).contains(.free)
                else { continue }
                dips.insert(contentsOf: end..<start)
            }
        }
        return dips
    }

    /// Whether the end of a silence would have unmuted an alert, except that the alert resolved at most
    /// `delay` earlier.
    func wouldHaveFreed(_ silence: Silence, endedWithin delay: Double) -> Bool {
        let end = silence.span.upperBound
        let others = mutes.filter { $0.span.contains(end + 1e-6) }
        return timelines.contains { alert in
            alert.firing.map { $0.upperBound - 1e-6 }.filter(((end - delay)...end).contains).contains {
                last in
                !others.contains { covers($0, alert, at: last) }
            }
        }
    }

    /// Whether some alert was firing, unmuted and unacknowledged for the whole span.
    func stayedFree(in span: ClosedRange<Double>) -> Bool {
        timelines.contains { states(of: $0, in: span) == [.free] }
    }

    func reached(_ receivers: [String], in span: ClosedRange<Double>) -> Bool {
        messages.contains { span.contains($0.second) && receivers.contains($0.notification.receiver) }
    }

    private func state(of alert: Workload.AlertTimeline, at second: Double) -> State {
        guard alert.holds(at: second) else { return .over }
        let covering = mutes.filter { $0.span.contains(second) && covers($0, alert, at: second) }
        if covering.isEmpty { return .free }
        return covering.allSatisfy { $0.acknowledgesUpTo != nil } ? .held : .muted
    }
}

extension Silence {
    /// The active period, in seconds of the run. If the request waited at a paused node until after `endsAt`,
    /// the silence starts later than it ends.
    var span: ClosedRange<Double> {
        (min(startsAt, endsAt) - World.start).inSeconds...(endsAt - World.start).inSeconds
    }
}
