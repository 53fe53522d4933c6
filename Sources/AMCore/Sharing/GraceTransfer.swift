import AMGossip
import AMText

/// Fetches the alerts that are in their resolve grace from each peer, once after startup.
///
/// Comparisons leave expired alerts out, because the digests of nodes with different versions or flags would
/// never agree. So the node requests these alerts in *chunks*, in the order of the peer's slots. It repeats
/// an unanswered request with each digest.
struct GraceTransfer: Sendable {
    /// When to stop asking, because the grace of all alerts from before the startup is over.
    private let deadline: SteadyTime
    /// For each peer that has not sent its last chunk, the slot at which its next chunk begins.
    private var cursors: [NodeName: UInt32] = [:]

    /// Returns nil if the node has no resolve grace.
    init?(_ options: EngineOptions, at now: SteadyTime) {
        guard options.resolveGrace > .zero else { return nil }
        deadline = now + max(options.resolveGrace, options.limits.resendWindow)
    }

    mutating func peersChanged(from before: [NodeName], to live: [NodeName]) {
        for name in before where !live.contains(name) { cursors[name] = nil }
        for name in live where !before.contains(name) { cursors[name] = 0 }
    }

    /// The chunk to request from a peer, or nil if there is none.
    func cursor(of name: NodeName, at now: SteadyTime) -> UInt32? { now < deadline ? cursors[name] : nil }

    /// Advances past a chunk. Returns false if it is not the awaited one, as after a repeated request.
    mutating func accept(_ chunk: PeerMessage.GraceChunk, from name: NodeName) -> Bool {
        guard cursors[name] == chunk.start else { return false }
        cursors[name] = chunk.isLast ? nil : chunk.next
        return true
    }
}

extension AlertSharing {
    mutating func requestGraceChunks(from names: [NodeName]) {
        for name in names {
            guard let cursor = graceTransfer?.cursor(of: name, at: now.steady) else { continue }
            var message = header()
            message.graceRequest = cursor
            send(message, to: [name])
        }
    }

    /// The response to a peer's request for the chunk that begins at `start`.
    func graceChunk(from start: UInt32, _ tables: Tables) -> PeerMessage {
        var chunk = PeerMessage.GraceChunk(start: start)
        var packer = RecordPacker(header: plainHeader, size: .max)
        // Include alerts that are about to expire, because the peer's comparison may come too late for them.
        let soon = now.wall + limits.expiryLead
        for slot in tables.alerts.slots.indices.dropFirst(Int(start)) where tables.isInGrace(slot, at: soon) {
            guard packer.bytes < limits.messageBytes else {
                chunk.next = slot.rawValue
                break
            }
            guard let entry = entry(slot), !entry.registers.isEmpty else { continue }
            packer.add(entry, tables.body(of: slot), entry.registers.all, origins)
        }
        if chunk.isLast { chunk.incompleteFor = max(incompleteUntil(tables), now.wall) - now.wall }
        var message = packer.finish().first ?? plainHeader
        message.graceChunk = chunk
        return message
    }

    /// Until when there may be unconfirmed alerts that this node cannot supply, because it lacks or withholds
    /// them.
    private func incompleteUntil(_ tables: Tables) -> Timestamp {
        // All nodes of a new cluster start without a journal, but no receiver waits for a resolution.
        let mayLack =
            tables.gapTracker.mayLackUnconfirmedAlerts(at: now.wall)
            && tables.notificationLog.stored.contains { !$0.openAlerts.isEmpty }
        var end = mayLack ? tables.gapTracker.lacksUnconfirmedAlertsUntil : .zero
        for slot in tables.alerts.slots.indices
        where tables.isInGrace(slot, at: now.wall) && entry(slot)?.registers.isEmpty != false {
            end = max(end, tables.gapTracker.confirmationDeadline(of: tables.alerts[slot].times) ?? end)
        }
        return end
    }
}

extension Tables {
    /// Whether a slot has an alert that is in its resolve grace, or that waits for the flush after it.
    fileprivate func isInGrace(_ slot: AlertSlot, at moment: Timestamp) -> Bool {
        guard let times = alerts.slots[slot]?.times else { return false }
        return times.isResolved(at: moment) && gapTracker.hasResolveGrace(times)
            && !alerts[slot].groups.isEmpty
    }

    /// The hashes of the keys of the groups that have such an alert.
    func keysOfGroupsInGrace(at moment: Timestamp) -> Set<UInt64> {
        guard gapTracker.resolveGrace > .zero else { return [] }
        let found = groups.slots.indices.filter {
            groups.slots[$0]?.alerts.contains { isInGrace($0, at: moment) } == true
        }
        return Set(found.map { TextHash.of(key(of: $0)) })
    }
}
