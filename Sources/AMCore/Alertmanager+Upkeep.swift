internal import AMText

/// Periodic maintenance, journal failures, and graceful shutdown.
extension Alertmanager {
    /// Records that the node is alive, so that after a restart it knows how long it was down. The downtime
    /// matters only for stored alerts, so nothing is written while there are none. The commit of the first
    /// alert includes the time.
    mutating func stayAlive() {
        let next = now.steady + options.limits.aliveInterval
        timers.add(.alive, at: next)
        endUnconfirmedPages()
        guard tables.alerts.count > 0, next > aliveRecordDue || hasRecentTimeout else { return }
        if out.changes.allSatisfy(\.isSilence) { out.changes.append(.alive(now.wall)) }
    }

    /// Whether an alert has expired since the node last recorded that it is alive. Without a new record, a
    /// restarted node would assume that the alert expired while it was down, and treat it as unconfirmed.
    private var hasRecentTimeout: Bool {
        let (end, age) = (now.wall, now.steady - aliveRecordDue + options.limits.maxAliveRecordAge)
        guard age >= options.limits.refreshLag else { return false }
        let begin = end - age
        for slot in tables.alerts.slots.indices {
            if let endsAt = tables.alerts.slots[slot]?.times.endsAt, begin < endsAt, endsAt <= end {
                return true
            }
        }
        return false
    }

    /// Forgets silences and log entries whose retention is over.
    mutating func maintain() {
        timers.add(.maintain, at: now.steady + options.maintenanceInterval)
        counters.silenceMaintenance += 1
        counters.logMaintenance += 1
        collectSilences()
        tables.replacedResolutions.removeExpired(at: now.steady)
        counters.forgetReceivers(except: tables.routes.receiverNames)
        let living = keysInUse()
        let recent = recentEntries
        let expired = tables.notificationLog.collect(now: now.wall, except: living) {
            recent?.contains($0) == true
        }
        for key in shadow?.maintain(except: living, tables, at: now.wall) ?? expired {
            out.changes.append(.dropLogEntry(key: key))
        }
        if options.exportsFiles { pending.add(.effect(.export(snapshot()))) }
    }

    private func keysInUse() -> Set<UInt64> {
        var keys = Set<UInt64>(minimumCapacity: tables.groups.count)
        tables.groups.slots.forEach { _, group in
            if let group, group.keyHash != 0 { keys.insert(group.keyHash) }
        }
        return keys.union(onCall.watches.keyHashes.values).union(heartbeats.keyHashes)
    }

    /// Records that the journal has failed or recovered. On recovery, the whole state is rewritten from
    /// memory.
    ///
    /// On failure, effects stop waiting for the journal. Waiting requests that posted alerts to the API, or
    /// an acknowledgement, still succeed. All others get an error, including those to inbound webhooks.
    mutating func journalChanged(_ failure: String?) {
        journalFailure = failure
        guard let failure else {
            regroup(isWhole: true)
            return writeWholeState()
        }
        for effect in pending.releaseAll() {
            switch effect {
            case .effect(.reply(_, .alerts)), .effect(.reply(_, .inMemory)): emit(effect)
            case .effect(.reply(let request, .silence(let id)))
            where tables.silences[id]?.isAcknowledgement == true:
                out.effects.append(.reply(request, .inMemory(id: id, failure: failure)))
            case .effect(.reply(let request, _)): out.effects.append(.reply(request, .notWritable(failure)))
            default: emit(effect)
            }
        }
    }

    /// Records the stamps that identify the current contents of Alertmanager's files `silences` and `nflog`.
    mutating func writeStamps(_ files: SnapshotFileStamps) {
        stateFiles = files
        out.changes.append(.stateFiles(files))
    }

    /// Shuts the node down gracefully.
    mutating func stop() {
        guard !isStopping else { return }
        isStopping = true
        regroup(isWhole: true)
        writeRefreshes()
        for id in attempts.endAll() { pending.add(.effect(.cancel(id))) }
        out.changes.append(.alive(now.wall))
        if options.exportsFiles { pending.add(.effect(.export(snapshot()))) }
        share(.leave)
        leaveCluster()
    }

    /// Replaces the contents of the journal, and all pending writes, with the current state.
    mutating func writeWholeState() {
        out.changes = [.startOver] + wholeState()
        for group in tables.groups.slots.indices where tables.groups.slots[group] != nil {
            tables.groups[group].writtenHash = 0
        }
        lateWrites = LateWrites()
        pending.markAlertChanges()
    }

    /// The changes that build this state from an empty journal.
    package func wholeState() -> [Change] {
        var all: [Change] = []
        for group in tables.groups.slots.indices where tables.groups.slots[group] != nil {
            all.append(.group(row(of: group)))
        }
        addAlertsAndSilences(to: &all)
        for entry in storedLog.all { all.append(.logEntry(entry)) }
        if tables.alerts.count > 0 { all.append(.gaps(tables.gapTracker.gaps)) }
        all.append(.stateFiles(stateFiles))
        return all
    }

    /// Appends the changes that store all alerts and silences.
    package func addAlertsAndSilences(to all: inout [Change]) {
        tables.alerts.slots.forEach { slot, alert in
            guard let alert else { return }
            let row = AlertRow(
                body: tables.body(of: slot), times: alert.times, groups: groupNumbers(slot))
            all.append(.alert(slot: slot, row))
        }
        for silence in tables.silences.all + tables.silences.expiredIDs.rows { all.append(.silence(silence)) }
    }
}
