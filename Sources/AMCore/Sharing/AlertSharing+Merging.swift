import AMGossip
import AMText

/// The change to the engine's tables that results from merging a peer's record of an alert.
struct SharedAlertChange {
    var times: AlertTimes
    /// New details, or nil if they did not change.
    var details: ArraySlice<UInt8>?
}

/// Merges what other AMServer nodes know of alerts. `AlertSharing` defines the terms.
extension AlertSharing {
    /// Handles a message of another AMServer node.
    mutating func mergeAndReply(_ message: PeerMessage, _ reader: AlertReader, isLate: Bool) {
        guard message.from != own else { return }
        updatePeerStatus(message, isLate: isLate)
        if let start = message.graceRequest { actions.append(.sendGraceChunk(from: start, to: message.from)) }
        if let chunk = message.graceChunk {
            guard graceTransfer?.accept(chunk, from: message.from) == true else { return }
            actions.append(.mergeGraceChunk(chunk, message.records, origins: numbers(of: message.names)))
            requestGraceChunks(from: [message.from])
        } else if !message.records.isEmpty {
            actions.append(.merge(message.records, origins: numbers(of: message.names)))
        }
        // A node that is still fetching would request the details of every alert that it lacks. The peer
        // repeats offers that get no response.
        if !message.offers.isEmpty, !isFetching { replyToOffers(of: message, reader) }
        if message.repliedNumber != 0 { queueAcceptedDetails(message, reader) }
        if message.steps > 0, !message.records.isEmpty {
            fetch?.recordProgress(from: message.from, timeoutAt: now.steady + limits.heartbeat)
        }
        if let step = message.fetchStep { return handle(step, of: message, reader) }
        if !message.digest.isEmpty { compare(message.digest, of: message.from, steps: message.steps) }
        if !message.markedBuckets.isEmpty { _ = compare(message, reader) }
        if !message.wanted.isEmpty { reply(to: message, reader) }
    }

    /// Maps node names to their numbers in `OriginTable`. If the table is full, names that no register uses
    /// are evicted. A number is nil if its name still does not fit.
    private mutating func numbers(of names: [NodeName]) -> [UInt16?] {
        let numbers = names.map { origins.number(of: $0) }
        guard numbers.contains(nil) else { return numbers }
        var used = Set(numbers.compactMap { $0 })
        entries.forEach { _, entry in
            guard let entry else { return }
            for register in entry.registers.all { used.insert(register.origin) }
        }
        origins.keep(only: used)
        return names.map { origins.number(of: $0) }
    }

    /// Records the status that another node sent.
    private mutating func updatePeerStatus(_ message: PeerMessage, isLate: Bool) {
        let name = message.from
        if message.isLeaving {
            known[name] = nil
            return
        }
        if known[name] == nil { evictLostPeerIfFull() }
        guard known[name] != nil || known.count < limits.peers else { return }
        known[name, default: PeerKnowledge(at: now.steady)].updateContact(
            wall: isLate ? nil : message.wall, at: Now(wall: time.ownWall, steady: now.steady))
        known[name]?.configuration = message.configuration
        if message.isStatus {
            known[name]?.missingSenders = message.missingSenders.alerts
            known[name]?.via = message.missingSenders.via.map { message.names[$0] }.sorted()
            if !knowsPeerClock, message.digest.isEmpty { compareFirst(with: name) }
        }
        alignClock()
    }

    /// How far the clocks of the other nodes are ahead, in no particular order.
    ///
    /// A peer that restarts under a new name is known under both names for a while, and its clock must not
    /// count twice. So a new peer is left out until all peers with a similar clock have sent another message,
    /// which shows that they are different nodes.
    var otherClocks: [(name: NodeName, ahead: GoDuration)] {
        let all = known.compactMap { name, peer in
            peer.ahead(at: now.steady).map { (name: name, peer: peer, ahead: $0) }
        }
        let counted = all.filter { new in
            !all.contains {
                $0.peer.receivedAt < new.peer.knownSince
                    && ClusterTime.areNear($0.ahead, new.ahead, limits.clockTolerance)
            }
        }
        return counted.map { ($0.name, $0.ahead) }
    }

    /// Determines the time of the cluster, and shifts the timestamps of this node's updates to it. Otherwise
    /// the updates of a node with a wrong clock would always win, or never. The cluster's time is the median
    /// of the known clocks, or the slower one if there are two.
    private mutating func alignClock() {
        let differences = otherClocks.map(\.ahead)
        time.consider(differences)
        let clocks = (differences + [.zero]).sorted()
        let median = clocks[(clocks.count - 1) / 2] - time.correction
        clock.shift = ClusterTime.areNear(median, .zero, .seconds(1)) ? .zero : median
        if !knowsPeerClock {
            knowsPeerClock = true
            let whole = clock.shift + time.correction
            if whole != .zero { restampUnsent(by: whole) }
        }
        now.wall = time.ownWall + time.correction
    }

    /// Moves the stamps of registers that this node has not sent yet to the time of the cluster. Registers
    /// that were sent stay: otherwise two different stamps would stand for the same post.
    /// - Parameter shift: Negative, because only the first peer's clock is known, and the slower of two counts. So
    ///   a restored register stays older than the updates that peers got while this node was down.
    private mutating func restampUnsent(by shift: GoDuration) {
        for slot in entries.indices {
            guard var entry = entries[slot].take() else { continue }
            if !entry.isOwnSent {
                entry.registers.restamp(OriginTable.own, by: shift.nanoseconds, origins)
                if let wall = entry.pending?.stamp.wall {
                    entry.pending?.stamp = HybridStamp(wall: wall &+ shift.nanoseconds)
                }
                entry.detailsAt = HybridStamp(wall: entry.detailsAt.wall &+ shift.nanoseconds)
                entry.updateMarkAndEnd(origins)
            }
            entries[slot] = entry
        }
    }

    // MARK: Records

    /// Converts a received register and advances this node's clock toward its stamp. Returns nil if its
    /// origin did not fit into the `OriginTable`.
    private mutating func receive(_ register: PeerMessage.Register, origins: [UInt16?]) -> AlertRegister? {
        guard let origin = origins[register.origin] else { return nil }
        clock.receive(register.stamp, at: now.wall)
        return AlertRegister(
            origin: origin, stamp: register.stamp, details: register.details, times: register.times,
            followsResolution: register.followsResolution)
    }

    /// Creates the entry for an alert that only other nodes knew. Returns it with the alert's times, or nil
    /// if its `endsAt` has passed and `mayBeExpired` is false.
    mutating func admit(
        _ record: PeerMessage.Record, _ body: AlertBody, origins numbers: [UInt16?], mayBeExpired: Bool
    ) -> (entry: SharedAlert, times: AlertTimes)? {
        let details = AlertRegister.hash(details: body.details)
        var entry = SharedAlert(record.fingerprint, details: details, at: now.steady)
        entry.postedAt = 0
        entry.needsBody = false
        for given in record.registers {
            if let register = receive(given, origins: numbers) { _ = entry.registers.put(register, origins) }
        }
        entry.detailsAt = stamp(of: details, in: record, entry) ?? entry.detailsAt
        entry.updateMarkAndEnd(origins)
        guard let times = entry.registers.effective(pending: nil, origins)?.times,
            mayBeExpired && !times.isEndedBySender || !times.isResolved(at: decisionTime)
        else { return nil }
        return (entry, times)
    }

    /// Merges a record into an alert that is known here. Returns nil if nothing changed.
    /// - Parameter confirmsCopy: Whether the record is known to be no older than a withheld copy.
    mutating func merge(
        _ record: PeerMessage.Record, origins numbers: [UInt16?], into slot: AlertSlot, confirmsCopy: Bool
    ) -> SharedAlertChange? {
        guard record.registers.contains(where: { numbers[$0.origin] != nil }), slot < entries.endIndex,
            var entry = entries[slot].take()
        else { return nil }
        if entry.isWithheld {
            // This node's copy may be outdated and waits for a peer's. Ignore a record that is resolved and
            // older than the last update here: it is about an earlier incident.
            let lastPost = entry.detailsAt
            guard
                confirmsCopy
                    || record.registers.contains(where: { $0.times.endsAt > now.wall || $0.stamp >= lastPost }
                    )
            else {
                entries[slot] = entry
                return nil
            }
            entry.confirm()
        }
        let wasUnknown = entry.registers.isEmpty
        var isNew = false
        var isFromFirstNode = false
        for given in record.registers {
            guard let register = receive(given, origins: numbers), entry.registers.put(register, origins)
            else {
                continue
            }
            isNew = true
            if rank > 0, origins.name(register.origin) == peers.first { isFromFirstNode = true }
            if register.origin != OriginTable.own {
                entry.refreshes = entry.refreshes &+ (entry.refreshes == .max ? 0 : 1)
            }
        }
        // A peer may return a register that this node sent before a crash and then lost. If the unsent update
        // is not newer than that, drop it.
        if let own = entry.registers[OriginTable.own], let pending = entry.pending, pending.stamp <= own.stamp
        {
            entry.pending = nil
        }
        entry.endSupersededPost()
        let effective = entry.registers.effective(pending: entry.pending, origins)
        let isAdopted = effective.map { mergeDetails(of: record, newest: $0.details, into: &entry) } ?? false
        entry.updateMarkAndEnd(origins)
        // Remove the alert from this node's queue if the cluster's first node has sent (announced) the same
        // new or resolved alert. A record from the first node counts as an announcement if this node was
        // waiting for one. It also counts if the alert had no registers yet (`wasUnknown`), because with very
        // many alerts the wait may end while the alert is still queued.
        let isAnnouncement = isFromFirstNode && (announcements.confirm(slot) || wasUnknown)
        let isAnnounced = isAnnouncement && entry.isQueued && peersKnowState(of: entry)
        if isAnnounced { (entry.isQueued, entry.isChanged) = (false, false) }
        entries[slot] = entry
        if isAnnounced, let effective {
            sendSoon(slot, until: effective.times.endsAt, isNews: false, hasNewDetails: true)
        } else if isNew, let effective, entry.pending != nil {
            // Merged with this record, the unsent update may now change whether the alert fires or when it
            // began. If so, send it at once.
            let isNews =
                (effective.times.endsAt > now.wall) != (entry.sharedEndsAt > now.wall)
                || hasUnsharedStart(effective.times, entry)
            if isNews || !entry.isDelayed && !entry.isQueued {
                sendRefresh(slot, until: effective.times.endsAt, isNews: isNews)
            }
        }
        guard let effective, isNew || isAdopted else { return nil }
        return SharedAlertChange(times: effective.times, details: isAdopted ? record.body?.details : nil)
    }

    /// Whether the peers already know what this node's unsent update would report: the alert's start, and
    /// either its resolution or that it is firing.
    private func peersKnowState(of entry: borrowing SharedAlert) -> Bool {
        guard let own = entry.pending?.times,
            let shared = entry.registers.effective(pending: nil, origins)?.times
        else { return false }
        let hasSameEnd = own.endsAt == shared.endsAt || min(own.endsAt, shared.endsAt) > now.wall
        return hasSameEnd && shared.startsAt <= own.startsAt
    }

    /// Whether the peers have a different `startsAt` for a firing alert. That matters because `startsAt`
    /// decides which acknowledgements apply to the alert.
    private func hasUnsharedStart(_ effective: AlertTimes, _ entry: borrowing SharedAlert) -> Bool {
        guard effective.endsAt > now.wall, !effective.hasMovingStart else { return false }
        return entry.registers.effective(pending: nil, origins)?.times.startsAt != effective.startsAt
    }

    /// Returns whether the details of a record replace this node's details.
    /// - Parameter newest: The hash of the details of the newest register.
    private func mergeDetails(
        of record: PeerMessage.Record, newest: UInt64, into entry: inout SharedAlert
    ) -> Bool {
        if let last = entry.registers.all.last, last.details == entry.details {
            entry.confirmDetails(at: last.stamp)
        }
        guard let body = record.body else { return false }
        let details = AlertRegister.hash(details: body.details)
        guard let stamp = stamp(of: details, in: record, entry) else { return false }
        if details == entry.details {
            entry.confirmDetails(at: stamp)
            return false
        }
        // The details that were posted last win. If the stamps are equal, those of the newest register win.
        guard stamp == entry.detailsAt ? details == newest : stamp > entry.detailsAt else { return false }
        entry.adopt(details, postedAt: stamp)
        return true
    }

    /// When the details of a record were last posted, or nil if neither the record nor a register has that
    /// time.
    private func stamp(
        of details: UInt64, in record: PeerMessage.Record, _ entry: borrowing SharedAlert
    ) -> HybridStamp? {
        let registered = entry.registers.all.last { $0.details == details }?.stamp
        let latest = max(currentStamp, entry.registers.newest ?? currentStamp)
        guard let given = record.detailsAt.map({ min($0, latest) }) else { return registered }
        return max(given, registered ?? given)
    }
}

extension PeerMessage {
    /// Whether the message reports the sending node's status. Messages that carry or request records, and
    /// responses to a digest, do not count.
    var isStatus: Bool { records.isEmpty && wanted.isEmpty && markedBuckets.isEmpty && graceChunk == nil }
}
