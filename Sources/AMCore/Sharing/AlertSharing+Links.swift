import AMGossip
import AMText

/// Sends records no faster than the link to each peer carries them (`PeerLink`). All other messages are sent
/// at once.
extension AlertSharing {
    mutating func sendWritten(_ batch: RecordBatch, _ reader: AlertReader) {
        switch batch {
        case .forAllPeers(let messages): sendOrQueue(messages, reader)
        case .forPeer(let name, let message, let ticket): depart(message, ticket, to: [name])
        }
    }

    /// Sends each message to the peers whose window has room for it, and queues its alerts for the others.
    mutating func sendOrQueue(_ messages: [PeerMessage], _ reader: AlertReader) {
        for message in messages {
            let bytes = min(message.records.reduce(0) { $0 + PeerMessage.size(of: $1) }, limits.messageBytes)
            let free = peers.filter { name in
                links[name].map { $0.sentBytes + bytes <= $0.window.size } == true
            }
            if !free.isEmpty { depart(message, reserve(bytes, for: free, isAnswer: false), to: free) }
            for name in peers where !free.contains(name) {
                for record in message.records {
                    guard let slot = reader.alerts.find(record.fingerprint) else { continue }
                    let isEnd = entry(slot)?.isCompared(at: decisionTime) == false
                    links[name]?.add(slot, record.body == nil ? .refresh : isEnd ? .end : .change)
                }
                sendQueued(to: name, reader)
            }
        }
    }

    /// Sends one peer the registers, labels and details of alerts.
    mutating func sendRecords(of slots: [AlertSlot], to name: NodeName, _ reader: AlertReader) {
        for slot in slots { links[name]?.add(slot, .answer) }
        sendQueued(to: name, reader)
    }

    /// Sends the times of the alerts whose messages have failed. Call it periodically and not at the failure,
    /// because a peer may refuse every connection.
    mutating func resendLost(_ reader: AlertReader) {
        for name in peers {
            links[name]?.queueLost()
            sendQueued(to: name, reader)
        }
    }

    /// Fills the window of a peer from its queues, and tells it if a step of its fetch is over.
    mutating func sendQueued(to name: NodeName, _ reader: AlertReader) {
        for priority in PeerLink.Priority.allCases {
            while hasRoom(for: priority, name) { sendNextMessage(priority, to: name, reader) }
        }
        guard let step = links[name]?.takeEndedFetchStep() else { return }
        var message = header()
        message.fetchStep = step
        send(message, to: [name])
    }

    /// Whether alerts of this priority wait and may leave. Refreshes pass the messages that wait for the disk,
    /// so that a slow disk does not make the peer believe that alerts have ended.
    private func hasRoom(for priority: PeerLink.Priority, _ name: NodeName) -> Bool {
        guard let link = links[name], link.hasQueued(priority) else { return false }
        return link.sentBytes + (priority == .refresh ? 0 : link.unwrittenBytes) < link.window.size
    }

    private mutating func sendNextMessage(
        _ priority: PeerLink.Priority, to name: NodeName, _ reader: AlertReader
    ) {
        let size = min(limits.messageBytes, links[name]?.window.size ?? .max)
        var header = plainHeader
        if priority == .answer { header.steps = 1 }
        var packer = RecordPacker(header: header, size: size)
        while packer.bytes < size, let slot = links[name]?.takeNext(priority) {
            // Skip a refresh if a later change waits for the disk, because that change is sent too.
            guard let entry = entry(slot), priority != .refresh || entry.batch <= lastSentBatch else {
                continue
            }
            let hasBody = priority != .refresh
            let registers =
                priority == .answer ? entry.registers.all[...] : entry.registersToAnnounce(withBody: hasBody)
            guard !registers.isEmpty else { continue }
            packer.add(entry, hasBody ? reader.body(of: slot) : nil, registers, origins)
            entries[taken: slot].isOwnSent = true
        }
        let bytes = packer.bytes
        let messages = packer.finish()
        for message in messages {
            let ticket = reserve(bytes / messages.count, for: [name], isAnswer: priority == .answer)
            if priority == .refresh {
                depart(message, ticket, to: [name])
            } else {
                sendWhenWritten(.forPeer(name, message, ticket: ticket))
            }
        }
    }

    /// Counts a message against the windows of peers, and returns its ticket.
    private mutating func reserve(_ bytes: Int, for names: [NodeName], isAnswer: Bool) -> UInt64 {
        lastTicket += 1
        for name in names { links[name]?.reserve(lastTicket, bytes: bytes, isAnswer: isAnswer) }
        return lastTicket
    }

    /// Sends a message with the current time. After a wait for the disk, its old time would look like a wrong
    /// clock.
    private mutating func depart(_ message: PeerMessage, _ ticket: UInt64, to names: [NodeName]) {
        var message = message
        message.wall = time.ownWall
        message.isLeaving = shutdown != nil
        let alerts = message.records.map(\.fingerprint)
        for name in names { links[name]?.recordDeparture(ticket, alerts: alerts, at: now.steady) }
        actions.append(.send(message, to: names, ticket: ticket))
    }
}
