package import AMText

/// The on-call state of a group, called its *watch*. A group is *watched* only if its route has an on-call
/// setting or its alerts were acknowledged. Times are zero for "never".
package struct GroupWatch: Sendable, Hashable {
    package var escalation = Escalation()
    /// When `OnCall.review` last checked the group.
    package var reviewedAt = Timestamp.zero
    /// The time of the latest event, such as a step that became due, that a review has handled. Only later
    /// events start a flush.
    package var handledUpTo = Timestamp.zero
    /// With `notify_when_unmuted`: whether a time interval muted the group at the last review, and the
    /// fingerprints of the alerts that were inhibited at that review.
    package var wasInMuteTime = false
    package var inhibitedAlerts: [UInt64] = []
    /// When a time interval or an inhibition last stopped muting the group. The exact time is unknown, so
    /// this is the time of the last review that still found the mute. The time of the next review could be
    /// too late: a peer may have notified before it, and this node would then notify again.
    package var unmutedAt = Timestamp.zero
    /// Hashes of resolved alerts that stay in the group only for integrations that still wait for the
    /// resolved notification.
    package var keptAlerts: [UInt64] = []

    package init() {}

    /// Moves `handledUpTo` back to just before `time`, so that the next review handles an event at that time.
    /// This is needed when a peer's change arrives after later events were handled.
    mutating func expectEvent(at time: Timestamp) {
        if time <= handledUpTo { handledUpTo = time - GoDuration(nanoseconds: 1) }
    }
}

/// The watches of groups, by the group's index.
package struct WatchTable: Sendable {
    /// The watch of each group, which views copy. It may be shorter than the table of groups.
    private(set) var slots: Chunked<GroupIndex, GroupWatch?> = Chunked()
    /// The watched groups by the hash of their key. Routes with equal matchers share keys.
    private(set) var byKeyHash: [UInt64: [GroupIndex]] = [:]
    /// The hash of each watched group's key.
    private(set) var keyHashes: [GroupIndex: UInt64] = [:]
    /// When each group is reviewed next.
    var reviewTimes: [GroupIndex: SteadyTime] = [:]
    /// Groups whose next flush begins at once, even if their previous flush is still running.
    var urgentGroups: Set<GroupIndex> = []
    var suspended: [GroupIndex: SuspendedEscalation] = [:]
    /// When the configuration was loaded. Notifications before that start no escalation, because their route
    /// may have had no steps.
    var configuredAt = Timestamp.zero
    /// The watches that wait to be passed to new groups. Empty except during a reload or startup.
    var handover = OrphanedWatches()

    var isEmpty: Bool { byKeyHash.isEmpty }

    subscript(_ group: GroupIndex) -> GroupWatch? {
        get { group < slots.endIndex ? slots[group] : nil }
        set { if group < slots.endIndex { slots[group] = newValue } }
    }

    func groups(withKey key: String) -> [GroupIndex] { isEmpty ? [] : byKeyHash[TextHash.of(key)] ?? [] }

    mutating func insert(_ watch: GroupWatch, for group: GroupIndex, keyHash: UInt64) {
        while slots.endIndex <= group { slots.append(nil) }
        self[group] = watch
        keyHashes[group] = keyHash
        byKeyHash[keyHash, default: []].append(group)
    }

    mutating func remove(_ group: GroupIndex) {
        guard let keyHash = keyHashes.removeValue(forKey: group) else { return }
        self[group] = nil
        byKeyHash[keyHash]?.removeAll { $0 == group }
        if byKeyHash[keyHash]?.isEmpty == true { byKeyHash[keyHash] = nil }
        reviewTimes[group] = nil
        urgentGroups.remove(group)
        suspended[group] = nil
    }
}
