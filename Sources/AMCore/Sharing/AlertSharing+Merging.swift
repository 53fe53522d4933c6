import AMGossip
import AMText

/// What follows for the engine's tables from merging what another node knows of an alert.
struct SharedAlertChange {
    var times: AlertTimes
    /// New details; nil: they did not change.
    var details: ArraySlice<UInt8>?
}

/// Merges what other AMServer nodes know of alerts.
extension AlertSharing {
    /// Handles a message of another AMServer node.
    mutating func take(_ message: PeerMessage, _ reader: AlertReader, isLate: Bool) {
        guard message.from != own else { return }
        noteStatus(message, isLate: isLate)
        if !message.records.isEmpty {
            let origins = numbers(of: message.names)
            for record in message.records { actions.append(.merge(record, origins: origins)) }
        }
        if !message.digest.isEmpty { compare(message.digest, of: message.from, steps: message.steps) }
        if !message.markedBuckets.isEmpty { compare(message, reader) }
        if !message.wanted.isEmpty {
            answer(message.wanted, of: message.from, steps: message.steps, reader)
        }
    }

    /// The numbers of nodes. If there is no room, names that no register uses are removed. nil: there is no
    /// room even so.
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

    /// Notes the status that another node sent.
    private mutating func noteStatus(_ message: PeerMessage, isLate: Bool) {
        let name = message.from
        if message.isLeaving {
            known[name] = nil
            return
        }
        if known[name] == nil { makeRoomForPeer() }
        guard known[name] != nil || known.count < limits.peers else { return }
        known[name, default: PeerKnowledge(at: now.steady)].noteMessage(
            wall: isLate ? nil : message.wall, at: Now(wall: time.ownWall, steady: now.steady))
        known[name]?.configuration = message.configuration
        if message.isStatus {
            known[name]?.missingSenders = message.missingSenders.alerts
            known[name]?.via = message.missingSenders.via.map { message.names[$0] }.sorted()
        }
        alignClock()
    }

    /// Determines the time of the cluster and adjusts this node's stamps to it. Otherwise the changes of a
    /// node with a wrong clock would always win, or never. Of the known clocks the median counts, of two the
    /// slower one.
    private mutating func alignClock() {
        let differences = known.values.compactMap { $0.ahead(at: now.steady) }
        time.consider(differences)
        let clocks = (differences + [.zero]).sorted()
        let median = clocks[(clocks.count - 1) / 2] - time.correction
        clock.shift = ClusterTime.areNear(median, .zero, .seconds(1)) ? .zero : median
        if !isAligned {
            isAligned = true
            let whole = clock.shift + time.correction
            if whole != .zero { restampUnsent(by: whole) }
        }
        now.wall = time.ownWall + time.correction
    }

    /// Moves the stamps of registers that this node has not sent yet to the time of the cluster. Registers
    /// that were sent stay: otherwise two different stamps would stand for the same post.
    private mutating func restampUnsent(by shift: GoDuration) {
        for slot in 0..<entries.count {
            guard var entry = entries[slot].take() else { continue }
            // Restored registers must not become older than what happened while this node was down.
            if !entry.isOwnSent, !entry.isRestored || shift < .zero {
                entry.registers.restamp(OriginTable.own, by: shift.nanoseconds, origins)
                if let wall = entry.pending?.stamp.wall {
                    entry.pending?.stamp = HybridStamp(wall: wall &+ shift.nanoseconds)
                }
                entry.settle(origins)
            }
            entries[slot] = entry
        }
    }

    // MARK: Records

    /// The registers of a record. Received stamps move this node's clock.
    private mutating func registers(
        of record: PeerMessage.Record, origins: [UInt16?]
    ) -> [AlertRegister] {
        record.registers.compactMap { register in
            guard let origin = origins[register.origin] else { return nil }
            clock.receive(register.stamp, at: now.wall)
            return AlertRegister(
                origin: origin, stamp: register.stamp, details: register.details, times: register.times,
                followsEnd: register.followsEnd)
        }
    }

    /// The entry for an alert that only other nodes knew, and its times; nil: it is resolved.
    mutating func admit(
        _ record: PeerMessage.Record, _ body: AlertBody, origins numbers: [UInt16?]
    ) -> (entry: SharedAlert, times: AlertTimes)? {
        let registers = registers(of: record, origins: numbers)
        let details = AlertRegister.hash(details: body.details)
        var entry = SharedAlert(record.fingerprint, details: details, at: now.steady)
        entry.postedAt = 0
        entry.needsBody = false
        for register in registers { _ = entry.registers.put(register, origins) }
        entry.settle(origins)
        guard let times = entry.registers.effective(pending: nil, origins)?.times,
            !times.isResolved(at: decisionTime)
        else { return nil }
        return (entry, times)
    }

    /// Merges a record into an alert that is known here. Returns nil if nothing changed.
    mutating func merge(
        _ record: PeerMessage.Record, origins numbers: [UInt16?], into slot: UInt32
    ) -> SharedAlertChange? {
        let registers = registers(of: record, origins: numbers)
        guard !registers.isEmpty, Int(slot) < entries.count, var entry = entries[Int(slot)].take() else {
            return nil
        }
        var isNew = false
        for register in registers where entry.registers.put(register, origins) {
            isNew = true
            if register.origin != OriginTable.own {
                entry.refreshes = entry.refreshes &+ (entry.refreshes == .max ? 0 : 1)
            }
        }
        if entry.isGrace {
            // A node that was up all the time knows the alert's real state.
            entry.pending = nil
            entry.isGrace = false
            isNew = true
        }
        // A register that this node sent before a crash, and lost, counts if it is newer.
        if let own = entry.registers[OriginTable.own], let pending = entry.pending, pending.stamp <= own.stamp
        {
            entry.pending = nil
        }
        let held = entry.registers.effective(pending: entry.pending, origins)
        var details: ArraySlice<UInt8>?
        if let held, let body = record.body, held.details != entry.details,
            AlertRegister.hash(details: body.details) == held.details
        {
            details = body.details
            entry.details = held.details
        }
        entry.settle(origins)
        entries[Int(slot)] = entry
        guard let held, isNew || details != nil else { return nil }
        return SharedAlertChange(times: held.times, details: details)
    }
}

extension PeerMessage {
    /// Whether it is a status message, and not part of a longer exchange.
    var isStatus: Bool { records.isEmpty && wanted.isEmpty && markedBuckets.isEmpty }
}
