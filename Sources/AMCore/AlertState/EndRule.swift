internal import AMText

/// Decides whether an alert whose `endsAt` has passed, and which is not unconfirmed, counts as resolved in a
/// notification. On a single node it always does. A node that shares alerts waits a little, because the post
/// that extends the alert may have gone to a peer.
struct EndRule: Sendable {
    /// How far the cluster's clock is from this node's. Zero or negative.
    var behind = GoDuration.zero
    /// The time that a peer needs to forward an update that it has received.
    var relayWait = GoDuration.zero

    func isResolved(_ times: AlertTimes, at moment: Timestamp) -> Bool {
        guard times.isResolved(at: moment) else { return false }
        // A node whose clock is ten minutes ahead would consider every Prometheus alert resolved.
        // Scene: `with one wrong clock of two, no alert is reported as resolved while it fires`
        let decisionTime = moment + behind
        guard times.isResolved(at: decisionTime) else { return false }
        // The sender has posted it as resolved, so no further post is to be expected.
        // Scene: `an end that the sender has posted does not wait for a missing peer`
        if times.isEndedBySender { return true }
        // Behind a load balancer, the next update may have just reached a peer.
        // Scene: `while a peer cannot be reached, an expired alert gets extra time`
        return decisionTime - times.endsAt >= relayWait
    }
}
