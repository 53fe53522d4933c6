internal import AMText

/// The escalated alerts of a group for which one receiver is *spared*, which means that they do not page it.
///
/// Somebody who escalates an acknowledged alert is working on it, and must not be paged for it. So a receiver
/// that was sent the alert before the request to escalate is spared until the acknowledgement would have
/// ended. A receiver is not spared if the requested step or a later step pages it, or if it first hears of
/// the alert after the request, as a stand-in may.
struct Sparing: Sendable {
    /// How the receiver is spared for one alert.
    struct Relief: Sendable {
        /// The end of the acknowledgement, at which the receiver is paged.
        var until: Timestamp
        /// Whether the receiver still gets repeated notifications, because no step of this route pages
        /// anybody else.
        var allowsRepeats: Bool
    }

    /// A receiver that a step pages now, or will page because somebody has asked for it.
    struct Target {
        var receiver: Receiver
        var dueAt: Timestamp
    }

    /// By the position of the alert in the flush.
    private(set) var reliefs: [Int: Relief] = [:]
    /// When the latest of the alerts in `reliefs` was escalated. The receiver's next log entry stores this
    /// time as `sparedFor`, so that later flushes still spare the receiver.
    private(set) var latestRequest: Timestamp?

    init() {}

    /// - Parameter delay: How long the step that somebody has requested may take to reach this node.
    init(
        of receiver: Receiver, in flush: Flush, _ marks: [AlertMarks], targets: [Target], delay: GoDuration,
        _ tables: Tables
    ) {
        let entries = receiver.integrations.compactMap {
            tables.notificationLog[LogKey(flush.groupKey, receiver, $0)]
        }
        guard let last = entries.max(by: { $0.timestamp < $1.timestamp }) else { return }
        let (open, sparedFor) = (Set(last.openAlerts), last.sparedFor ?? .zero)
        for (position, marks) in marks.enumerated() where marks.isEscalated {
            let request = marks.escalatedAt
            let paged = targets.filter { request < $0.dueAt }.map(\.receiver)
            guard open.contains(flush.snapshot[position].hash),
                last.timestamp <= request || request <= sparedFor,
                !paged.contains(where: { $0.name.sameBytes(as: receiver.name) })
            else { continue }
            let pagesNobody =
                paged.allSatisfy(\.integrations.isEmpty) && request + delay <= flush.startedAt.wall
            reliefs[position] = Relief(until: marks.escalatedAckEndsAt, allowsRepeats: pagesNobody)
            latestRequest = max(latestRequest ?? request, request)
        }
    }
}

extension Escalation {
    func targets(on route: RouteTable.Entry, _ tables: Tables, at now: Timestamp) -> [Sparing.Target] {
        running(of: route.route, tables.settings).compactMap { step in
            let isRequested = if case .escalated = step.reason { true } else { false }
            guard isRequested || step.dueAt <= now else { return nil }
            return .init(
                receiver: route.recipient(named: step.person(at: now)), dueAt: step.dueAt)
        }
    }
}

extension Escalation.RunningStep {
    /// Whether to skip this step, because it would page the person who has asked to escalate, and is due only
    /// because they asked for a step that pages somebody else. A request also makes all earlier steps due.
    /// - Parameter receiver: Whom the step reaches.
    func isPassedOver(for receiver: Receiver, among steps: [Escalation.RunningStep], _ settings: Settings)
        -> Bool
    {
        guard case .escalated(let author) = reason,
            settings.receiver(ofAuthor: author)?.sameBytes(as: receiver.name) == true
        else { return false }
        return steps.contains { other in
            other.reason == reason && other.dueAt >= dueAt
                && !other.person(at: other.dueAt).sameBytes(as: receiver.name)
        }
    }
}
