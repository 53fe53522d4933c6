package import AMText

/// One attempt to notify about a group, with everything that its stages need, from the time its timer fired.
package struct Flush: Sendable {
    /// An alert as it was when a stage looked at it.
    package struct FlushAlert: Sendable {
        package var slot: UInt32
        package var alert: Alert
        package var isResolved: Bool
        package var hash: UInt64
    }

    /// Why a receiver takes part.
    enum Role: Sendable, Equatable {
        /// It is the route's receiver, or the member who is on call for it.
        case own
        /// An escalation step is due. It names this receiver, or an on-call one that stands for it.
        indirect case step(named: String, since: Timestamp, dueAt: Timestamp, NotifyReason)
        /// It was one of these, and only waits for the end of its open alerts.
        case former
    }

    /// The progress of one integration of a receiver.
    package struct Cursor: Sendable {
        /// What it waits for.
        package enum State: Sendable, Hashable {
            case delivering(DeliveryID)
            /// The time for another attempt.
            case waiting
            /// Nothing: it notified, or had nothing to send.
            case done
            /// Nothing: it failed.
            case failed(String)
        }
        package var receiver: Receiver
        var role = Role.own
        package var integration: IntegrationRef
        package var state = State.waiting
        /// When the current attempt began.
        package var startedAt: SteadyTime
        package var attempts = 0
        /// The alerts of the latest attempt, for its event.
        package var sentAlerts: [NotifiedAlert] = []
        /// The text of the last failure.
        package var lastFailure = ""
        package var lastReason = FailureReason.contextDeadlineExceeded
        /// Why it notifies.
        package var reason = NotifyReason.unknown
        /// Whether it has waited for its turn among the members of the cluster.
        package var hadTurn = false
        /// Whether a notification was not sent in time, so that the stages run again for it.
        package var wasLate = false
        /// From this time on other members may try to send the same notification.
        package var othersFrom = SteadyTime(nanoseconds: .min)
        /// The alerts as they were at its last check; nil: as in `snapshot`.
        package var seen: [FlushAlert]?
        /// The time of the log entry that the alerts were compared with.
        var comparedWith = Timestamp.zero
        /// What the integration stored at its last success.
        package var receiverValues: [LogEntry.ReceiverPair] = []
        /// Positions of the alerts of its message; nil: `remaining`.
        var selected: [Int]?
        /// Whether the attempt under way has the alerts of a flush that this one replaced.
        var isOutdated = false
        /// Whether it waits only because its last notice of an acknowledgement was just sent.
        var isBetweenNotices = false

        /// From now on it has the alerts of the flush.
        mutating func forgetAlerts() { (seen, selected, isOutdated) = (nil, nil, false) }
    }

    /// Counted from 1.
    package var number: UInt64
    /// The group's index and number.
    package var group: UInt32
    package var groupNumber: UInt64
    package var groupKey: String
    package var groupLabels: LabelSet
    package var startedAt: Now
    package var deadline: SteadyTime
    package var repeatInterval: GoDuration
    package var routeLabels: LabelSet
    package var muteTimeIntervals: [String]
    package var activeTimeIntervals: [String]
    /// Every alert of the group when the flush began. Shape: sorted by `AlertOrder`.
    package var snapshot: [FlushAlert]
    /// Positions in the snapshot of the alerts that no stage removed.
    package var remaining: [Int]
    /// Shape: one for each of the snapshot if the group is watched, otherwise none.
    var alertMarks: [AlertMarks] = []
    /// Shape: one for each integration of its receivers; empty until the flush reaches them.
    package var cursors: [Cursor] = []
    /// How many of the stages for the whole group it has passed.
    package var stage = 0
    /// Whether the next of these stages holds it.
    package var isHeld = false
    /// Why it failed as a whole; nil: it did not.
    package var heldFailure: String?

    /// The alerts as an integration sees them. Shape: one for each of the snapshot, in its order.
    package func alerts(of cursor: Int) -> [FlushAlert] { cursors[cursor].seen ?? snapshot }

    /// Positions in `alerts(of:)` of those that an integration reports.
    package func positions(of cursor: Int) -> [Int] { cursors[cursor].selected ?? remaining }

    /// Hashes of the remaining alerts that fire, or that are resolved, as an integration sees them.
    package func hashes(_ cursor: Int, resolved: Bool) -> [UInt64] {
        let alerts = alerts(of: cursor)
        return positions(of: cursor).filter { alerts[$0].isResolved == resolved }.map { alerts[$0].hash }
    }

    /// Hashes of the remaining alerts that fire, or that are resolved, in one state of the snapshot.
    package func hashes(of alerts: [FlushAlert], resolved: Bool) -> [UInt64] {
        remaining.filter { alerts[$0].isResolved == resolved }.map { alerts[$0].hash }
    }

    /// Whether a condition holds for the alerts as every integration sees them.
    package func everyView(_ holds: ([FlushAlert]) -> Bool) -> Bool {
        cursors.isEmpty ? holds(snapshot) : cursors.allSatisfy { holds($0.seen ?? snapshot) }
    }

    /// Positions of the integrations that are done.
    package var done: [Int] { cursors.indices.filter { cursors[$0].state == .done } }
    var row: FlushRow { FlushRow(startedAt: startedAt.wall, done: done) }
    /// Whether an integration waits for this attempt, counted from 0. After the deadline there are no more
    /// attempts.
    func awaits(_ attempt: Int, of cursor: Int, at now: SteadyTime) -> Bool {
        deadline > now && cursors[cursor].state == .waiting && cursors[cursor].attempts == attempt
    }
    /// Whether a delivery is under way.
    package var isDelivering: Bool {
        cursors.contains { if case .delivering = $0.state { true } else { false } }
    }
    /// Whether no integration has anything left to do.
    package var isOver: Bool {
        !isHeld
            && cursors.allSatisfy {
                switch $0.state {
                case .done, .failed: true
                case .delivering, .waiting: false
                }
            }
    }
    /// The failures, for the log. nil: none.
    package var failure: String? {
        if let heldFailure { return heldFailure }
        let texts = cursors.compactMap { cursor -> String? in
            if case .failed(let text) = cursor.state { text } else { nil }
        }
        return texts.isEmpty ? nil : texts.joined(separator: "\n")
    }
}
