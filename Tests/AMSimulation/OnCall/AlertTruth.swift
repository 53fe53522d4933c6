internal import AMCore
internal import AMText

/// What the senders reported for one alert, and what may have muted it, derived without the engine's state.
/// All times are in seconds of the run.
struct AlertTruth {
    let timeline: Workload.AlertTimeline
    let fingerprint: Fingerprint
    /// When all senders say that it fires.
    let undisputed: RangeSet<Double>
    /// When the timing of its notifications is not guaranteed, because a node may not know its state.
    let disruptedTimes: RangeSet<Double>
    /// When a node may have missed an update of the alert, and has not yet got the next one.
    let missedUpdateTimes: RangeSet<Double>
    /// When a silence, an acknowledgement or an inhibition may apply to it.
    private(set) var muted = RangeSet<Double>()

    init(_ timeline: Workload.AlertTimeline, second: Workload.AlertTimeline, in site: Site) {
        let plan = site.plan
        (self.timeline, fingerprint) = (timeline, Fingerprint(of: timeline.labels))
        undisputed = timeline.times.intersection(second.times)
        disruptedTimes = plan.disruptedTimes(of: [timeline, second])
        missedUpdateTimes = plan.missedUpdateTimes([timeline, second])
        for silence in site.postedSilences where silence.matches(timeline.labels) {
            muted.insert(contentsOf: silence.span.lowerBound..<silence.span.upperBound + plan.race + 1)
        }
        for rule in site.world.workload.settings[0].inhibitRules where rule.target.match(timeline.labels) {
            for source in site.world.workload.timelines
            where rule.source.match(source.labels)
                && rule.equal.allSatisfy({ source.labels[$0] == timeline.labels[$0] })
            {
                let disruptedTimes = plan.disruptedTimes(of: [source])
                for period in source.firing {
                    let known = disruptedTimes.ranges.first { $0.contains(period.upperBound) }?.upperBound
                    let end = min(known ?? period.upperBound, period.upperBound + Prometheus.alertLife)
                    muted.insert(contentsOf: period.lowerBound..<end + 1)
                }
            }
        }
    }

    /// The alert in a message.
    func alert(in message: ReceivedNotification) -> NotifiedAlert? {
        message.notification.alerts.first { $0.fingerprint == fingerprint }
    }

    /// Returns the last firing period that began at or before `second`.
    func period(at second: Double) -> ClosedRange<Double>? {
        timeline.firing.last { $0.lowerBound <= second }
    }
}

extension Workload.AlertTimeline {
    var times: RangeSet<Double> { RangeSet(firing.map { $0.lowerBound..<$0.upperBound }) }
}

extension [Matcher] {
    fileprivate func match(_ labels: LabelSet) -> Bool { allSatisfy { $0.matches(labels[$0.name] ?? "") } }
}

extension Site.PostedSilence {
    fileprivate func matches(_ labels: LabelSet) -> Bool {
        matchers.allSatisfy { Matcher.list($0.name, $0.op, $0.value).match(labels) }
    }
}
