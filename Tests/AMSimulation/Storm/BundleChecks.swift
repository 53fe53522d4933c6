internal import AMCore
internal import AMText

/// Checks that many groups that fire at once are bundled into few calls. There is at most one call per
/// `pause`, pressing the phone key acknowledges exactly the alerts of that call, and the backup is then not
/// paged. All times are in seconds of the run.
struct BundleChecks {
    private(set) var faults: [String] = []
    private let run: CallsFeature
    private let plan: TroublePlan
    private let disruptedTimes: RangeSet<Double>

    init(_ run: CallsFeature, _ site: Site) {
        (self.run, plan, disruptedTimes) = (run, site.plan, site.plan.disruptedTimes(of: run.timelines))
        let messages = run.own(site.world.notifications)
        checkPace(messages.filter { $0.notification.receiver == CallsFeature.telephone })
        for press in run.presses where !disruptedTimes.touches(from: 0, to: press.span.lowerBound) {
            check(press)
        }
        for step in messages where step.notification.receiver == CallsFeature.backup { check(step: step) }
    }

    private mutating func checkPace(_ calls: [ReceivedNotification]) {
        for (first, second) in zip(calls, calls.dropFirst())
        where second.second - first.second < CallsFeature.pause - 0.5 && !plan.wasInFlight(first)
            && !plan.stateLossTimes.touches(from: first.second, to: second.second)
            && !plan.mayCross(first, second, dueSince: timersSetAt(first, second))
            && !isForgotten(first, byNodeOf: second)
        {
            faults.append("two calls in one pause, at \(first.second.shown) and \(second.second.shown)")
        }
    }

    /// Returns the earliest time at which the group timers behind two calls may have started. As in
    /// Alertmanager, each node starts a group's timer at the first update that it gets. If a node missed the
    /// first update, its timer differs from those of its peers for as long as the group exists.
    private func timersSetAt(_ first: ReceivedNotification, _ second: ReceivedNotification) -> Double {
        let services = (first.notification.parts + second.notification.parts).map {
            $0.groupLabels["service"]
        }
        let starts = run.timelines.filter { services.contains($0.labels["service"]) }.flatMap(\.edges)
        return starts.reduce(first.second - CallsFeature.pause, min)
    }

    /// Whether the node that sent `next` may have forgotten when `call` was made. A restarted node reads that
    /// time from the log entries of the call's groups, but a resolved alert replaces its group's entry. So
    /// the time is lost if each of those groups had a resolved alert at the restart.
    private func isForgotten(_ call: ReceivedNotification, byNodeOf next: ReceivedNotification) -> Bool {
        let starts = plan.troubles.filter { $0.endsProcess && $0.machine == next.machine }.map(
            \.span.upperBound)
        guard let start = starts.last(where: (call.second..<next.second).contains) else { return false }
        let ended = Set(run.timelines.filter { !$0.holds(at: start) }.map { Fingerprint(of: $0.labels) })
        return call.notification.parts.allSatisfy { !ended.isDisjoint(with: $0.alerts.map(\.fingerprint)) }
    }

    private mutating func check(_ press: CallsFeature.Press) {
        let (at, alerts) = (press.span.lowerBound, press.call.notification.parts.flatMap(\.alerts))
        for timeline in run.timelines where timeline.holds(at: at) && timeline.holds(at: at + 1) {
            let fingerprint = Fingerprint(of: timeline.labels)
            let wasCalled = alerts.contains { $0.fingerprint == fingerprint }
            guard wasCalled != press.listed.contains(fingerprint) else { continue }
            let fault = wasCalled ? "left out" : "acknowledged what the call did not stand for"
            faults.append("the key at \(at.shown) \(fault): \(timeline.labels)")
        }
    }

    private mutating func check(step: ReceivedNotification) {
        guard !disruptedTimes.touches(from: 0, to: step.second) else { return }
        let free = step.notification.alerts.filter(\.isFree).map(\.fingerprint)
        let wasAnswered = run.presses.contains {
            $0.span.lowerBound + plan.race + 1 < step.flushSecond && step.flushSecond < $0.span.upperBound - 1
                && !$0.listed.isDisjoint(with: free)
        }
        guard wasAnswered || !run.hasMissedCall else { return }
        faults.append("the backup was woken at \(step.second.shown) for \(step.notification.groupKey)")
    }
}
