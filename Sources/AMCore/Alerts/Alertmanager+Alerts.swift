internal import AMText

/// Alerts are received, stored and removed.
extension Alertmanager {
    /// Receives the alerts of one request, or of a piece of it, in order.
    mutating func storeAlerts(_ batch: AlertBatch, _ request: RequestID) {
        let firstNewGroup = tables.groups.nextNumber
        let known = tables.alerts.count(among: batch.alerts)
        // The history event of a new alert refers to the request's buffer until the event is written. If most
        // of that buffer is other alerts, the event gets a copy, so that the buffer can be freed.
        let sharesBytes = batch.isMostlyNew(knowing: known) && options.perAlertnameLimit == 0
        let correction = clockCorrection
        for var posted in batch.alerts {
            if correction != .zero { posted.times.move(by: correction) }
            storeAlert(posted, batch, sharesBytes: sharesBytes)
        }
        if heartbeats.hasMatchers { recordBeats(in: batch) }
        if batch.trace != nil {
            tracer.alertsPosted(batch, firstNewGroup: firstNewGroup, tables, at: now.wall)
        }
        guard !batch.isContinued else { return }
        counters.receivedFiring += UInt64(batch.firing)
        counters.receivedResolved += UInt64(batch.resolved)
        counters.invalid += UInt64(batch.errors.count)
        for line in batch.log { log(line) }
        if let line = invalidAlerts.line(about: batch.errors, at: now.steady) { log(line) }
        let reply = Effect.reply(request, .alerts(rejections: batch.errors))
        // Reply at once if all new and resolved alerts are on disk. Mere repeats do not wait for the disk.
        guard pending.hasUnwrittenAlertChanges else { return out.effects.append(reply) }
        pending.add(batch.willBeRepeated ? .replyToRepeatingSender(reply) : .effect(reply))
    }

    /// - Parameter sharesBytes: Whether the journal change and the event of a new alert may refer to the
    ///   batch's bytes, instead of copying them.
    mutating func storeAlert(_ posted: PostedAlert, _ batch: AlertBatch, sharesBytes: Bool = true) {
        if alertLimit.isReached, !batch.isOwn, tables.alerts.find(posted.fingerprint) == nil {
            makeRoomForAlert()
            guard alertLimit.admits(batch.body(of: posted), at: now.steady) else { return }
        }
        guard isAdmitted(posted, batch) else { return }
        if options.logLevel <= .debug { logArrival(of: posted, batch) }
        counters.dispatched += 1
        counters.inhibitorFed += 1
        var posted = posted
        let known = tables.alerts.find(posted.fingerprint)
        // Scene: `the alert of a missing heartbeat is from no rule evaluator`
        posted.times.isFromRuleEvaluator =
            !batch.isOwn
            && RuleEvaluator.isSender(
                of: posted.times, over: known.map { tables.alerts[$0].times }, body: batch.body(of: posted))
        if let slot = known {
            receiveAgain(posted, batch, slot)
            if options.events == .all { events?.alertGrouped(slot, tables) }
        } else {
            let body = batch.body(of: posted)
            receive(posted, sharesBytes && !alertLimit.isReached ? body : body.detached)
        }
    }

    private mutating func logArrival(of posted: PostedAlert, _ batch: AlertBatch) {
        let name = batch.body(of: posted).withAlertname { String(decoding: $0, as: UTF8.self) }
        let alert = AlertText.identifying(
            name, posted.fingerprint, isResolved: posted.times.isResolved(at: now.wall))
        log(LogLine(.debug, "Received alert", component: "dispatcher", [LogField("alert", alert)]))
    }

    private mutating func isAdmitted(_ posted: PostedAlert, _ batch: AlertBatch) -> Bool {
        guard options.perAlertnameLimit > 0, !batch.isOwn else { return true }
        let name = batch.body(of: posted).labelSet["alertname"] ?? ""
        if nameLimit.admits(posted.fingerprint, name: name, endsAt: posted.times.endsAt, now: now.wall) {
            return true
        }
        counters.limited[name, default: 0] += 1
        let fields = [LogField("alertname", name), LogField("err", "alert limited")]
        log(LogLine(.warn, "error on set alert", component: "provider", fields))
        return false
    }

    /// Receives an alert that is not in the table.
    private mutating func receive(_ posted: PostedAlert, _ body: AlertBody) {
        let slot = insert(posted.fingerprint, body, posted.times)
        let stored: Alert = tables.alerts[slot]
        sharing?.add(stored, in: slot)
    }

    /// Receives a resolved alert that is not in the table. The alert is shared with the peers. It joins a
    /// group only if a receiver of that group was paged for it and still waits for the resolution.
    mutating func receive(unknownResolved posted: PostedAlert, _ body: AlertBody) {
        let slot = store(posted.fingerprint, body, posted.times).slot
        if rejoin(slot, isResolvedAgain: true) {
            events?.add(.alertCreated(EventAlert(posted.fingerprint, body, posted.times)))
        }
        out.changes.append(
            .alert(slot: slot, AlertRow(body: body, times: posted.times, groups: groupNumbers(slot))))
        let stored: Alert = tables.alerts[slot]
        sharing?.add(stored, in: slot)
    }

    /// Adds an alert that is not in the table, and adds it to its groups.
    mutating func insert(_ fingerprint: Fingerprint, _ body: AlertBody, _ times: AlertTimes) -> AlertSlot {
        let (slot, matched) = store(fingerprint, body, times)
        for route in matched { join(slot, route) }
        out.changes.append(
            .alert(slot: slot, AlertRow(body: body, times: times, groups: groupNumbers(slot))))
        pending.markAlertChanges()
        events?.add(.alertCreated(EventAlert(fingerprint, body, times)))
        if options.events == .all { events?.alertGrouped(slot, tables) }
        return slot
    }

    /// Puts an alert into the table and the indexes, at a free slot unless it had one before a restart.
    /// Afterwards `probe` contains its labels.
    mutating func store(
        _ fingerprint: Fingerprint, _ body: AlertBody, _ times: AlertTimes, in former: AlertSlot? = nil
    ) -> (slot: AlertSlot, routes: [Int]) {
        let content = content(body.bytes.withUnsafeBytes { tables.labels.retain(body: $0) }, body.details)
        probe.load(content.labels)
        let matched = router.match(probe, tables.labels)
        let listed = silences(ofNew: fingerprint, times, routes: matched)
        let slot = tables.alerts.insert(
            Alert(
                fingerprint: fingerprint, content: content, times: times,
                routeSet: tables.routeSets.number(matched), silences: listed), in: former)
        tables.inhibition.add(&tables.alerts[slot], slot: slot, probe, tables.labels)
        tables.labels.addSlot(slot: slot, run: probe.run)
        alertLimit.add(body, in: slot)
        shadow?.alertStored(slot, tables)
        return (slot, matched)
    }

    /// Receives an alert that is already in the table.
    private mutating func receiveAgain(_ posted: PostedAlert, _ batch: AlertBatch, _ slot: AlertSlot) {
        let old = tables.alerts[slot].times
        // An alert accepted later counts as the later one, even if the clocks of the threads that read them
        // disagree.
        var received = posted.times
        received.updatedAt = max(received.updatedAt, old.updatedAt)
        if onCall.hasAcknowledgements, posted.times.hasMadeUpStart,
            tables.silences.hasAcknowledgement(among: tables.alerts[slot].silences)
        {
            received.settleStart(after: old, now: now.wall)
        }
        var (times, keepsNewDetails) = AlertMerge.received(received, over: old, now: now.wall)
        if tables.life(of: slot, at: now.wall) == .unconfirmed { confirm(slot, by: received, &times) }
        let details = batch.bytes[(posted.bodyStart + posted.detailsOffset)..<posted.bodyEnd]
        let patch = keepsNewDetails ? tables.alerts.patch(slot, to: details) : nil
        let hasOthers = patch != nil
        if let effective = sharing?.post(
            slot, times, receivedAt: posted.times.updatedAt, details: hasOthers ? details : nil)
        {
            times = effective
        }
        let joins = setTimes(slot, times)
        if tables.gapTracker.mayBeFirstPost(times, after: old, at: now.wall) {
            for group in tables.alerts[slot].groups {
                restartTimerAtFirstPost(of: slot, startsAt: posted.times.startsAt, in: group)
            }
        }
        if let patch { setDetails(slot, details, patch) }
        writeTimes(slot, old: old, joins: joins, mayLag: posted.willBeRepeated && !batch.isOwn)
        if sharing != nil {
            let hasChangedState = times.isOtherState(than: old, at: now.wall)
            // An earlier start is more than a repeat, because peers use the start to decide whether an
            // acknowledgement covers the alert.
            let isNews = joins || hasChangedState || times.startsAt < old.startsAt
            sharing?.sendSoon(slot, until: times.endsAt, isNews: isNews, hasNewDetails: hasOthers)
        }
    }

    /// Sets the times of a stored alert. A resolved alert may have left its groups. It rejoins a group if it
    /// fires again, or if that group has yet to send its resolved notification.
    /// - Returns: Whether the alert rejoined a group.
    mutating func setTimes(_ slot: AlertSlot, _ times: AlertTimes) -> Bool {
        let old = tables.alerts[slot].times
        let (wasResolved, isResolved) = (old.isResolved(at: now.wall), times.isResolved(at: now.wall))
        if wasResolved || isResolved { events?.alertWillChange(slot, to: times, tables, at: now.wall) }
        tables.alerts[slot].times = times
        if wasResolved, !isResolved { alertLimit.setLeaving(false, slot) }
        // With an earlier start, an acknowledgement may now cover the alert.
        if times.beganAt < old.beganAt { listSilencesAfterEarlierStart(of: slot) }
        if times.isOtherState(than: old, at: now.wall) || times.beganAt < old.beganAt {
            sendToOnCall(.alertChanged(slot))
        }
        if isResolved, !wasResolved { sharing?.updateEndedEarly(of: slot, insteadOf: old.endsAt) }
        if isResolved, options.perAlertnameLimit > 0 {
            let name = tables.labels.texts.value(of: "alertname", in: tables.alerts[slot].labels)
            nameLimit.end(tables.alerts[slot].fingerprint, name: name, at: times.endsAt)
        }
        if !tables.alerts[slot].inhibits.isEmpty { tables.inhibition.refresh(tables.alerts[slot]) }
        let routeCount = tables.routeSets.lists[Int(tables.alerts[slot].routeSet)].count
        return tables.alerts[slot].groups.count < routeCount
            && rejoin(slot, isResolvedAgain: wasResolved && isResolved)
    }

    /// Replaces the annotations and the generator URL of an alert. `writeTimes` must follow.
    mutating func setDetails(_ slot: AlertSlot, _ details: ArraySlice<UInt8>, _ patch: DetailsPatch) {
        lateWrites.add(patch, of: slot)
        let content = content(tables.alerts.labels(of: slot), details)
        tables.alerts.setContent(content, of: slot)
        events?.detailsChanged(slot, tables)
    }

    private mutating func content(_ run: some Collection<UInt64>, _ details: ArraySlice<UInt8>)
        -> AlertContent
    {
        let alertname = detailsEncoder.alertname(in: run, tables.labels.texts)
        return details.withUnsafeBytes {
            detailsEncoder.content(labels: run, details: $0, alertname: alertname)
        }
    }

    /// Adds an alert to those groups of its routes that do not contain it, and returns whether it joined any.
    private mutating func rejoin(_ slot: AlertSlot, isResolvedAgain: Bool) -> Bool {
        probe.load(tables.alerts[slot].labels)
        var joined = false
        for route in tables.routeSets.lists[Int(tables.alerts[slot].routeSet)] {
            if let known = probedGroup(of: route), tables.alerts[slot].groups.contains(known) { continue }
            if isResolvedAgain, !returnsToGroup(slot, on: route) { continue }
            join(slot, route)
            joined = true
        }
        return joined
    }

    /// Numbers of the groups that contain an alert. In ascending order.
    func groupNumbers(_ slot: AlertSlot) -> [UInt64] {
        let groups = tables.alerts[slot].groups
        if groups.count == 1 { return [tables.groups[groups[0]].number] }
        return groups.map { tables.groups[$0].number }.sorted()
    }

    /// Removes resolved alerts that no group or flush contains, a limited number in each turn.
    mutating func collectAlerts() {
        let pause = collectSlice() ? options.alertGCInterval : options.limits.slicePause
        timers.add(.collectAlerts, at: now.steady + pause)
    }

    /// Removes the next batch of unneeded alerts, and returns whether the search has reached the end of the
    /// table.
    mutating func collectSlice() -> Bool {
        guard regrouping == nil else { return false }
        if collectFrom == .lowest {
            nameLimit.sweep(now: now.wall)
            if tables.gapTracker.resumedAt + tables.gapTracker.maxUnconfirmedTime < now.wall {
                logByAlert = LogByAlert()
            }
            counters.forgetLimitedNames(except: nameLimit.has)
            if cluster?.failed.count ?? 0 > 0 { sharing?.markPeerMissing() }
        }
        var gone: [(slot: AlertSlot, alert: Alert)] = []
        let flushed = tables.flushedSlots
        while collectFrom < tables.alerts.slots.endIndex, gone.count < slice {
            let slot = collectFrom
            if !flushed.contains(slot), let alert = removableAlert(slot) { gone.append((slot, alert)) }
            collectFrom = slot.advanced(by: 1)
        }
        let isComplete = collectFrom >= tables.alerts.slots.endIndex
        if isComplete { collectFrom = .lowest }
        resolvedAlerts.forget(gone.lazy.map(\.slot))
        guard !gone.isEmpty else { return isComplete }
        lateWrites.writeDetails(tables.alerts, to: &out.changes)
        // Reset the encoder, which would otherwise keep the annotations of alerting rules that no longer
        // fire.
        detailsEncoder = DetailsEncoder()
        tables.labels.removeSlots(gone.map(\.alert.labels), dropped: Set(gone.map(\.slot)))
        for (slot, alert) in gone {
            alertLimit.remove(alert, in: slot, tables.labels.texts)
            inbound.reserve.remove(alert.fingerprint)
            tables.inhibition.remove(alert)
            tables.labels.release(alert.labels)
            tables.alerts.remove(slot)
            sharing?.forget(slot)
            out.changes.append(.dropAlert(slot: slot))
        }
        return isComplete
    }

    /// Returns the alert in a slot if it is resolved and no group, silence or peer needs it. When the limit
    /// on all alerts is reached, space for new alerts takes priority over silences and peers.
    private func removableAlert(_ slot: AlertSlot) -> Alert? {
        guard tables.alerts.slots[slot] != nil, tables.alerts[slot].groups.isEmpty,
            tables.alerts[slot].times.isResolved(at: now.wall),
            alertLimit.isReached
                || sharing?.isNeeded(slot, tables.alerts[slot].times, retention: options.retention) != true
                    && !onCall.countsFromEnd(of: tables.alerts[slot], tables)
                    && !mayBeRepeated(tables.alerts[slot].times),
            !tables.isRecentPage(slot, at: now.wall)
        else { return nil }
        return tables.alerts[slot]
    }

    /// Whether the sender may still repeat a resolved alert, as Prometheus does for 15 minutes. If the alert
    /// were removed meanwhile, the next repeat would look like a new alert, and its group would report it as
    /// resolved a second time.
    private func mayBeRepeated(_ times: AlertTimes) -> Bool {
        times.isEndedBySender
            && now.wall - times.updatedAt < min(options.limits.resolvedResendWait, options.retention)
    }
}
