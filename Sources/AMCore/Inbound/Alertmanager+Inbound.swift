package import AMText

/// The engine's in-memory state for inbound webhooks. The durable state is in the notification log, as
/// *records*: which webhook posted each alert, and the last event for each set of `identified_by` values.
struct Inbound: Sendable {
    var reserve: InboundReserve
    var eviction: InboundEviction
    var warnings = InboundWarnings()
    /// For each request that arrives in pieces, how many alerts were rejected so far for lack of capacity.
    var refused: [RequestID: Int] = [:]

    init(_ limits: Limits) { (reserve, eviction) = (InboundReserve(limits.inbound), InboundEviction(limits)) }
}

extension AlertBatch {
    package init(_ post: InboundPost, now: Timestamp) {
        self.init(alerts: post.alerts, now: now)
        precondition(errors.isEmpty, "an inbound webhook has made an invalid alert")
        (inbound, isOwn) = (post, true)
    }
}

/// Applies the events of inbound webhooks to the alerts, as `InboundPlan` decides.
extension Alertmanager {
    /// Receives the events of one request, or of a piece of it, in order.
    mutating func storeInboundEvents(_ post: InboundPost, _ batch: AlertBatch, _ request: RequestID) {
        var refused = inbound.refused.removeValue(forKey: request) ?? 0
        inbound.reserve.removeEnded(tables, at: now.wall)
        for (event, var posted) in zip(post.events, batch.alerts) {
            makeRoomForAlert()
            // The server has set `endsAt` by its own clock, so that is corrected too. Unless the event is a
            // recovery, it comes from the webhook's `lasts` setting, and so is a timeout.
            posted.times.isTimeout = true
            if let correction = sharing?.time.correction { posted.times.move(by: correction) }
            posted.times.isTimeout = !posted.times.isEndedBySender
            let plan = InboundPlan(event, posted.fingerprint, of: post.webhook, tables, at: now.wall)
            if case .firing = plan.posted,
                !hasCapacity(for: posted, named: event.alert.labels["alertname"] ?? "", batch)
            {
                refused += 1
            } else {
                storeInboundEvent(plan, event, posted, of: post.webhook, batch)
            }
        }
        if heartbeats.hasMatchers { recordBeats(in: batch) }
        guard !batch.isContinued else { return inbound.refused[request] = refused }
        counters.receivedFiring += UInt64(batch.firing)
        counters.receivedResolved += UInt64(batch.resolved)
        for text in post.warnings { warn(text, of: post.webhook) }
        let rejection =
            "a limit on alerts is reached: \(refused) of \(batch.firing) firing alerts were rejected"
        pending.add(.effect(.reply(request, refused == 0 ? .done : .unavailable(rejection))))
    }

    /// Tries to add an alert from the journal or from a peer to the reserve, which is extra capacity beyond
    /// the limits on alerts. Only unresolved alerts of inbound webhooks qualify. Returns whether it was
    /// added.
    mutating func admitToInboundReserve(_ body: AlertBody, _ times: AlertTimes) -> Bool {
        tables.notificationLog.inboundCount > 0 && !times.isEndedBySender
            && tables.notificationLog.origin(of: body.fingerprint) != nil && inbound.reserve.admits(body)
    }

    /// Applies an inbound event that a peer has received: resolves the local alerts that the event ends or
    /// replaces. The peer may not have had these alerts, so it cannot be relied on to resolve them.
    mutating func applyPeerInboundEvent(_ entry: LogEntry) {
        guard entry.key.isInbound, case .inboundState(let state) = LogRecord(entry) else { return }
        let moment = min(entry.timestamp, now.wall)
        for slot in InboundPlan.ended(by: state, postedAt: entry.timestamp, tables, at: now.wall) {
            let stamp = sharing?.stamp(of: slot, forPostAt: moment)
            postResolved(slot, at: moment, adding: state.firing.isEmpty ? [] : [EndAnnotation.replaced])
            if let stamp { sharing?.backdatePost(of: slot, to: stamp) }
        }
    }

    /// Evicts records whose alerts are over, so that `needed` more fit within the limit if possible.
    mutating func evictInboundRecords(toFit needed: Int) {
        let keys = inbound.eviction.choose(toFit: needed, tables, at: now)
        tables.notificationLog.remove(keys)
        if shadow == nil { out.changes += keys.map { Change.dropLogEntry(key: $0) } }
    }

    private mutating func storeInboundEvent(
        _ plan: InboundPlan, _ event: InboundEvent, _ posted: PostedAlert, of webhook: String,
        _ batch: AlertBatch
    ) {
        let (labels, moment) = (event.alert.labels, min(posted.times.updatedAt, now.wall))
        switch plan.posted {
        case .late:
            warn(
                "event_time: a post about \(labels) was ignored, because a newer one came first", of: webhook)
        case .firing:
            let known = tables.alerts.find(posted.fingerprint)
            storeAlert(posted, batch, sharesBytes: false)
            // Write the new `endsAt` to the journal at once. Updates of known alerts are normally written
            // with a delay, but the service would not send this one again after a crash.
            if let known {
                out.changes.append(
                    .refresh([Change.Refresh(slot: known, times: tables.alerts[known].times)]))
            }
        case .resolved(let slot):
            let texts = event.alert.annotations.labels.filter { !$0.value.isEmpty }
            postResolved(slot, at: moment, adding: texts, generatorURL: event.alert.generatorURL)
            inbound.eviction.countEnd()
        case .unknownResolved:
            if !alertLimit.isReached { receive(unknownResolved: posted, batch.body(of: posted).detached) }
        case .nothing: break
        }
        for slot in plan.ended {
            postResolved(slot, at: moment, adding: event.isRecovery ? [] : [EndAnnotation.replaced])
            inbound.eviction.countEnd()
        }
        for record in plan.records { keep(record, beyond: posted.times.endsAt, of: webhook) }
        if let missed = plan.missed {
            warn(
                "the recovery \(labels) resolved no alert, and \(missed) still fires; check identified_by",
                of: webhook)
        }
    }

    private mutating func hasCapacity(for posted: PostedAlert, named name: String, _ batch: AlertBatch)
        -> Bool
    {
        let body = batch.body(of: posted)
        let isNameFree = nameLimit.admits(
            posted.fingerprint, name: name, endsAt: posted.times.endsAt, now: now.wall)
        if isNameFree && !alertLimit.isReached || tables.alerts.find(posted.fingerprint) != nil {
            return true
        }
        if inbound.reserve.admits(body) { return true }
        if !isNameFree { counters.limited[name, default: 0] += 1 }
        return isNameFree && alertLimit.admits(body, at: now.steady)
    }

    private mutating func keep(_ record: LogRecord, beyond end: Timestamp, of webhook: String) {
        let (limits, known) = (options.limits.inbound, tables.notificationLog[record.key])
        if known == nil { evictInboundRecords(toFit: 1) }
        guard known != nil || tables.notificationLog.inboundCount < limits.records else {
            let text =
                "firing alerts have reached the limit of \(limits.records) records, "
                + "so further alerts are resolved only by identical labels"
            return warn(text, of: webhook)
        }
        // If the service only repeats an alert, do not rewrite its record while more than half of the
        // record's lifetime is left.
        if case .inboundAlert = record, let known, LogRecord(known) == record,
            (known.expiresAt - end) * 2 > limits.recordLife
        {
            return
        }
        // Never shorten the expiry. A peer that is down may miss a recovery, and its copy of the alert then
        // fires until the old `endsAt`. If the peer returns before that, it needs this record to resolve the
        // alert.
        let expiry = max(end + limits.recordLife, known?.expiresAt ?? end)
        write(tables.notificationLog.entry(for: record, at: now.wall, life: expiry - now.wall))
    }

    private mutating func warn(_ text: String, of webhook: String) {
        if let line = inbound.warnings.add(text, of: webhook, at: now.steady) { log(line) }
    }
}
