internal import AMGossip
internal import AMText

/// Merges silences and entries of the notification log that other nodes sent.
extension Alertmanager {
    /// The silences and the notification log as they are now.
    func snapshot() -> ClusterSnapshot {
        var entries = shadow?.peersLog.stored ?? entriesForPeers()
        recentEntries?.extend(&entries)
        return ClusterSnapshot(silences: tables.silences.all, entries: entries)
    }

    /// Returns the notification log, with a later expiry for some entries that still list unresolved alerts.
    /// Peers reject expired entries. But a group that is acknowledged, or in its resolve grace, can go without
    /// repeats for longer than its entries live, and must still send its resolved notification.
    private func entriesForPeers() -> [LogEntry] {
        var entries = tables.notificationLog.stored
        let inGrace = tables.keysOfGroupsInGrace(at: now.wall)
        guard !onCall.watches.isEmpty || !inGrace.isEmpty else { return entries }
        onCall.backdateEscalations(in: &entries, tables)
        let soonest = now.wall + options.limits.owedEntryLife
        for i in entries.indices where entries[i].expiresAt < soonest && !entries[i].openAlerts.isEmpty {
            let key = entries[i].key.groupKey
            if inGrace.contains(TextHash.of(key)) || !onCall.watches.groups(withKey: key).isEmpty {
                entries[i].expiresAt = soonest
            }
        }
        return entries
    }

    /// Merges a message of another node. Its key says what it contains.
    mutating func merge(_ message: [UInt8]) {
        do throws(ClusterCodecError) {
            let part = try ClusterCodec.decodePart(message)
            switch part.key {
            case ClusterCodec.silencesKey:
                merge(silences: try ClusterCodec.decodeSilences(part.data), part.data)
            case ClusterCodec.logKey: merge(entries: try ClusterCodec.decodeLogEntries(part.data), part.data)
            case PeerMessage.key: mergePeerMessage(part.data)
            case ClusterCodec.relayKey: try relay(part.data)
            default: break
            }
        } catch {
            let fields = [LogField("err", error.description)]
            log(LogLine(.warn, "failed to decode a message from a peer", component: "cluster", fields))
        }
    }

    /// Passes silences or log entries on to a node that their sender cannot reach.
    private mutating func relay(_ request: [UInt8]) throws(ClusterCodecError) {
        let (node, message) = try ClusterCodec.decodePart(request)
        let (key, data) = try ClusterCodec.decodePart(message)
        guard let kind = ClusterUpdate.Kind.allCases.first(where: { $0.key == key }) else { return }
        pass(.relay(data, kind: kind, to: node))
    }

    /// Merges the whole state of another node, or of the two snapshot files of Alertmanager.
    /// - Returns: The numbers of silences and log entries that were new or newer.
    @discardableResult
    mutating func mergeState(_ state: PeerState) -> (silences: Int, entries: Int) {
        for key in state.unknownKeys where key != PeerMessage.key {
            let fields = [LogField("key", key)]
            log(LogLine(.warn, "unknown state key", component: "cluster", fields))
        }
        if let failure = state.failure {
            let fields = [LogField("err", failure)]
            log(LogLine(.warn, "merge state", component: "cluster", fields))
        }
        // `merge` forwards the bytes in its second argument to other nodes. A shadow never forwards a full
        // state, so it passes an empty array.
        let silences = merge(silences: state.silences, shadow == nil ? state.silenceBytes : [])
        let entries = merge(entries: state.entries, shadow == nil ? state.entryBytes : [])
        if shadow == nil, tables.gapTracker.awaitsSenders(at: now.wall) {
            forgetEntries(outlivedBy: state.entries)
        }
        shadow?.stateMerged(at: now)
        pass(.merged)
        return (silences, entries)
    }

    /// Merges the content of `silences` and `nflog`, and logs the effect.
    mutating func mergeFiles(_ found: SnapshotImport) {
        for line in found.warnings(known: stateFiles, tables, at: now.wall) { log(line) }
        if let line = found.summary(applied: mergeState(found.state)) { log(line) }
        writeStamps(found.files)
    }

    /// Merges the silences that are new or newer, and forwards the received bytes if there were any.
    /// - Returns: Their number.
    @discardableResult
    mutating func merge(silences records: [SilenceRecord], _ data: [UInt8]) -> Int {
        var (merged, changesOverrides) = (0, false)
        if let newest = records.map(\.updatedAt).max() { pass(.newest(newest)) }
        for record in records {
            let changedAt = tables.silences.lastChange(record.id)
            let before = tables.silences[record.id]
            let matched: [AlertSlot]?
            switch SilenceMerge.decide(record, knownSince: changedAt, now: now.wall) {
            case .known where before == nil:
                if let changedAt { reply(outdated: record, expiredAt: changedAt) }
                continue
            case .known:
                guard let before, SilenceMerge.winsTie(record, against: before) else { continue }
                matched = replace(record.silence())
            case .expired: continue
            case .added where record.endsAt + options.retention <= now.wall: continue
            case .newer where before != nil: matched = replace(record.silence())
            case .added, .newer: matched = add(record.silence())
            }
            if let silence = tables.silences[record.id] {
                if silence.isBroken { counters.silenceCompileErrors += 1 }
                out.changes.append(.silence(silence))
                events?.silenceMerged(silence, isNew: changedAt == nil)
                if options.logLevel <= .debug, cluster != nil, !data.isEmpty {
                    let fields = [LogField("silence", silence.id)]
                    log(LogLine(.debug, "Gossiping new silence", component: "silences", fields))
                }
                sendToOnCall(.silenceChanged(silence, matched: matched))
                if silence.isOverride { changesOverrides = true }
            }
            if let before, before.isOverride {
                if let restored = tables.silences.repairingEdit(of: before) { amend(restored) }
                for copy in tables.silences.copiesFollowingEdit(of: before) { amend(copy) }
                changesOverrides = true
            }
            merged += 1
        }
        if changesOverrides { overridesDidChange() }
        if merged > 0 {
            pass(.forward(data, kind: .silences, subject: records.count == 1 ? records[0].id : nil))
        }
        return merged
    }

    /// Handles a peer's outdated record of a silence that has expired here: publishes an expired version, so
    /// that the peer stops muting. This node only remembers the id and when the silence expired, so the other
    /// fields come from the peer's record.
    private mutating func reply(outdated record: SilenceRecord, expiredAt: Timestamp) {
        guard record.updatedAt < expiredAt, record.endsAt > now.wall else { return }
        var silence = record.silence()
        silence.startsAt = min(silence.startsAt, expiredAt)
        (silence.endsAt, silence.updatedAt) = (expiredAt, expiredAt)
        // Move `expiresAt` into the future, because nodes reject a record whose `expiresAt` has passed.
        silence.expiresAt = now.wall + options.limits.owedEntryLife
        publishWhenWritten(.silence(silence))
    }

    /// Merges the log entries that are new or newer, and forwards the received bytes if there were any.
    /// - Returns: Their number.
    @discardableResult
    mutating func merge(entries: [LogEntry], _ data: [UInt8]) -> Int {
        var (merged, groupsWithResolved) = (0, Set<UInt64>())
        let missedUntil = tables.gapTracker.resumedAt + options.limits.maxUnconfirmedTime
        if let newest = entries.map(\.timestamp).max() { pass(.newest(newest)) }
        for var entry in entries {
            checkCrossing(entry)
            if shadow != nil {
                if observe(entry) { merged += 1 }
            } else if adopt(&entry) {
                events?.entryMerged(entry, tables)
                merged += 1
                if !entry.resolved.isEmpty, entry.timestamp < missedUntil {
                    groupsWithResolved.insert(TextHash.of(entry.key.groupKey))
                }
            } else {
                amendLog(from: entry)
            }
        }
        if merged > 0, entries.contains(where: \.key.isInbound) {
            evictInboundRecords(toFit: 0)
            inbound.reserve.removeEnded(tables, at: now.wall)
        }
        if !groupsWithResolved.isEmpty { resolveAlertsReportedByPeers(inGroups: groupsWithResolved) }
        if merged > 0 {
            pass(.forward(data, kind: .entries, subject: entries.count == 1 ? entries[0].key.text : nil))
        }
        return merged
    }

    /// Stores a peer's log entry if it is newer than the known one. The entry may omit alerts that the
    /// receiver still considers firing, such as muted ones. These alerts are added to the entry first.
    /// - Returns: Whether the entry was stored.
    mutating func adopt(_ entry: inout LogEntry) -> Bool {
        guard LogMerge.isNews(entry, known: tables.notificationLog[entry.key], now: now.wall) else {
            return false
        }
        if inbound.eviction.excludes(entry, tables, at: now.wall) {
            applyPeerInboundEvent(entry)
            return false
        }
        NextEntry.complete(
            ofPeer: &entry, watched: onCall.watches.groups(withKey: entry.key.groupKey), tables)
        let replaced = tables.notificationLog[entry.key]
        guard write(entry, isShared: false) else { return false }
        if let replaced, positionWait > .zero {
            // A delivery may also wait for this node's time slot, or for a retry.
            let life = positionWait + options.limits.maxRetryDelay
            tables.replacedResolutions.add(replaced, at: now.steady, keptFor: life)
        }
        sendToOnCall(.entryMerged(entry.key))
        sendToQueue(about: entry)
        heartbeats.entryMerged(entry, at: now)
        applyPeerInboundEvent(entry)
        return true
    }
}
