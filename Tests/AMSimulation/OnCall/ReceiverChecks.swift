internal import AMCore
internal import AMText

/// The checks that apply to every feature, even during troubles: no page for an alert that has resolved, no
/// resolved notification for one that fires, and a page for each new incident.
/// All times are in seconds of the run.
struct ReceiverChecks {
    /// How long after its last update an expired alert may still page, if nobody has been notified of it yet.
    private static let maxNotificationDelay = 3_600.0

    private(set) var faults: [String] = []
    private let plan: TroublePlan
    private let outages: [Outage]
    private var truths: [Fingerprint: AlertTruth] = [:]
    /// The accepted notifications that contain each alert, in order.
    private var messages: [Fingerprint: [ReceivedNotification]] = [:]

    init(_ feature: any Feature, _ site: Site) {
        (plan, outages) = (site.plan, site.world.outages)
        let seconds = plan.switches.contains(.senders) ? feature.secondTimelines : feature.timelines
        let all = zip(feature.timelines, seconds).map { AlertTruth($0, second: $1, in: site) }
        for truth in all { truths[truth.fingerprint] = truth }
        for message in site.world.notifications.flatMap(\.parts) {
            let known = message.notification.alerts.filter { truths[$0.fingerprint] != nil }
            for alert in known { messages[alert.fingerprint, default: []].append(message) }
            guard !known.isEmpty, !plan.unknown.contains(message.second) else { continue }
            checkFiring(in: message)
            for alert in known where alert.isResolved { checkResolved(alert, in: message) }
        }
        for truth in all {
            guard let (route, receivers) = feature.firstLine(of: truth.timeline.labels) else { continue }
            let firstWaits = FirstWaits(of: truth, among: all, on: route, feature, site)
            checkPaged(truth, on: route, to: receivers, firstWaits)
        }
    }

    private mutating func report(_ text: String, _ alert: NotifiedAlert, in message: ReceivedNotification) {
        faults.append(
            "\(text): \(alert.labels) to \(message.notification.receiver) at \(message.second.shown) "
                + "by node \(message.machine)")
    }

    // MARK: No page for an alert that is over

    /// Checks firing alerts. A node that missed a resolution may list the alert with others, but must not
    /// page for it.
    private mutating func checkFiring(in message: ReceivedNotification) {
        let free = message.notification.alerts.filter(\.isFree)
        let over = free.filter { isOver($0, in: message) }
        let isPage = ![.someAlertsResolved, .acknowledged].contains(message.notification.reason)
        for alert in over {
            if isPage, over.count == free.count {
                report("paged for an alert that is over", alert, in: message)
            } else if truths[alert.fingerprint]?.disruptedTimes.contains(message.flushSecond) == false {
                report("listed as firing after its end", alert, in: message)
            }
        }
    }

    private func isOver(_ alert: NotifiedAlert, in message: ReceivedNotification) -> Bool {
        guard let truth = truths[alert.fingerprint] else { return false }
        // A node that was down may report an earlier firing period than the latest one. So check both the
        // latest period and the one in which the reported `startsAt` lies.
        return [message.second, (alert.startsAt - World.start).inSeconds + 0.001].compactMap(truth.period)
            .allSatisfy { isOver($0, of: truth, in: message) }
    }

    private func isOver(_ period: ClosedRange<Double>, of truth: AlertTruth, in message: ReceivedNotification)
        -> Bool
    {
        let (end, decided) = (period.upperBound + plan.lag, message.flushSecond)
        if decided < end + plan.race + 0.1 { return false }
        let missing = plan.troubles.filter {
            $0.kind != .brokenDisk && $0.knownUntil < end + 1
                && period.upperBound < $0.span.upperBound + TroublePlan.joining
        }
        guard !missing.isEmpty || plan.unknown.contains(end) else { return true }
        let earlier = messages[truth.fingerprint, default: []].dropLast().filter {
            IntegrationID($0.notification) == IntegrationID(message.notification)
                && period.lowerBound < $0.second
                && !plan.wasInFlight($0)
        }
        let hasGotEnd = earlier.contains {
            end < $0.flushSecond && $0.second < decided - plan.race && truth.alert(in: $0)?.isResolved == true
        }
        if hasGotEnd, !plan.stateLossTimes.contains(decided) { return true }
        // If the node missed the resolution, the alert fires until the `endsAt` of the last update that it
        // got.
        if decided < end + Prometheus.alertLife { return false }
        return !missing.contains { stop in
            let knownUntil = stop.knownUntil
            // If a sender resolved the alert by mistake and fired it again, another page is due.
            let isOwed = earlier.last { stop.backupAt == nil || $0.second < knownUntil - 1 }.map {
                guard $0.flushSecond < period.upperBound, let told = truth.alert(in: $0) else { return false }
                return told.isResolved
                    || World.moment($0.second) < truth.alert(in: message)?.startsAt ?? .zero
            }
            return decided < min(end + Self.maxNotificationDelay, plan.unconfirmedUntil(after: stop))
                && isOwed ?? true
        }
    }

    // MARK: No resolved notification for an alert that fires

    private mutating func checkResolved(_ alert: NotifiedAlert, in message: ReceivedNotification) {
        guard let truth = truths[alert.fingerprint],
            let firing = truth.undisputed.ranges.first(where: { $0.contains(message.second) }),
            !plan.unknown.contains(message.second - Prometheus.alertLife)
        else { return }
        // If a node was away when the alert began to fire again, it may report the previous resolution until
        // the sender repeats the alert.
        var known = firing.lowerBound + plan.race + 0.1
        for trouble in plan.troubles
        where trouble.kind != .brokenDisk && trouble.knownUntil < known + 1
            && firing.lowerBound < trouble.span.upperBound + TroublePlan.joining
        {
            known = max(known, trouble.span.upperBound + Prometheus.resend + 1)
        }
        if known < message.flushSecond || isOvertaken(truth, in: message, since: firing.lowerBound) {
            report("resolved while it fires", alert, in: message)
        }
    }

    /// Whether a message reports the whole group as resolved after the receiver was already paged for the
    /// alert's new incident. That page was in the node's notification log, so the node must have known that
    /// the alert fires again.
    private func isOvertaken(
        _ truth: AlertTruth, in message: ReceivedNotification, since start: Double
    ) -> Bool {
        let last = messages[truth.fingerprint, default: []].dropLast().last {
            IntegrationID($0.notification) == IntegrationID(message.notification)
                && $0.notification.groupKey == message.notification.groupKey
        }
        guard let last, message.notification.reason == .allAlertsResolved else { return false }
        return start < last.flushSecond && last.second < message.flushSecond - plan.race
            && truth.alert(in: last)?.isResolved == false && !plan.wasInFlight(last)
            && !plan.stateLossTimes.touches(from: last.second, to: message.second)
    }

    // MARK: A page for each new incident

    private mutating func checkPaged(
        _ truth: AlertTruth, on route: Route, to receivers: [String], _ firstWaits: FirstWaits
    ) {
        var working = RangeSet(0..<plan.end).subtracting(truth.missedUpdateTimes)
        for outage in outages
        where outage.index ?? 0 == 0 && outage.receivers.contains(where: receivers.contains) {
            guard outage.alertName ?? truth.timeline.labels["alertname"] == truth.timeline.labels["alertname"]
            else { continue }
            working.remove(
                contentsOf: outage.span.lowerBound..<outage.span.upperBound + plan.positionWait + 1)
        }
        // Renaming the receiver creates a new group.
        let regrouping = plan.switches.contains(.renames) ? route.groupWait.inSeconds + plan.positionWait : 0
        let slack = plan.lag + plan.positionWait + regrouping
        /// Returns the time by which a flush must have notified, for the first range of `times` that is long
        /// enough for that. Returns nil if no range is.
        /// - Parameter start: When the alert began to fire, if `times` are the times in which it fires.
        func flushed(in times: RangeSet<Double>, start: Double? = nil) -> Double? {
            times.ranges.compactMap { span in
                var due = span.lowerBound + max(route.groupWait, route.groupInterval).inSeconds
                if let start, span.lowerBound <= start + plan.lag, working.contains(start),
                    !truth.muted.contains(start), let begin = firstWaits.begin(forAlertFrom: start)
                {
                    due = min(due, begin + route.groupWait.inSeconds)
                }
                let latest = plan.deadline(due + slack) + plan.slots(at: span.lowerBound)
                return latest < span.upperBound ? latest : nil
            }.first
        }
        // Count only pages to the first integration, so that a page to another one cannot hide a missing one.
        let got = messages[truth.fingerprint, default: []].filter {
            receivers.contains($0.notification.receiver) && $0.notification.integration.index == 0
                && truth.alert(in: $0)?.isResolved == false
        }
        // An alert that fires again before a flush has seen it resolve is the same incident for the receiver.
        // A node with an empty disk learns of a resolution only when the sender repeats it. So leave out the
        // time until then.
        let unaware = plan.troubles.filter(\.isEmpty).map {
            $0.span.lowerBound..<$0.span.upperBound + Prometheus.resend
        }
        let seeing = working.subtracting(RangeSet(unaware))
        var (incident, lastEnd) = (0.0, 0.0)
        for period in truth.timeline.firing {
            let gap = lastEnd..<period.lowerBound
            if flushed(in: seeing.intersection(RangeSet(gap))) != nil,
                !plan.losesMutedResolution(in: gap, muted: truth.muted)
            {
                incident = period.lowerBound
            }
            lastEnd = period.upperBound
            let free = truth.undisputed.intersection(RangeSet(period.lowerBound..<period.upperBound))
            let pageable = free.intersection(working).subtracting(truth.muted)
            guard let latest = flushed(in: pageable, start: period.lowerBound),
                !got.contains(where: { (incident...latest).contains($0.second) })
            else { continue }
            faults.append(
                "no page by \(latest.shown) for \(truth.timeline.labels), which fires since "
                    + period.lowerBound.shown)
        }
    }
}
