/// Leaving the cluster. Source: memberlist memberlist.go Leave.
extension Membership {
    /// Announces that this node is leaving. It still responds until its sockets are closed.
    mutating func leave(_ step: inout Step) {
        guard !hasLeft, let own = member(settings.name) else { return }
        hasLeft = true
        handleDead(FailureReport(incarnation: own.incarnation, node: own.name, from: own.name), &step)
        // Finish at once if there is no other member to notify.
        if liveCount == 0 { finishLeaving(inTime: true, &step) }
    }

    /// Finishes leaving once the leave message was sent or its deadline has passed. If all nodes leave
    /// together, the last ones have no member left to notify. Alertmanager then waits for its timeout;
    /// AMServer does not.
    mutating func endLeaving(_ step: inout Step) {
        guard let leaveMessage else { return }
        if liveCount == 0 || !membershipQueue.contains(leaveMessage.message) {
            finishLeaving(inTime: true, &step)
        } else if leaveMessage.deadline <= step.now {
            finishLeaving(inTime: false, &step)
        }
    }

    private mutating func finishLeaving(inTime: Bool, _ step: inout Step) {
        leaveMessage = nil
        step.actions.append(.notice(.leftCluster(inTime: inTime)))
    }
}
