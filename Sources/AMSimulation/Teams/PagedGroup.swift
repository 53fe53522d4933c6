internal import AMCore
internal import AMText

/// What really happened to the alerts of one team and name, derived from the senders' timelines, the messages
/// and the users' actions, without the engine's state. Updates take time to reach the nodes, so an alert is
/// certainly free at some times, and a node may consider it free at more times.
/// All times are in seconds of the run.
struct PagedGroup {
    /// One period in which an alert fires.
    struct Firing {
        let fingerprint: Fingerprint
        let name: String
        let span: Range<Double>
        /// When all senders agree that it fires.
        var undisputed = RangeSet<Double>()
        /// From when one sender calls it resolved by mistake until the other has repeated it.
        var lapsed = RangeSet<Double>()
        /// From when somebody who got it in a message has pressed a link, or nil if nobody has.
        var acknowledgedFrom: Double?
        var surelyHeld = RangeSet<Double>()
        var surelyFree = RangeSet<Double>()
        var possiblyFree = RangeSet<Double>()

        /// The alert in a message, if that is about this period.
        func alert(in message: ReceivedNotification) -> NotifiedAlert? {
            message.notification.alerts.first {
                $0.fingerprint == fingerprint && span.contains(($0.startsAt - World.start).inSeconds + 0.001)
            }
        }
    }

    let team: Team
    let plan: TeamsPlan
    let record: TeamsRecord
    let restarts: [TroublePlan.Trouble]
    /// The times at which the timing of the group's notifications is not guaranteed.
    let upsets: RangeSet<Double>
    /// What the group's receivers accepted, and all attempts to notify the first line, in order.
    let messages: [ReceivedNotification]
    let pages: [ReceivedNotification]
    /// The time that another node needs to learn of a notification or a silence.
    let raceWindow: Double
    private(set) var firings: [Firing] = []
    private let presses: [TeamsRecord.Acknowledgement]
    private let extensions: [TeamsRecord.Acknowledgement]

    init(_ name: String, of team: Team, _ run: TeamsFeature, _ world: World) {
        func isOurs(_ message: ReceivedNotification) -> Bool {
            let labels = message.notification.alerts[0].labels
            return labels["alertname"] == name && labels["team"] ?? "" == team.label
        }
        (self.team, plan, record) = (team, run.plan, run.record)
        messages = world.notifications.filter(isOurs)
        pages = world.attempts.filter { isOurs($0) && team.firstLine.contains($0.notification.receiver) }
        raceWindow = run.plan.troubles.race
        restarts = run.plan.troubles.restarts
        let alerts = zip(run.plan.timelines, run.plan.secondTimelines).flatMap { [$0, $1] }
        upsets = run.plan.troubles.upsets(
            of: alerts.filter { $0.labels["alertname"] == name && $0.labels["team"] ?? "" == team.label })
        presses = run.record.presses.filter { isOurs($0.message) }
        extensions = run.record.extensions.filter { isOurs($0.message) }
        for (alert, lapses) in zip(plan.timelines, plan.lapses)
        where alert.labels["alertname"] == name && alert.labels["team"] ?? "" == team.label {
            for period in alert.firing {
                var firing = Firing(
                    fingerprint: Fingerprint(of: alert.labels),
                    name: "instance \(alert.labels["instance"] ?? "")",
                    span: period.lowerBound..<period.upperBound)
                follow(&firing, lapses: lapses)
                firings.append(firing)
            }
        }
    }

    /// The time for which the last node waits for the others.
    var positionWait: Double { plan.troubles.positionWait }

    /// The name of the first line in the configuration of a moment.
    func firstLine(at second: Double) -> String? {
        plan.configurations[plan.troubles.reloads.count { $0 <= second }].receivers.map(\.name)
            .first(where: team.firstLine.contains)
    }

    func outage(of attempt: ReceivedNotification) -> Outage? {
        plan.outages.first { $0.hits(attempt.notification, at: attempt.second) }
    }

    /// The messages that the first line accepted in a span.
    func deliveredPages(in span: ClosedRange<Double>) -> [ReceivedNotification] {
        messages.filter { span.contains($0.second) && team.firstLine.contains($0.notification.receiver) }
    }

    /// When all nodes know of a change at a sender.
    private func posted(after second: Double) -> Double {
        let away = restarts.last { $0.span.overlaps(second - TroublePlan.joining..<second + 1) }
        let next = away.map { $0.span.upperBound + TroublePlan.joining + 1 } ?? second + 1
        return max(next, upsets.ranges.first { $0.contains(second) }?.upperBound ?? next)
    }

    /// Returns when all nodes know a silence. A node that is down or joining gets it with a state exchange.
    private func spread(after second: Double) -> Double {
        let isMissed = restarts.contains { $0.span.overlaps((second - 5)..<(second + 5)) }
        return second + raceWindow + 1 + (isMissed ? plan.troubles.cluster.pushPullInterval : 0)
    }

    private func follow(_ firing: inout Firing, lapses: [Double]) {
        let (begin, end) = (firing.span.lowerBound, firing.span.upperBound)
        let lag = plan.troubles.lag
        var disputed = upsets
        // The late sender may repeat the last resolution. After a lapse, it posts a later start than the
        // other sender.
        if lag > 0 { disputed.insert(contentsOf: begin..<posted(after: begin + lag)) }
        for lapse in lapses {
            var repeated = lapse + TeamsPlan.lapse + Prometheus.resend
            // A node that restarts may miss the first sender's repeat.
            if restarts.contains(where: { $0.span.overlaps(lapse..<repeated) }) {
                repeated += Prometheus.resend
            }
            firing.lapsed.insert(contentsOf: lapse..<posted(after: repeated))
        }
        disputed.formUnion(firing.lapsed)
        firing.undisputed = RangeSet(firing.span).subtracting(disputed)
        firing.surelyFree = firing.undisputed
        let possiblyFiring = RangeSet(begin..<posted(after: end + lag))
        firing.possiblyFree = possiblyFiring
        var muted = RangeSet<Double>()
        for mute in record.mutes where mute.alert == firing.fingerprint {
            muted.insert(contentsOf: mute.span)
            let known = min(spread(after: mute.span.lowerBound), mute.span.upperBound)
            firing.possiblyFree.remove(contentsOf: known..<mute.span.upperBound)
        }
        firing.surelyFree.subtract(muted)
        for press in presses {
            let at = press.span.lowerBound
            let got = messages.filter {
                $0.second <= at && $0.notification.receiver == press.message.notification.receiver
            }
            // A user who got no resolution for the previous period still sees the alert as firing.
            let lastWord = got.flatMap(\.notification.alerts).last { $0.fingerprint == firing.fingerprint }
            let isOpen =
                lastWord?.isResolved == false && firing.span.lowerBound < press.message.second && at < end
            guard isOpen || got.contains(where: { firing.alert(in: $0)?.isResolved == false }) else {
                continue
            }
            firing.acknowledgedFrom = firing.acknowledgedFrom ?? at
            firing.surelyFree.remove(contentsOf: at..<latestEnd(of: press))
            // The link acknowledges those alerts of its message that the user still sees as firing.
            guard firing.alert(in: press.message)?.isResolved == false, !muted.contains(at),
                firing.undisputed.contains(at), firing.undisputed.contains(press.message.second),
                got.compactMap(firing.alert).last?.isResolved == false, !isOverwritten(press)
            else { continue }
            firing.surelyHeld.insert(
                contentsOf: min(spread(after: at), press.span.upperBound)..<press.span.upperBound)
        }
        firing.surelyHeld.subtract(disputed)
        firing.possiblyFree.subtract(firing.surelyHeld)
        firing.possiblyFree.formUnion(possiblyFiring.intersection(disputed))
    }

    /// Whether another node changed the same acknowledgement before it could know of a press.
    private func isOverwritten(_ press: TeamsRecord.Acknowledgement) -> Bool {
        (presses + extensions).contains {
            $0.id == press.id && $0.machine != press.machine
                && abs($0.span.lowerBound - press.span.lowerBound) < raceWindow
        }
    }

    /// The end of an acknowledgement if every later press and extension in the group has extended it.
    private func latestEnd(of press: TeamsRecord.Acknowledgement) -> Double {
        let all = RangeSet((presses + extensions).map(\.span))
        return all.ranges.first { $0.contains(press.span.lowerBound) }?.upperBound ?? press.span.upperBound
    }
}
