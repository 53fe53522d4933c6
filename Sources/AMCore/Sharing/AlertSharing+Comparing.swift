import AMGossip
import AMText

/// A *comparison* finds the alerts in which two nodes differ, and exchanges only these.
///
/// Each firing alert has a *mark*, a hash of what the node knows about it, and belongs to a *bucket* by its
/// fingerprint. Node A sends a *digest*: the sum of the marks in each bucket. Node B lists the alerts in the
/// buckets that differ, with their marks. A then sends its *records* (all that it knows) of the alerts that
/// differ, and requests those of B. This is one *step*. Differences that do not fit into one step follow a
/// moment later, up to `SharingLimits.steps` steps. The next periodic comparison finds the rest.
///
/// Records that are on their way look like differences, and sending them again would keep a thin link full.
/// So a comparison waits for them, on both sides.
extension AlertSharing {
    /// Schedules sending a digest to a peer.
    mutating func scheduleComparison(with name: NodeName, steps: Int) {
        guard steps > 0, let peer = known[name], peers.contains(name) else { return }
        known[name]?.steps = max(steps, peer.steps ?? 0)
        let at = now.steady + limits.stepDelay
        compareAt = min(compareAt ?? at, at)
    }

    /// Whether a comparison with a peer would find differences that are being resolved already.
    func mustDelayComparison(with name: NodeName) -> Bool { isFetching || links[name]?.isBusy == true }

    /// Sets the timer if a comparison no longer has to wait.
    mutating func resumeComparisons() {
        guard compareAt == nil, peers.contains(where: isComparisonDue) else { return }
        compareAt = now.steady + limits.stepDelay
    }

    private func isComparisonDue(with name: NodeName) -> Bool {
        known[name]?.steps != nil && !mustDelayComparison(with: name)
    }

    /// Schedules sending a digest to any one of the peers.
    mutating func compareWithAnyPeer(using random: inout SeededRandom) {
        if let chosen = responsivePeers.randomElement(using: &random) {
            scheduleComparison(with: chosen, steps: limits.steps)
        }
    }

    /// The peers that have sent a message lately, or all peers if none has. This avoids a killed node, which
    /// stays a member for a while.
    var responsivePeers: [NodeName] {
        let heard = peers.filter { known[$0]?.ahead(at: now.steady) != nil }
        return heard.isEmpty ? peers : heard
    }

    /// Replaces the scheduled comparisons by one with `name`, the first peer that has sent its status since
    /// startup. The peer that was picked at random at startup may be gone: it can even be this node's own
    /// previous process. `name` is known to be running.
    mutating func compareFirst(with name: NodeName) {
        guard peers.contains(name) else { return }
        for peer in peers { known[peer]?.steps = nil }
        scheduleComparison(with: name, steps: limits.steps)
    }

    /// Sends a digest to the peers for which that is scheduled.
    mutating func sendDigests() {
        compareAt = nil
        let due = peers.filter(isComparisonDue)
        guard !due.isEmpty else { return }
        requestGraceChunks(from: peers)
        var message = header()
        message.digest = digest
        for name in due {
            message.steps = known[name]?.steps ?? 0
            known[name]?.steps = nil
            send(message, to: [name])
        }
    }

    /// Responds to the digest of a peer with a list of the alerts in buckets that differ.
    mutating func compare(_ other: [UInt64], of name: NodeName, steps: Int) {
        guard !mustDelayComparison(with: name) else { return scheduleComparison(with: name, steps: steps) }
        let differing = buckets(differingFrom: other)
        guard !differing.isEmpty else { return }
        // Not all buckets may fit into one message, so continue after the last bucket that was listed before.
        let first = differing.firstIndex { $0 >= nextBucket } ?? 0
        let ordered = Array(differing[first...] + differing[..<first])
        var message = marks(of: ordered)
        message.steps = steps
        nextBucket = ordered[message.markedBuckets.count - 1] + 1
        send(message, to: [name])
        if message.markedBuckets.count < differing.count { scheduleComparison(with: name, steps: steps - 1) }
    }

    /// The buckets in which a peer's digest differs from this node's, in ascending order.
    func buckets(differingFrom other: [UInt64]) -> [Int] {
        let own = digest
        return other.indices.filter { other[$0] != own[$0] }
    }

    /// Creates a message that lists the alerts in the first of these buckets, as many as fit into one step.
    func marks(of buckets: [Int]) -> PeerMessage {
        var sizes = [Int](repeating: 0, count: PeerMessage.buckets)
        forEachCompared { _, alert in sizes[PeerMessage.bucket(of: alert.fingerprint)] += 1 }
        var listedBuckets: Set<Int> = []
        var remaining = limits.marksPerStep
        for bucket in buckets {
            guard listedBuckets.isEmpty || sizes[bucket] <= remaining else { break }
            listedBuckets.insert(bucket)
            remaining -= sizes[bucket]
        }
        var message = header()
        message.markedBuckets = listedBuckets.sorted()
        forEachCompared { _, alert in
            if listedBuckets.contains(PeerMessage.bucket(of: alert.fingerprint)) {
                message.marks.append(alert)
            }
        }
        return message
    }

    /// Compares the alerts that a peer lists. Sends this node's records of those that differ, and asks for
    /// the peer's.
    /// - Returns: Whether it has asked for any.
    mutating func compare(_ message: PeerMessage, _ reader: AlertReader) -> Bool {
        var listed = Set<Fingerprint>(minimumCapacity: message.marks.count)
        var differing: [AlertSlot] = []
        var reply = header()
        for mark in message.marks where listed.insert(mark.fingerprint).inserted {
            let slot = reader.alerts.find(mark.fingerprint)
            let entry = slot.flatMap { self.entry($0) }
            // Skip an alert with equal marks, but only if it fires here. The peer lists only firing alerts,
            // so the nodes disagree about a listed alert that counts as resolved here.
            if let entry, entry.mark == mark.mark, entry.isCompared(at: decisionTime) {
                continue
            }
            reply.wanted.append(mark.fingerprint)
            if let slot, entry != nil { differing.append(slot) }
        }
        let buckets = Set(message.markedBuckets)
        forEachCompared { slot, alert in
            guard buckets.contains(PeerMessage.bucket(of: alert.fingerprint)),
                !listed.contains(alert.fingerprint)
            else { return }
            // The peer did not list this alert, so it either lacks it or has resolved it. Send it, and ask
            // for the peer's version.
            reply.wanted.append(alert.fingerprint)
            differing.append(slot)
        }
        reply.steps = message.steps
        reply.fetchStep = message.fetchStep
        if !reply.wanted.isEmpty { send(reply, to: [message.from]) }
        sendRecords(of: differing, to: message.from, reader)
        return !reply.wanted.isEmpty
    }

    /// Sends the alerts that a peer asks for.
    mutating func reply(to request: PeerMessage, _ reader: AlertReader) {
        let slots = request.wanted.compactMap { reader.alerts.find($0) }.sorted()
        sendRecords(of: slots, to: request.from, reader)
    }

    /// The sums of the marks of each bucket.
    var digest: [UInt64] {
        var sums = [UInt64](repeating: 0, count: PeerMessage.buckets)
        forEachCompared { _, alert in sums[PeerMessage.bucket(of: alert.fingerprint)] &+= alert.mark }
        return sums
    }

    /// Calls `body` with the mark of each alert that the nodes compare. It copies no entry.
    private func forEachCompared(_ body: (AlertSlot, PeerMessage.Mark) -> Void) {
        let moment = decisionTime
        for slot in entries.indices where entries[slot]?.isCompared(at: moment) == true {
            let (fingerprint, mark) = (entries[taken: slot].fingerprint, entries[taken: slot].mark)
            body(slot, PeerMessage.Mark(fingerprint: fingerprint, mark: mark))
        }
    }
}
