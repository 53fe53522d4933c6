internal import AMBytes
internal import AMGossip
internal import AMText

/// Finds groups by the hashes of their keys, as entries of the notification log name them.
struct GroupKeyIndex: Sendable {
    /// May name groups that are gone.
    var groups: [UInt64: (index: UInt32, number: UInt64)] = [:]
    /// Indexes of the groups that were created since the last search.
    var added: [UInt32]
}

/// Reports what other members did.
extension Alertmanager {
    /// Reports the notification that a new log entry of a peer stands for.
    mutating func emitMerged(_ entry: LogEntry) {
        guard options.events != .off else { return }
        let key = entry.key
        let integration = settings.receivers.first { $0.name.sameBytes(as: key.receiver) }?.integrations
            .first { $0.kind == key.integration && $0.index == key.index }
        // Without `send_resolved` the log lists resolved alerts that were not sent.
        let resolved = integration?.sendResolved == false ? [] : entry.resolved
        guard !entry.firing.isEmpty || !resolved.isEmpty else { return }
        var event = NotificationEvent(
            group: EventGroup(key: key.groupKey, labels: LabelSet(), receiver: key.receiver),
            integration: (key.integration, key.index), alerts: [],
            origin: .peer(
                at: entry.timestamp, firing: entry.firing.count, resolved: resolved.count,
                reason: entry.reason))
        if let at = findGroup(key: key.groupKey) {
            event.group.labels = labels.texts.set(groups[at].labels)
            event.alerts = notifiedAlerts(in: at, firing: Set(entry.firing), resolved: Set(resolved))
        }
        emit(.notification(event))
    }

    /// The alerts of a group that have these hashes, without their annotations.
    private func notifiedAlerts(in at: UInt32, firing: Set<UInt64>, resolved: Set<UInt64>) -> [NotifiedAlert]
    {
        groups[at].alerts.compactMap { slot in
            let alert = alerts[slot]
            let hash = AlertHash.hash(of: alert.labels, labels.texts)
            guard firing.contains(hash) || resolved.contains(hash) else { return nil }
            return NotifiedAlert(
                fingerprint: alert.fingerprint, labels: labels.texts.set(alert.labels),
                annotations: LabelSet(),
                generatorURL: "", times: alert.times, isResolved: resolved.contains(hash))
        }
    }

    /// Keeps the index of keys complete, or discards it when most of its groups are gone.
    mutating func indexNewGroup(_ at: UInt32) {
        guard let size = events.groupsByKey.map({ $0.groups.count + $0.added.count }) else { return }
        if size > 2 * groups.slots.count {
            events.groupsByKey = nil
        } else {
            events.groupsByKey?.added.append(at)
        }
    }

    private mutating func findGroup(key wanted: String) -> UInt32? {
        var index = events.groupsByKey.take() ?? GroupKeyIndex(added: Array(0..<UInt32(groups.slots.count)))
        for at in index.added {
            guard let group = groups.slots[Int(at)] else { continue }
            let hash = group.keyHash != 0 ? group.keyHash : NotificationLog.hash(key(of: group))
            index.groups[hash] = (at, group.number)
        }
        index.added = []
        events.groupsByKey = index
        guard let (at, number) = index.groups[NotificationLog.hash(wanted)] else { return nil }
        return groups.slots[Int(at)]?.number == number ? at : nil
    }

    mutating func emitMerged(_ silence: Silence, isNew: Bool) {
        let action: SilenceEvent.Action =
            silence.endsAt <= silence.updatedAt ? .expired : isNew ? .created : .updated
        emit(.silence(SilenceEvent(action, silence, isByPeer: true)))
    }

    /// Reports who left and who joined since the last call.
    mutating func emitMembers() {
        guard options.events != .off, let own = options.cluster?.gossip.name.description else { return }
        let (old, new) = (events.members, cluster?.peers.filter { $0.name != own } ?? [])
        events.members = new
        for (peers, others, hasJoined) in [(old, new, false), (new, old, true)] {
            let names = Set(others.map(\.name))
            for peer in peers where !names.contains(peer.name) {
                emit(.member(MemberEvent(hasJoined: hasJoined, name: peer.name, address: "\(peer.endpoint)")))
            }
        }
    }
}
