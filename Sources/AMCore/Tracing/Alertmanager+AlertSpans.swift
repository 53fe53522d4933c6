internal import AMText

/// The spans of posted alerts, with Alertmanager's names and attributes. A turn happens at one point in time,
/// so a span that begins and ends within it has no length.
extension Alertmanager {
    /// Begins a span now.
    mutating func span(_ name: String, in parent: TraceContext, _ attributes: TraceSpan.Attributes)
        -> TraceSpan
    {
        var span = TraceSpan(name, parent.child(using: &randomSource), parent: parent, at: now.wall)
        span.attributes = attributes
        return span
    }

    /// Ends a span now, and returns it with the turn if its trace is sampled.
    mutating func finish(_ span: TraceSpan) {
        guard span.context.isSampled else { return }
        var span = span
        span.end = now.wall
        out.spans.append(span)
    }

    /// Describes where the alerts of a batch went. Groups from the number `firstNewGroup` on were made for
    /// them.
    mutating func trace(_ batch: AlertBatch, firstNewGroup: UInt64) {
        guard let parent = batch.trace, parent.isSampled else { return }
        var put = span("provider.mem.Put", in: parent, ["alerting.alerts.count": .int(batch.alerts.count)])
        put.kind = .producer
        for posted in batch.alerts.prefix(options.limits.tracedAlerts) {
            guard let slot = alerts.find(posted.fingerprint) else { continue }
            traceAlert(slot, in: put.context, firstNewGroup: firstNewGroup)
        }
        finish(put)
    }

    private mutating func traceAlert(_ slot: UInt32, in parent: TraceContext, firstNewGroup: UInt64) {
        let labelSet = labels.texts.set(alerts[slot].labels)
        let alert: TraceSpan.Attributes = [
            "alerting.alert.name": .text(labelSet["alertname"] ?? ""),
            "alerting.alert.fingerprint": .text(alerts[slot].fingerprint.description),
        ]
        var routing = span("dispatch.Dispatcher.routeAlert", in: parent, alert)
        for at in alerts[slot].groups {
            let receiver = TraceSpan.Value.text(routes.entries[groups[at].route].receiver.name)
            let groupKey = TraceSpan.Value.text(key(of: groups[at]))
            routing.addEvent("dispatching alert to route", ["alerting.route.receiver.name": receiver])
            var grouping = span("dispatch.Dispatcher.groupAlert", in: routing.context, alert)
            grouping.attributes["alerting.route.receiver.name"] = receiver
            if groups[at].number >= firstNewGroup, groups[at].alerts.first == slot {
                grouping.addEvent(
                    "new AggregationGroup created",
                    [
                        "alerting.aggregation_group.key": groupKey,
                        "alerting.aggregation_group.count": .int(groups.count),
                    ])
            }
            var insertion = span("dispatch.AggregationGroup.insert", in: routing.context, alert)
            insertion.attributes["alerting.aggregation_group.key"] = groupKey
            finish(insertion)
            finish(grouping)
        }
        finish(routing)
        var inhibiting = span("inhibit.Inhibitor.processAlert", in: parent, alert)
        for rule in settings.inhibitRules where rule.source.matches(labelSet) {
            inhibiting.addEvent("alert matched rule source", ["alerting.inhibit_rule.name": .text(rule.name)])
            inhibiting.attributes["alerting.inhibit_rule.name"] = .text(rule.name)
        }
        finish(inhibiting)
    }
}
