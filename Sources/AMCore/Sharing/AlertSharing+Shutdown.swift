import AMGossip
import AMText

/// A node that shuts down leaves the cluster at once, so that its peers take over. It exits only when they
/// have its records, because they cannot ask for them later.
extension AlertSharing {
    struct Shutdown: Sendable {
        let deadline: SteadyTime
        /// Whether the node has left the cluster, and only waits for its records.
        var hasLeftCluster = false
    }

    /// Sends everything that was postponed, and tells the peers that this node is leaving.
    mutating func sendAllAndLeave(_ reader: AlertReader) {
        shutdown = Shutdown(deadline: now.steady + limits.shutdownTimeout)
        guard !peers.isEmpty else { return }
        releaseAllAnnouncements()
        queueDetails(of: offers.takeAll(unknownTo: peers))
        queueDelayed()
        while !outbox.isEmpty {
            let before = outbox.count
            sendBatch(reader)
            if outbox.count == before { break }
        }
        send(header(), to: peers)
    }

    /// Returns true once, when the node may exit.
    mutating func takeEndOfShutdown() -> Bool {
        guard let current = shutdown, current.hasLeftCluster else { return false }
        let isSent = lastSentBatch == lastBatch && links.values.allSatisfy(\.isIdle)
        guard isSent || current.deadline <= now.steady else { return false }
        shutdown?.hasLeftCluster = false
        return true
    }
}
