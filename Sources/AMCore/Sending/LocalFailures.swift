internal import AMText

/// Finds the integrations that this node cannot send to although its peers can. A group forgets a failure when
/// a peer delivers its notification (a *takeover*), so without this record such a node would look healthy.
///
/// A takeover also happens when an outage of the service ends between this node's attempt and the peer's.
/// So a node is *cut off* from an integration only if two outages cannot explain its takeovers: it was the
/// first node in three that do not overlap in time, and has had no success since. Later nodes are not
/// judged, because they send only during outages, and would collect takeovers without ever succeeding.
struct LocalFailures: Sendable {
    private struct Record: Sendable {
        var failure: LastNotification.Failure
        /// Each lasts from this node's last attempt to the peer's delivery. No two overlap.
        var takeovers: [ClosedRange<Timestamp>]

        var isCutOff: Bool { takeovers.count >= 3 }

        /// The node may make no further attempt, so a failure is shown for a limited time.
        func isRecent(at now: Timestamp) -> Bool { now - failure.at < .hours(1) }
    }

    private var records: [IntegrationID: Record] = [:]

    mutating func update(with attempt: Attempt, at now: Timestamp) {
        let id = attempt.integration
        guard case .failed(let text, _, _) = attempt.outcome.result else {
            if !records.isEmpty { records[id] = nil }
            return
        }
        guard attempt.outcome.fault?.isMalfunction == true else { return }
        let earlier = records[id].flatMap { $0.isRecent(at: now) ? $0 : nil }
        // An attempt that the engine cancels at its deadline has no text.
        let cause = text.isEmpty ? DeliveryOutcome.deadlineExceeded : text
        let failure = LastNotification.Failure(
            at: now, text: String(cause.prefix(Group.failureLength)), since: earlier?.failure.since ?? now)
        records[id] = Record(failure: failure, takeovers: records[id]?.takeovers ?? [])
    }

    /// Records that a peer has delivered a notification that failed on this node, which has `position`.
    /// - Returns: Whether this node is cut off from the integration.
    @discardableResult
    mutating func addTakeover(of id: IntegrationID, triedAt: Timestamp, deliveredAt: Timestamp, position: Int)
        -> Bool
    {
        guard position == 0, var record = records[id] else { return false }
        let takeover = triedAt...max(triedAt, deliveredAt)
        if !record.isCutOff, !record.takeovers.contains(where: { $0.overlaps(takeover) }) {
            record.takeovers.append(takeover)
            records[id] = record
        }
        return record.isCutOff
    }

    /// Forgets the integrations that are no longer configured.
    mutating func keepIntegrations(of receivers: [Receiver]) {
        guard !records.isEmpty else { return }
        let ids = Set(
            receivers.flatMap { receiver in receiver.integrations.map { IntegrationID($0, of: receiver) } })
        records = records.filter { ids.contains($0.key) }  // any order, it stays a dictionary
    }

    /// The recent failures of the integrations from which this node is cut off.
    func deliveredByPeers(at now: Timestamp) -> [IntegrationID: LastNotification.Failure] {
        records.compactMapValues { $0.isCutOff && $0.isRecent(at: now) ? $0.failure : nil }
    }
}

extension DeliveryFault {
    var isMalfunction: Bool { self != .tooFast }
}
