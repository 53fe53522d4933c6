import AMGossip
import AMText

/// Sends alerts to the other AMServer nodes.
extension AlertSharing {
    /// Schedules the next batch. After a full batch, the pause is shorter than usual. Otherwise, if too many
    /// batches wait for the disk, it is longer.
    mutating func scheduleBatch(afterFull: Bool = false) {
        guard sendAt == nil, !outbox.isEmpty else { return }
        let usual = isBlocked ? limits.sweepSpacing : limits.batchInterval
        let pause = afterFull ? limits.fullBatchInterval : usual
        sendAt = max(now.steady, sentAt.map { $0 + pause } ?? now.steady)
    }

    mutating func sendBatch(_ reader: AlertReader) {
        sendAt = nil
        sentAt = now.steady
        // A change is sent only once it is on disk. A refresh only extends `endsAt`, and is sent at once, so
        // that a slow disk does not make the peers believe that the alert ended. Losing the refresh in a
        // crash is harmless, because the restarted node waits for senders to repeat their alerts. A refresh
        // waits only if an earlier change of the same alert is still waiting for the disk.
        var changes = RecordPacker(header: plainHeader, size: limits.messageBytes)
        var refreshes = RecordPacker(header: plainHeader, size: limits.messageBytes)
        let maxBatchBytes = limits.batchMessages * limits.messageBytes
        let isBlocked = isBlocked
        var remaining: ArraySlice<AlertSlot> = []
        while changes.bytes + refreshes.bytes < maxBatchBytes, let slot = outbox.popFirst() {
            // Skip an alert that was removed, or withheld as possibly outdated, since it was queued.
            guard entries[slot]?.isWithheld == false, var entry = entries[slot].take() else {
                continue
            }
            let hasBody = entry.needsBody && entry.isChanged
            let mustWaitForDisk = entry.isChanged || hasBody || entry.batch > lastSentBatch
            // There is something to send if this node has an unsent update (`pending`). There is also if the
            // update's times were sent earlier, but its labels and details are due now.
            let isWanted = entry.isQueued && (entry.pending != nil || hasBody)
            if isWanted, mustWaitForDisk, isBlocked {
                remaining.append(slot)
            } else {
                entry.isQueued = false
                entry.isChanged = false
            }
            if isWanted, !entry.isQueued {
                entry.sendPending(origins)
                let registers = entry.registersToAnnounce(withBody: hasBody)
                let body = hasBody ? reader.body(of: slot) : nil
                if mustWaitForDisk {
                    entry.batch = lastBatch + 1
                    changes.add(entry, body, registers, origins)
                } else {
                    refreshes.add(entry, body, registers, origins)
                }
                if hasBody { entry.needsBody = false }
                entry.isOwnSent = true
            }
            entries[slot] = entry
        }
        for fingerprint in changes.tooLong + refreshes.tooLong {
            let message =
                "an alert is too large to be shared, so it reaches only the nodes that it is posted to"
            actions.append(
                .log(
                    LogLine(.warn, message, component: "cluster", [LogField("fingerprint", "\(fingerprint)")])
                ))
        }
        let isFull = !outbox.isEmpty
        if !isFull || !remaining.isEmpty { outbox = remaining + outbox }
        sendOrQueue(refreshes.finish(), reader)
        let changed = changes.finish()
        if !changed.isEmpty { sendWhenWritten(.forAllPeers(changed)) }
        scheduleBatch(afterFull: isFull)
    }

    mutating func send(_ message: PeerMessage, to names: [NodeName]) {
        if !names.isEmpty { actions.append(.send(message, to: names)) }
    }

    /// Sends a batch when this node's changes are on disk, so that no node receives an update that is not on
    /// disk here.
    mutating func sendWhenWritten(_ batch: RecordBatch) {
        lastBatch += 1
        actions.append(.sendWhenWritten(batch))
    }

    /// Creates a message that only identifies this node and gives the time of its clock.
    var plainHeader: PeerMessage {
        var message = PeerMessage(from: own)
        message.configuration = configuration
        message.installation = installation.id
        message.wall = time.ownWall
        message.isLeaving = shutdown != nil
        return message
    }

    /// Creates a message with the status of this node.
    func header() -> PeerMessage {
        var message = plainHeader
        if missingSenders > 0 {
            message.names = missingSendersVia
            message.missingSenders = PeerMessage.MissingSenders(
                alerts: missingSenders, via: Array(missingSendersVia.indices))
        }
        return message
    }
}
