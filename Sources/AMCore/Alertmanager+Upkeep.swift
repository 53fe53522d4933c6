internal import AMText

/// Periodic maintenance, failures of the journal, and the orderly stop.
extension Alertmanager {
    /// Writes that the node is alive, so that the next start knows how long it was down.
    mutating func stayAlive() {
        timers.add(.alive, at: now.steady + options.limits.aliveInterval)
        if out.changes.allSatisfy(\.isSilence) { out.changes.append(.alive(now.wall)) }
    }

    /// Forgets silences and log entries whose retention is over.
    mutating func maintain() {
        timers.add(.maintain, at: now.steady + options.maintenanceInterval)
        counters.silenceMaintenance += 1
        counters.logMaintenance += 1
        for id in silences.collect(now: now.wall, retention: options.retention, &labels) {
            out.changes.append(.dropSilence(id: id))
        }
        for key in notificationLog.collect(now: now.wall, except: keysInUse()) {
            out.changes.append(.dropLogEntry(key: key))
        }
        forgetGoneSilences()
        if options.exportsFiles { pending.add(.effect(.export(snapshot()))) }
    }

    private func keysInUse() -> Set<UInt64> {
        var keys = Set<UInt64>(minimumCapacity: groups.count)
        groups.slots.forEach { _, group in
            if let group, group.keyHash != 0 { keys.insert(group.keyHash) }
        }
        return keys
    }

    /// Removes forgotten silences from the lists that alerts keep.
    private mutating func forgetGoneSilences() {
        for at in 0..<alerts.slots.count {
            guard let list = alerts.slots[at]?.silences, !list.isEmpty,
                list.contains(where: { silences.slots[Int($0)] == nil })
            else { continue }
            alerts.slots[at]?.silences.removeAll { silences.slots[Int($0)] == nil }
        }
    }

    /// Notes that the journal fails, or works again. When it works again, the whole state is written anew
    /// from memory. When it fails, nothing waits for it any more, and silences that are not on disk are
    /// reported as refused.
    mutating func journalChanged(_ failure: String?) {
        journalFailure = failure
        guard failure != nil else {
            regroup(isWhole: true)
            out.changes = [.startOver] + wholeState()
            return
        }
        for effect in pending.releaseAll() {
            switch effect {
            case .effect(.reply(_, .alerts)): perform(effect)
            case .effect(.reply(let request, _)):
                out.effects.append(.reply(request, .unavailable(Self.notWritable)))
            default: perform(effect)
            }
        }
    }

    /// Remembers how the two snapshot files of Alertmanager look now.
    mutating func note(_ files: SnapshotFileStamps) {
        stateFiles = files
        out.changes.append(.stateFiles(files))
    }

    /// Stops the node in order.
    mutating func stop() {
        guard !isStopping else { return }
        isStopping = true
        regroup(isWhole: true)
        writeRefreshes()
        for id in deliveries.keys.sorted() { pending.add(.effect(.cancel(id))) }
        deliveries = [:]
        out.changes.append(.alive(now.wall))
        if options.exportsFiles { pending.add(.effect(.export(snapshot()))) }
        share(.leave)
        leaveCluster()
    }

    /// The changes that build this state from an empty journal.
    package func wholeState() -> [Change] {
        var all: [Change] = []
        for at in 0..<groups.slots.count where groups.slots[at] != nil {
            all.append(.group(row(of: UInt32(at))))
        }
        alerts.slots.forEach { slot, alert in
            guard let alert else { return }
            let row = AlertRow(
                body: body(of: UInt32(slot)), times: alert.times, groups: groupNumbers(UInt32(slot)))
            all.append(.alert(slot: UInt32(slot), row))
        }
        for silence in silences.kept { all.append(.silence(silence)) }
        for entry in notificationLog.all { all.append(.logEntry(entry)) }
        all.append(.stateFiles(stateFiles))
        return all
    }
}
