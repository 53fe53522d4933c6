internal import AMText

/// A notification that waits in the queue of its destination. The item contains no message, because that is
/// built from the current alerts when it is sent.
struct QueueItem: Sendable {
    /// Identifies the entry of the notification log that is written when the item is sent.
    struct Entry: Sendable, Hashable {
        /// The hash of the group's key.
        var keyHash: UInt64
        var integration: IntegrationID
    }

    struct ID: Sendable, Hashable {
        var entry: Entry
        /// The group, or nil for a handover notice. Routes with equal matchers share their entries, so
        /// `entry` is not unique.
        var group: GroupIndex?
        /// Whether only this node has the notification, as with a change notice. It then waits for no peer.
        var isLocal: Bool = false

        var integration: IntegrationID { entry.integration }
    }

    /// Orders the items of a queue. The lowest rank is sent first.
    struct Rank: Sendable, Comparable {
        /// When the item was added, minus the head start that an urgent item gets (`precedence`). A queue that
        /// sends the newest item first negates the former.
        var time = SteadyTime(nanoseconds: 0)
        /// A sequence number that orders items with equal times.
        var number: UInt64 = 0

        static func < (a: Rank, b: Rank) -> Bool { (a.time, a.number) < (b.time, b.number) }
    }

    let id: ID
    /// The delivery of the latest flush that has queued this notification.
    private(set) var delivery: Delivery
    /// Hashes of the alerts that it would have reported as firing.
    let firing: [UInt64]
    /// Whether the item was queued to retry a failed attempt, and no later flush has queued the notification
    /// again.
    var followsFailure = false
    var rank = Rank()

    init(_ id: ID, _ delivery: Delivery, firing: [UInt64]) {
        (self.id, self.delivery, self.firing) = (id, delivery, firing)
        self.delivery.forgetAlerts()
    }

    /// Whether its own attempts suggest that the destination rejects only this message.
    var hasOwnFailure: Bool {
        switch delivery.lastFault {
        case .message: true
        case .destination: delivery.attempts >= 2
        case .tooFast, nil: false
        }
    }

    /// Returns the item's head start: it overtakes items that were added up to this much earlier. Because the
    /// priority is a duration, no item waits forever for a `pause`.
    /// - Parameter old: The item that it replaces.
    func precedence(replacing old: QueueItem?, _ policy: QueuePolicy, _ limits: Limits) -> GoDuration {
        let isKnown = old.map { $0.delivery.reason.announcesFiring && Set($0.firing).isSuperset(of: firing) }
        let isNews =
            (policy.prefersNewest || !followsFailure)
            && (delivery.reason.announcesFiring || delivery.precedesNews) && isKnown != true
        let isStep = delivery.reason.escalation != nil
        // One level of the integration's `priority` outweighs an escalation step and new alerts together.
        let levels = 3 * delivery.integration.priority + (isStep ? 1 : 0) + (isNews ? 1 : 0)
        return limits.queuePrecedence * Int64(followsFailure && hasOwnFailure ? min(levels, 0) : levels)
    }
}

extension QueueItem.Entry {
    init(_ key: LogKey) {
        self.init(keyHash: TextHash.of(key.groupKey), integration: key.integrationID)
    }
}

extension Group {
    /// - Parameter group: The group's index.
    func itemID(_ integration: IntegrationID, in group: GroupIndex) -> QueueItem.ID {
        QueueItem.ID(entry: QueueItem.Entry(keyHash: keyHash, integration: integration), group: group)
    }
}

extension NotifyReason {
    /// Whether the notification has firing alerts that are news to its receiver.
    var announcesFiring: Bool {
        switch self {
        case .firstNotification, .newAlertsAdded, .noLongerMuted, .notAcknowledged, .notificationFailed,
            .escalated:
            true
        case .allAlertsResolved, .someAlertsResolved, .repeatIntervalElapsed, .acknowledged, .handover,
            .silenced, .unknown:
            false
        }
    }
}
