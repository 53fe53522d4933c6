internal import AMText

/// Decides whether an alert whose `endsAt` has passed, and which is not unconfirmed, counts as resolved in a
/// notification. On a single node it always does. A node that shares alerts waits a little, because the post
/// that extends the alert may have gone to a peer.
struct EndRule: Sendable {
    /// The (negative) offset to the peer's clock, if there are only two nodes and that clock is behind by
    /// more than the tolerance. Otherwise zero (`ClusterTime.behind`).
    var behind = GoDuration.zero
    /// How long an expired alert waits for an update that a peer may have received. Zero while all peers are
    /// reachable.
    var relayWait = GoDuration.zero

    func isResolved(_ times: AlertTimes, at moment: Timestamp) -> Bool {
        guard times.isResolved(at: moment) else { return false }
        // The alert must have expired by the slower clock too. Otherwise a node whose clock is ten minutes
        // ahead would consider every Prometheus alert resolved.
        // Scene: `with one wrong clock of two, no alert is reported as resolved while it fires`
        let decisionTime = moment + behind
        guard times.isResolved(at: decisionTime) else { return false }
        // If the sender has posted the alert as resolved, no further update is expected, so do not wait.
        // Scene: `an end that the sender has posted does not wait for a missing peer`
        if times.isEndedBySender { return true }
        // Otherwise wait for `relayWait`, because a load balancer may have sent the next update to a peer.
        // Scene: `an alert that expires while a peer is missing fires for 30 more seconds`
        return decisionTime - times.endsAt >= relayWait
    }
}
