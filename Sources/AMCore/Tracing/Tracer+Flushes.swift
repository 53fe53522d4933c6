internal import AMText

/// The spans of a flush that have not ended yet.
struct FlushTrace: Sendable {
    var flush: TraceSpan
    /// The parent of the spans of all stages.
    var stages: TraceSpan
    /// By position of the delivery: the span around all its attempts.
    var attemptSpans: [Int: TraceSpan] = [:]
}

/// The spans of a flush. Each flush is a trace of its own.
extension Tracer {
    private static let alertCount = "alerting.alerts.count"

    mutating func flushBegan(_ flush: Flush, _ tables: Tables, at now: Timestamp) {
        guard let fraction = tables.settings.tracedFraction else { return }
        let context = TraceContext(sampling: fraction, using: &randomSource)
        let count = TraceSpan.Value.int(flush.snapshot.count)
        var whole = TraceSpan("dispatch.AggregationGroup.flush", context, parent: nil, at: now)
        whole.attributes = ["alerting.aggregation_group.key": .text(flush.groupKey), Self.alertCount: count]
        let receiver = tables.route(of: flush.group).receiver.name
        let stages = span(
            "notify.RoutingStage.Exec", in: context,
            ["alerting.notify.receiver.name": .text(receiver), Self.alertCount: count], at: now)
        flushTraces[flush.number] = FlushTrace(flush: whole, stages: stages)
    }

    /// Ends the spans of a flush, also of one that is given up or replaced.
    mutating func flushEnded(_ number: UInt64, hasFailed: Bool = false, at now: Timestamp) {
        guard !flushTraces.isEmpty, var trace = flushTraces.removeValue(forKey: number) else { return }
        for (_, unfinished) in trace.attemptSpans.sorted(by: { $0.key < $1.key }) {
            finish(unfinished, at: now)
        }
        if hasFailed { trace.flush.failure = "notification failed" }
        finish(trace.stages, at: now)
        finish(trace.flush, at: now)
    }

    /// Begins the span of a stage. Returns nil if the flush is not sampled.
    private mutating func stageSpan(_ name: String, _ flush: Flush, alerts: Int, at now: Timestamp)
        -> TraceSpan?
    {
        guard let parent = flushTraces[flush.number]?.stages.context, parent.isSampled else { return nil }
        return span(name, in: parent, [Self.alertCount: .int(alerts)], at: now)
    }

    /// Records the span of a stage that suppresses alerts. `before` has the alerts that entered the stage, as
    /// indices into `flush.snapshot`.
    mutating func stageEnded(
        _ reason: Counters.Suppression, _ flush: Flush, before: [Int], _ tables: Tables, at now: Timestamp
    ) {
        let name =
            switch reason {
            case .inhibition, .silence: "notify.MuteStage.Exec"
            case .activeTimeInterval: "notify.TimeActiveStage.Exec"
            case .muteTimeInterval: "notify.TimeMuteStage.Exec"
            }
        guard var stage = stageSpan(name, flush, alerts: before.count, at: now) else { return }
        if reason == .inhibition || reason == .silence {
            describeMuting(
                in: &stage, flush, before: before, isBySilences: reason == .silence, tables, at: now)
        } else {
            stage.attributes["alerting.route.id"] = .text(
                tables.routes.id(at: tables.groups[flush.group].route))
            stage.attributes["alerting.group.key"] = .text(flush.groupKey)
            let event = reason == .muteTimeInterval ? "muted the alerts" : "not active, removing all alerts"
            if flush.remaining.isEmpty { stage.addEvent("\(name) \(event)") }
        }
        finish(stage, at: now)
    }

    private mutating func describeMuting(
        in stage: inout TraceSpan, _ flush: Flush, before: [Int], isBySilences: Bool, _ tables: Tables,
        at now: Timestamp
    ) {
        let kept = Set(flush.remaining)
        for position in before.prefix(alertLimit) {
            let alert = tables.alerts[flush.snapshot[position].slot]
            var check = span(
                isBySilences ? "silence.Silencer.Mutes" : "inhibit.Inhibitor.Mutes", in: stage.context,
                ["alerting.alert.fingerprint": .text(alert.fingerprint.description)], at: now)
            if isBySilences {
                let event = kept.contains(position) ? "Silencer does not mute alert" : "Silencer mutes alert"
                check.addEvent(event, silenceCounts(of: position, flush, tables))
            } else if let source = tables.inhibitor(
                of: flush.snapshot[position].slot, at: flush.startedAt.wall)
            {
                let fingerprint = tables.alerts[source].fingerprint.description
                check.addEvent(
                    "alert inhibited", ["alerting.inhibit_rule.source.fingerprint": .text(fingerprint)])
            } else {
                check.addEvent("alert not inhibited")
            }
            finish(check, at: now)
        }
        if kept.count < before.count {
            stage.attributes["alerting.alerts.muted.count"] = .int(before.count - kept.count)
            stage.attributes["alerting.alerts.filtered.count"] = .int(kept.count)
            stage.attributes["alerting.suppressed.reason"] = .text(isBySilences ? "silence" : "inhibition")
        }
    }

    /// Counts the silences that mute an alert, and those that will. Acknowledgements mute nothing.
    private func silenceCounts(of position: Int, _ flush: Flush, _ tables: Tables) -> TraceSpan.Attributes {
        let active = flush.silences(muting: position, tables).count
        let pending = tables.alerts[flush.snapshot[position].slot].silences.count { number in
            let silence = tables.silences.slots[taken: number]
            return silence.purpose == .mute && silence.state(at: flush.startedAt.wall) == .pending
        }
        return [
            "alerting.silences.active.count": .int(active), "alerting.silences.pending.count": .int(pending),
            "alerting.silences.total.count": .int(active + pending),
        ]
    }

    /// Records the span of the stage that checks the notification log for whether to notify.
    mutating func deduplicated(_ flush: Flush, needsUpdate: Bool, at now: Timestamp) {
        guard var stage = stageSpan("notify.DedupStage.Exec", flush, alerts: flush.remaining.count, at: now)
        else { return }
        stage.attributes["alerting.group.key"] = .text(flush.groupKey)
        if needsUpdate { stage.addEvent("notify.DedupStage.Exec nflog needs update") }
        finish(stage, at: now)
    }

    /// Returns the context of the span around all attempts of a delivery, or nil if tracing is off. The first
    /// attempt begins that span.
    mutating func attemptBegan(_ notification: Notification, _ flush: Flush, _ i: Int, at now: Timestamp)
        -> TraceContext?
    {
        guard let trace = flushTraces[flush.number] else { return nil }
        if let begun = trace.attemptSpans[i] { return begun.context }
        let kind = notification.integration.kind
        let attempts = span(
            "notify.RetryStage.Exec", in: trace.stages.context,
            [
                "alerting.group.name": .text(notification.receiver), "alerting.integration.name": .text(kind),
                "alerting.label.values": .texts([kind]), Self.alertCount: .int(flush.remaining.count),
            ], at: now)
        flushTraces[flush.number]?.attemptSpans[i] = attempts
        return attempts.context
    }

    mutating func deliveryEnded(_ flush: Flush, _ i: Int, at now: Timestamp) {
        guard var attempts = flushTraces[flush.number]?.attemptSpans.removeValue(forKey: i) else { return }
        // Only the span of each attempt has its error, because it knows which errors may be exported.
        if case .failed = flush.deliveries[i].state { attempts.failure = "notification failed" }
        finish(attempts, at: now)
    }

    /// Records the span of writing the notification log entry after delivery `i` has succeeded.
    mutating func entryWritten(_ entry: LogEntry, _ flush: Flush, _ i: Int, at now: Timestamp) {
        let name = "notify.SetNotifiesStage.Exec"
        guard var stage = stageSpan(name, flush, alerts: flush.remaining.count, at: now) else { return }
        deliveryEnded(flush, i, at: now)
        stage.attributes["alerting.group.key"] = .text(flush.groupKey)
        stage.attributes["alerting.alerts.firing.count"] = .int(entry.firing.count)
        stage.attributes["alerting.alerts.resolved.count"] = .int(entry.resolved.count)
        finish(stage, at: now)
    }
}
