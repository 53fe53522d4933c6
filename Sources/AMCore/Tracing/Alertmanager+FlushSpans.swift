internal import AMText

/// The spans of a flush that have not ended yet.
struct FlushTrace: Sendable {
    var flush: TraceSpan
    /// The parent of the spans of all stages.
    var stages: TraceSpan
    /// By position of the integration: the span around all its attempts.
    var attemptSpans: [Int: TraceSpan] = [:]
}

/// The spans of a flush, with Alertmanager's names and attributes. Each flush is a trace of its own.
extension Alertmanager {
    private static let alertCount = "alerting.alerts.count"

    mutating func beginTrace(_ flush: Flush) {
        endTrace(of: flush.group)
        guard let fraction = settings.tracedFraction else { return }
        let context = TraceContext(sampling: fraction, using: &randomSource)
        let count = TraceSpan.Value.int(flush.snapshot.count)
        var whole = TraceSpan("dispatch.AggregationGroup.flush", context, parent: nil, at: now.wall)
        whole.attributes = ["alerting.aggregation_group.key": .text(flush.groupKey), Self.alertCount: count]
        let receiver = routes.entries[groups[flush.group].route].receiver.name
        let stages = span(
            "notify.RoutingStage.Exec", in: context,
            ["alerting.notify.receiver.name": .text(receiver), Self.alertCount: count])
        flushTraces[flush.group] = FlushTrace(flush: whole, stages: stages)
    }

    /// Ends the spans of a group's flush, also of one that is given up or replaced.
    mutating func endTrace(of group: UInt32, hasFailed: Bool = false) {
        guard !flushTraces.isEmpty, var trace = flushTraces.removeValue(forKey: group) else { return }
        for (_, unfinished) in trace.attemptSpans.sorted(by: { $0.key < $1.key }) { finish(unfinished) }
        if hasFailed { trace.flush.failure = "notification failed" }
        finish(trace.stages)
        finish(trace.flush)
    }

    /// Begins the span of a stage; nil: the flush is not sampled.
    private mutating func stageSpan(_ name: String, _ flush: Flush, alerts: Int) -> TraceSpan? {
        guard let parent = flushTraces[flush.group]?.stages.context, parent.isSampled else { return nil }
        return span(name, in: parent, [Self.alertCount: .int(alerts)])
    }

    /// Describes a stage that suppresses alerts. `before` are the alerts that reached it.
    mutating func traceStage(_ reason: Counters.Suppression, _ flush: Flush, before: [Int]) {
        switch reason {
        case .inhibition, .silence: traceMuting(flush, before: before, isBySilences: reason == .silence)
        case .activeTimeInterval:
            traceInterval(
                "notify.TimeActiveStage.Exec", flush, before, ifMuted: "not active, removing all alerts")
        case .muteTimeInterval:
            traceInterval("notify.TimeMuteStage.Exec", flush, before, ifMuted: "muted the alerts")
        }
    }

    private mutating func traceInterval(
        _ name: String, _ flush: Flush, _ before: [Int], ifMuted event: String
    ) {
        guard var stage = stageSpan(name, flush, alerts: before.count) else { return }
        stage.attributes["alerting.route.id"] = .text(routes.entries[groups[flush.group].route].id)
        stage.attributes["alerting.group.key"] = .text(flush.groupKey)
        if flush.remaining.isEmpty { stage.addEvent("\(name) \(event)") }
        finish(stage)
    }

    private mutating func traceMuting(_ flush: Flush, before: [Int], isBySilences: Bool) {
        guard var stage = stageSpan("notify.MuteStage.Exec", flush, alerts: before.count) else { return }
        let kept = Set(flush.remaining)
        for position in before.prefix(options.limits.tracedAlerts) {
            let alert = alerts[flush.snapshot[position].slot]
            var check = span(
                isBySilences ? "silence.Silencer.Mutes" : "inhibit.Inhibitor.Mutes", in: stage.context,
                ["alerting.alert.fingerprint": .text(alert.fingerprint.description)])
            if isBySilences {
                let event = kept.contains(position) ? "Silencer does not mute alert" : "Silencer mutes alert"
                check.addEvent(event, silenceCounts(of: alert, at: flush.startedAt.wall))
            } else if let source = inhibition.table.source(of: alert, at: flush.startedAt.wall) {
                let fingerprint = alerts[source].fingerprint.description
                check.addEvent(
                    "alert inhibited", ["alerting.inhibit_rule.source.fingerprint": .text(fingerprint)])
            } else {
                check.addEvent("alert not inhibited")
            }
            finish(check)
        }
        if kept.count < before.count {
            stage.attributes["alerting.alerts.muted.count"] = .int(before.count - kept.count)
            stage.attributes["alerting.alerts.filtered.count"] = .int(kept.count)
            stage.attributes["alerting.suppressed.reason"] = .text(isBySilences ? "silence" : "inhibition")
        }
        finish(stage)
    }

    private func silenceCounts(of alert: Alert, at moment: Timestamp) -> TraceSpan.Attributes {
        let states = alert.silences.compactMap { silences.slots[Int($0)]?.state(at: moment) }
        let (active, pending) = (states.count { $0 == .active }, states.count { $0 == .pending })
        return [
            "alerting.silences.active.count": .int(active), "alerting.silences.pending.count": .int(pending),
            "alerting.silences.total.count": .int(active + pending),
        ]
    }

    /// Describes the comparison with the notification log.
    mutating func traceDeduplication(_ flush: Flush, _ result: StageResult) {
        guard var stage = stageSpan("notify.DedupStage.Exec", flush, alerts: flush.remaining.count) else {
            return
        }
        stage.attributes["alerting.group.key"] = .text(flush.groupKey)
        if case .pass = result { stage.addEvent("notify.DedupStage.Exec nflog needs update") }
        finish(stage)
    }

    /// The span around all attempts of an integration; the first attempt begins it. nil: tracing is off.
    mutating func attemptsSpan(of notification: Notification, _ flush: Flush, _ cursor: Int) -> TraceContext?
    {
        guard let trace = flushTraces[flush.group] else { return nil }
        if let begun = trace.attemptSpans[cursor] { return begun.context }
        let kind = notification.integration.kind
        let attempts = span(
            "notify.RetryStage.Exec", in: trace.stages.context,
            [
                "alerting.group.name": .text(notification.receiver), "alerting.integration.name": .text(kind),
                "alerting.label.values": .texts([kind]), Self.alertCount: .int(flush.remaining.count),
            ])
        flushTraces[flush.group]?.attemptSpans[cursor] = attempts
        return attempts.context
    }

    mutating func endAttemptsSpan(_ flush: Flush, _ cursor: Int) {
        guard var attempts = flushTraces[flush.group]?.attemptSpans.removeValue(forKey: cursor) else {
            return
        }
        if case .failed(let text) = flush.cursors[cursor].state { attempts.failure = text }
        finish(attempts)
    }

    /// Describes the entry of the notification log that a success writes.
    mutating func traceLogEntry(_ entry: LogEntry, _ flush: Flush, _ cursor: Int) {
        guard var stage = stageSpan("notify.SetNotifiesStage.Exec", flush, alerts: flush.remaining.count)
        else { return }
        endAttemptsSpan(flush, cursor)
        stage.attributes["alerting.group.key"] = .text(flush.groupKey)
        stage.attributes["alerting.alerts.firing.count"] = .int(entry.firing.count)
        stage.attributes["alerting.alerts.resolved.count"] = .int(entry.resolved.count)
        finish(stage)
    }
}
