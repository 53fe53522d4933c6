internal import AMGossip
internal import AMText

/// Passes inputs to alert sharing and performs its actions.
extension Alertmanager {
    /// Passes an input to alert sharing, if this node takes part in it.
    mutating func share(_ input: SharingInput) {
        guard
            let actions = sharing?.handle(
                input, AlertReader(alerts: tables.alerts, labels: tables.labels.texts), using: &randomSource)
        else { return }
        now = sharing?.now ?? now
        if let id = sharing?.installation.takeUnstoredID() { out.installation = id }
        if let rule = sharing?.endRule { tables.endRule = rule }
        runThroughWorkList(actions.map(FeatureAction.sharing))
    }

    /// Ends the initial fetch once the node is ready, and a shutdown once the peers have all records.
    mutating func reviewSharing() {
        if sharing?.fetch != nil, hasClusterState { share(.ready) }
        if isStopping, sharing?.takeEndOfShutdown() == true { pending.add(.effect(.hasLeft)) }
    }

    mutating func applySharingAction(_ action: SharingAction) {
        switch action {
        case .send(let message, let names, let ticket):
            let data = message.encoded()
            // A *compact* message is sent uncompressed, because it is mostly hashes and deltas, which do not
            // compress. But a digest (the hash sums by which nodes compare alerts) is mostly zeros if there
            // are few alerts, so a message with such a digest is not compact.
            let isCompact = 2 * message.digest.count { $0 == 0 } <= message.digest.count
            pass(.share(data, alerts: message.records.count, to: names, isCompact: isCompact, ticket: ticket))
        case .sendWhenWritten(let batch): pending.add(.share(batch))
        case .fetched(let progress): pass(.fetched(progress))
        case .merge(let records, let origins):
            for record in records { merge(record, origins: origins) }
            sharing?.reviewAnnouncements()
        case .sendGraceChunk(let start, let name):
            if let message = sharing?.graceChunk(from: start, tables) {
                applySharingAction(.send(message, to: [name]))
            }
        case .mergeGraceChunk(let chunk, let records, let origins):
            for record in records { merge(record, origins: origins, isInGrace: true) }
            if chunk.isLast { tables.gapTracker.recordTransfer(completeFrom: now.wall + chunk.incompleteFor) }
        case .log(let line): log(line)
        }
    }

    /// Handles a message of another AMServer node.
    mutating func mergePeerMessage(_ data: [UInt8]) {
        guard sharing != nil else { return }
        cluster?.counters.sharedReceived.messages += 1
        cluster?.counters.sharedReceived.bytes += UInt64(data.count)
        do throws(PeerMessageError) {
            let message = try PeerMessage(parsing: data)
            cluster?.counters.sharedReceived.alerts += UInt64(message.records.count)
            // Just after a standstill, a message may have waited in the socket for a long time. `isLate`
            // prevents its timestamp from being used to estimate the peer's clock.
            share(.message(message, isLate: cluster?.catchUp != nil))
        } catch {
            guard sharing?.lastDecodingError != error else { return }
            sharing?.lastDecodingError = error
            let fields = [LogField("err", "\(error)")]
            log(
                LogLine(
                    .warn, "failed to decode an alert sharing message from a peer", component: "cluster",
                    fields))
        }
    }

    /// Merges what another node knows of one alert.
    private mutating func merge(_ record: PeerMessage.Record, origins: [UInt16?], isInGrace: Bool = false) {
        if let slot = tables.alerts.find(record.fingerprint) {
            // A restored unconfirmed alert is withheld. If a running peer has it too, it is not outdated, and
            // this node can supply it in turn.
            let confirms =
                isInGrace && tables.life(of: slot, at: now.wall) == .unconfirmed
                && record.registers.contains { $0.times.endsAt >= tables.alerts[slot].times.endsAt }
            if let change = sharing?.merge(record, origins: origins, into: slot, confirmsCopy: confirms) {
                store(change, slot)
            }
        } else if let body = record.body,
            let (entry, times) = sharing?.admit(record, body, origins: origins, mayBeExpired: isInGrace),
            isAdmissible(body, times) || admitToInboundReserve(body, times)
        {
            let slot = insert(record.fingerprint, body.detached, times)
            sharing?.add(entry, in: slot)
            writeGaps(ifTheyAffect: times)
        }
    }

    /// Whether an alert from another node may be stored. Its label names must be valid here too, and it must
    /// fit into the limit on all alerts and the limit per alertname. Both count all alerts of this node,
    /// wherever they came from.
    private mutating func isAdmissible(_ body: AlertBody, _ times: AlertTimes) -> Bool {
        endOldestGraces()
        guard alertLimit.admits(body, isFromPeer: true, at: now.steady) else { return false }
        let isStrict = options.dialect == .classic
        guard isStrict || options.perAlertnameLimit > 0 else { return true }
        let labels = body.labelSet
        if isStrict, !labels.labels.allSatisfy({ options.dialect.isValidLabelName($0.name) }) { return false }
        let name = labels["alertname"] ?? ""
        return nameLimit.admits(body.fingerprint, name: name, endsAt: times.endsAt, now: now.wall)
    }

    /// Stores the times and details that resulted from merging.
    private mutating func store(_ change: SharedAlertChange, _ slot: AlertSlot) {
        let times = change.times
        let old = tables.alerts[slot].times
        let joins = setTimes(slot, times)
        if let details = change.details, let patch = tables.alerts.patch(slot, to: details) {
            setDetails(slot, details, patch)
            writeTimes(slot, old: old, joins: joins)
        } else if joins || times.startsAt != old.startsAt || times.endsAt != old.endsAt
            || times.isFromRuleEvaluator != old.isFromRuleEvaluator
        {
            // If only `updatedAt` changed, as when a peer got the same update a moment later, nothing is
            // written.
            writeTimes(slot, old: old, joins: joins)
        }
    }
}
