internal import AMCore
internal import AMText

/// What really happened to the alerts of one team and alert name, derived from the senders' timelines, the
/// messages and the users' actions, without the engine's state.
///
/// A firing alert is *held* if it is acknowledged, and *free* if it is neither acknowledged nor muted.
/// Updates take time to reach the nodes, so this type distinguishes when an alert is surely free from when
/// some node may consider it free. The *first line* is the receiver that is paged before any escalation.
/// All times are in seconds of the run.
struct PagedGroup {
    /// One period in which an alert fires.
    struct Firing {
        let fingerprint: Fingerprint
        let name: String
        let span: Range<Double>
        /// When all senders agree that it fires.
        var undisputed = RangeSet<Double>()
        /// The times from when one sender wrongly reports it as resolved until the other has repeated it as
        /// firing.
        var lapsed = RangeSet<Double>()
        /// When somebody who was notified of it first used an acknowledgement link, or nil if nobody has.
        var acknowledgedFrom: Double?
        var surelyHeld = RangeSet<Double>()
        var surelyFree = RangeSet<Double>()
        var possiblyFree = RangeSet<Double>()

        /// Returns the alert in a message, or nil if it is missing or belongs to another firing period.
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
    let disruptedTimes: RangeSet<Double>
    /// The messages that the group's receivers accepted (`messages`), and all attempts to notify the first
    /// line (`pages`), in chronological order.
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
        disruptedTimes = run.plan.troubles.disruptedTimes(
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
                computeSpans(&firing, lapses: lapses)
                firings.append(firing)
            }
        }
    }

    /// The time for which the last node waits for the others.
    var positionWait: Double { plan.troubles.positionWait }

    /// Returns the name of the first line's receiver in the configuration that applies at `second`.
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

    /// The alerts that fire again while the first line may still have them as firing: the last message that it
    /// accepted before some node decided lists them so. Alerts that were acknowledged at their end page anew.
    var dips: [(before: Firing, after: Firing)] {
        zip(firings, firings.dropFirst()).filter { before, after in
            guard before.fingerprint == after.fingerprint,
                !before.surelyHeld.contains(before.span.upperBound - 0.001)
            else { return false }
            let known: Double = after.span.lowerBound - raceWindow - 1
            let last = deliveredPages(in: 0...max(0, known)).flatMap(\.notification.alerts).last {
                $0.fingerprint == before.fingerprint
            }
            return last?.isResolved == false
        }
    }

    /// Returns the time by which all nodes know that an alert fired or resolved at `second`.
    private func posted(after second: Double) -> Double {
        let away = restarts.last { $0.span.overlaps(second - TroublePlan.joining..<second + 1) }
        let next = away.map { $0.span.upperBound + TroublePlan.joining + 1 } ?? second + 1
        return max(next, disruptedTimes.ranges.first { $0.contains(second) }?.upperBound ?? next)
    }

    /// Returns when all nodes know a silence. A node that is down or joining gets it with a state exchange.
    private func silenceKnownAt(after second: Double) -> Double {
        let isMissed = restarts.contains { $0.span.overlaps((second - 5)..<(second + 5)) }
        return second + raceWindow + 1 + (isMissed ? plan.troubles.cluster.pushPullInterval : 0)
    }

    private func computeSpans(_ firing: inout Firing, lapses: [Double]) {
        let (begin, end) = (firing.span.lowerBound, firing.span.upperBound)
        let lag = plan.troubles.lag
        var disputed = disruptedTimes
        // The senders may disagree at the start, while the late sender still repeats the previous resolution.
        // They also disagree after it has wrongly resolved the alert, because it then posts a later start.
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
            let known = min(silenceKnownAt(after: mute.span.lowerBound), mute.span.upperBound)
            firing.possiblyFree.remove(contentsOf: known..<mute.span.upperBound)
        }
        firing.surelyFree.subtract(muted)
        for press in presses {
            let at = press.span.lowerBound
            let got = messages.filter {
                $0.second <= at && $0.notification.receiver == press.message.notification.receiver
            }
            // A user who got no resolution for the previous period still sees the alert as firing.
            let lastReported = got.flatMap(\.notification.alerts).last {
                $0.fingerprint == firing.fingerprint
            }
            let isOpen =
                lastReported?.isResolved == false && firing.span.lowerBound < press.message.second && at < end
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
                contentsOf: min(silenceKnownAt(after: at), press.span.upperBound)..<press.span.upperBound)
        }
        firing.surelyHeld.subtract(disputed)
        firing.possiblyFree.subtract(firing.surelyHeld)
        firing.possiblyFree.formUnion(possiblyFiring.intersection(disputed))
    }

    /// Whether two nodes changed the same acknowledgement at almost the same time. The other node's change
    /// may then overwrite `press`.
    private func isOverwritten(_ press: TeamsRecord.Acknowledgement) -> Bool {
        (presses + extensions).contains {
            $0.id == press.id && $0.machine != press.machine
                && abs($0.span.lowerBound - press.span.lowerBound) < raceWindow
        }
    }

    /// Returns the latest possible end of an acknowledgement, assuming that each overlapping acknowledgement
    /// or extension in the group has extended it.
    private func latestEnd(of press: TeamsRecord.Acknowledgement) -> Double {
        let all = RangeSet((presses + extensions).map(\.span))
        return all.ranges.first { $0.contains(press.span.lowerBound) }?.upperBound ?? press.span.upperBound
    }
}
