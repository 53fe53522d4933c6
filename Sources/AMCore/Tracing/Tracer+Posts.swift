internal import AMText

/// The spans of posted alerts.
extension Tracer {
    /// Records the spans of routing and grouping a batch of posted alerts.
    /// - Parameter firstNewGroup: Groups with this `Group.number` or a higher one were created for the batch.
    mutating func alertsPosted(
        _ batch: AlertBatch, firstNewGroup: UInt64, _ tables: Tables, at now: Timestamp
    ) {
        guard let parent = batch.trace, parent.isSampled else { return }
        var put = span(
            "provider.mem.Put", in: parent, ["alerting.alerts.count": .int(batch.alerts.count)], at: now)
        put.kind = .producer
        for posted in batch.alerts.prefix(alertLimit) {
            guard let slot = tables.alerts.find(posted.fingerprint) else { continue }
            traceAlert(slot, in: put.context, firstNewGroup: firstNewGroup, tables, at: now)
        }
        finish(put, at: now)
    }

    private mutating func traceAlert(
        _ slot: AlertSlot, in parent: TraceContext, firstNewGroup: UInt64, _ tables: Tables, at now: Timestamp
    ) {
        let labelSet = tables.labels.texts.set(tables.alerts[slot].labels)
        let alert: TraceSpan.Attributes = [
            "alerting.alert.name": .text(labelSet["alertname"] ?? ""),
            "alerting.alert.fingerprint": .text(tables.alerts[slot].fingerprint.description),
        ]
        var routing = span("dispatch.Dispatcher.routeAlert", in: parent, alert, at: now)
        for group in tables.alerts[slot].groups {
            let receiver = TraceSpan.Value.text(tables.route(of: group).receiver.name)
            let groupKey = TraceSpan.Value.text(tables.key(of: group))
            routing.addEvent("dispatching alert to route", ["alerting.route.receiver.name": receiver])
            var grouping = span("dispatch.Dispatcher.groupAlert", in: routing.context, alert, at: now)
            grouping.attributes["alerting.route.receiver.name"] = receiver
            if tables.groups[group].number >= firstNewGroup, tables.groups[group].alerts.first == slot {
                grouping.addEvent(
                    "new AggregationGroup created",
                    [
                        "alerting.aggregation_group.key": groupKey,
                        "alerting.aggregation_group.count": .int(tables.groups.count),
                    ])
            }
            var insertion = span("dispatch.AggregationGroup.insert", in: routing.context, alert, at: now)
            insertion.attributes["alerting.aggregation_group.key"] = groupKey
            finish(insertion, at: now)
            finish(grouping, at: now)
        }
        finish(routing, at: now)
        var inhibiting = span("inhibit.Inhibitor.processAlert", in: parent, alert, at: now)
        for rule in tables.settings.inhibitRules where rule.source.matches(labelSet) {
            inhibiting.addEvent("alert matched rule source", ["alerting.inhibit_rule.name": .text(rule.name)])
            inhibiting.attributes["alerting.inhibit_rule.name"] = .text(rule.name)
        }
        finish(inhibiting, at: now)
    }
}
