internal import AMText

/// Keeps `Alert.silences` up to date as silences are added, changed and forgotten, and as they end.
extension Alertmanager {
    /// Returns the silences that match a new alert, to be stored in `Alert.silences`. The alert's labels must
    /// already be in the engine's scratch buffer, `probe`.
    ///
    /// A silence that ended before the alert began matters in one case: a receiver was notified of the same
    /// labels earlier, and that incident was resolved during the silence without a notification. The new
    /// incident must then notify again.
    mutating func silences(ofNew fingerprint: Fingerprint, _ times: AlertTimes, routes: [Int])
        -> ContiguousArray<SilenceNumber>
    {
        let (list, skippedEnd) = tables.silences.matching(
            probe.run, fingerprint, times, since: min(times.beganAt, times.updatedAt), tables.labels)
        guard skippedEnd > .zero, wasNewAlertNotified(before: skippedEnd, on: routes) else { return list }
        return tables.silences.matching(probe.run, fingerprint, times, since: .zero, tables.labels).list
    }

    /// Rebuilds an alert's list of silences after a second sender gave it an earlier `startsAt`.
    ///
    /// An acknowledgement does not apply to an alert that began after it. Of such acknowledgements, the list
    /// keeps only the one that ended last. With the earlier start, one that was left out may apply after all.
    /// It must then be listed, because its expiry causes a page.
    mutating func listSilencesAfterEarlierStart(of slot: AlertSlot) {
        guard tables.silences.hasAcknowledgement(among: tables.alerts[slot].silences) else { return }
        let alert = tables.alerts[slot]
        let found = tables.silences.matching(
            alert.labels, alert.fingerprint, alert.times, since: .zero, tables.labels)
        tables.alerts[slot].silences = found.list
    }

    private func wasNewAlertNotified(before moment: Timestamp, on routes: [Int]) -> Bool {
        for position in routes {
            let route = tables.routes.entries[position]
            let labels = tables.labels.texts.set(
                router.withGroupLabels(of: position, probe, tables.labels) { LabelRun($0) })
            let key = GroupKey.text(routeKey: route.key, labels: labels)
            for entry in tables.logEntries(of: key, route) where entry.timestamp < moment {
                if entry.firing.contains(AlertHash.hash(of: probe.run, tables.labels.texts)) { return true }
            }
        }
        return false
    }

    /// Adds a silence, and records it in the alerts that it matches.
    /// - Returns: Their slots.
    @discardableResult
    mutating func add(_ silence: Silence) -> [AlertSlot] {
        let number = tables.silences.insert(silence, &tables.labels)
        let matched: [AlertSlot] = SilencedSlots.find(silence, tables.labels, tables.alerts)
        for slot in matched { tables.alerts[slot].silences.append(number) }
        return matched
    }

    /// Replaces a silence by another version of it.
    /// - Returns: The slots of the alerts that it matches, or nil if they were not searched.
    @discardableResult
    mutating func replace(_ silence: Silence) -> [AlertSlot]? {
        guard let (number, before) = tables.silences.replace(silence, &tables.labels) else { return nil }
        let matched = SilencedSlots.find(silence, tables.labels, tables.alerts)
        for slot in Set(SilencedSlots.find(before, tables.labels, tables.alerts)).subtracting(matched)
            .sorted()
        {
            tables.alerts[slot].silences.removeAll { $0 == number }
            sendToOnCall(.alertChanged(slot))
        }
        for slot in matched { tables.alerts[slot].insert(silence: number) }
        return matched
    }

    /// Removes ended silences from `Alert.silences`, so that they cost nothing from now on. If the clock was
    /// set back, restores those that have not ended after all.
    mutating func updateEndedSilences() {
        if now.wall <= tables.silences.endedUpTo {
            for (number, silence) in tables.silences.unmarkEnded(from: now.wall) {
                for slot in SilencedSlots.find(silence, tables.labels, tables.alerts) {
                    tables.alerts[slot].insert(silence: number)
                }
            }
        }
        // Keep ended silences in the lists while notifications wait for the cluster, because a waiting flush
        // needs those that were active when it began.
        guard tables.silences.hasUnmarkedEnd(before: now.wall - options.limits.reviewDelay),
            cluster?.isDelayingNotifications != true
        else { return }
        tables.silences.markEnded(before: now.wall)
        for slot in tables.alerts.slots.indices
        where tables.alerts.slots[slot]?.silences.isEmpty == false {
            if let shorter = tables.silences.shortened(
                tables.alerts[slot].silences, of: tables.alerts[slot].fingerprint, tables.alerts[slot].times)
            {
                tables.alerts[slot].silences = shorter
            }
        }
    }

    /// Forgets the silences whose retention is over.
    mutating func collectSilences() {
        let (deleted, numbers) = tables.silences.collect(
            now: now.wall, retention: options.retention, &tables.labels)
        for silence in deleted { retire(silence) }
        collectExpiredSilenceIDs()
        guard let numbers else { return }
        for slot in tables.alerts.slots.indices
        where tables.alerts.slots[slot]?.silences.isEmpty == false {
            let list = ContiguousArray(tables.alerts[slot].silences.compactMap { numbers[$0] })
            if list != tables.alerts[slot].silences { tables.alerts[slot].silences = list }
        }
        sendToOnCall(.silencesRenumbered(numbers))
        overridesDidChange()
    }

    /// Deletes a silence from the journal after it was removed from the table. In a cluster, its id and times
    /// may stay as a tombstone, by which this node recognizes a peer's outdated copy.
    mutating func retire(_ silence: Silence) {
        guard cluster != nil, let row = tables.silences.expiredIDs.add(silence) else {
            return out.changes.append(.dropSilence(id: silence.id))
        }
        if row != silence { out.changes.append(.silence(row)) }
    }

    mutating func collectExpiredSilenceIDs() {
        let oldest = now.wall - options.retention - options.limits.expiredSilenceIDLife
        for id in tables.silences.expiredIDs.collect(
            endedUpTo: oldest, maxCount: options.limits.expiredSilenceIDs)
        {
            out.changes.append(.dropSilence(id: id))
        }
    }
}

extension Alert {
    /// Adds a silence that matches the alert, unless it is listed.
    /// The list stays sorted.
    fileprivate mutating func insert(silence number: SilenceNumber) {
        let index = silences.firstIndex { $0 >= number } ?? silences.endIndex
        if index == silences.endIndex || silences[index] != number { silences.insert(number, at: index) }
    }
}
