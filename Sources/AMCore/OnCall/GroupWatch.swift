package import AMText

/// The on-call state of a group whose route has an on-call setting, or whose alerts were acknowledged. Other
/// groups have none. Times are zero for "never".
package struct GroupWatch: Sendable, Hashable {
    package var escalation = Escalation()
    /// When the group's alerts were last looked at.
    package var reviewedAt = Timestamp.zero
    /// The time of the latest event that a flush has seen.
    package var handledUpTo = Timestamp.zero
    /// With `notify_when_unmuted`: whether a time interval muted the group then, and the fingerprints of the
    /// alerts that were inhibited.
    package var wasInMuteTime = false
    package var inhibitedAlerts: [UInt64] = []
    /// When such a mute was last seen before it ended. Unlike the time at which a node notices the end, this
    /// is earlier than every notification after the mute, whichever node sends it.
    package var unmutedAt = Timestamp.zero
    /// Hashes of resolved alerts that stay in the group only for integrations that still wait for the
    /// resolved notification.
    package var keptAlerts: [UInt64] = []

    package init() {}

    /// Makes an event count even if a flush has already seen a later one, which happens when a peer's change
    /// arrives late.
    mutating func expectEvent(at time: Timestamp) {
        if time <= handledUpTo { handledUpTo = time - GoDuration(nanoseconds: 1) }
    }
}

/// The watches of groups, by the group's index.
package struct WatchTable: Sendable {
    /// The storage, which views copy. It ends at the last watched group.
    private(set) var slots: Chunked<GroupIndex, GroupWatch?> = Chunked()
    /// The watched groups by the hash of their key. Routes with equal matchers share keys.
    private var byKeyHash: [UInt64: [GroupIndex]] = [:]
    /// The hash of each watched group's key.
    private(set) var keyHashes: [GroupIndex: UInt64] = [:]
    /// When each group is reviewed next.
    var reviewTimes: [GroupIndex: SteadyTime] = [:]
    /// Groups whose next flush does not wait for the running one.
    var urgentGroups: Set<GroupIndex> = []
    var suspended: [GroupIndex: SuspendedEscalation] = [:]
    /// When the configuration was loaded. Older notifications begin no escalation.
    var configuredAt = Timestamp.zero
    /// Empty except during a reload or startup.
    var handover = WatchHandover()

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
