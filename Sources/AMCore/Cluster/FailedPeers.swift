import AMBytes
internal import AMGossip
internal import AMText

/// Peers that failed or could not be joined, and are tried again for a while. They are identified by their
/// addresses, because a node that comes back may have another name.
/// Source: cluster/cluster.go failedPeers.
struct FailedPeers: Sendable {
    private var since: [Endpoint: (at: SteadyTime, order: UInt64)] = [:]
    private var order: UInt64 = 0

    var count: Int { since.count }
    /// In the order in which they failed.
    var endpoints: [Endpoint] {
        since.sorted { $0.value.order < $1.value.order }.map(\.key)
    }

    /// Adds a failed peer.
    /// If there are more than `maxCount`, the one that failed first is forgotten.
    mutating func add(_ endpoint: Endpoint, at now: SteadyTime, maxCount: Int) {
        order += 1
        since[endpoint] = (now, order)
        if since.count > maxCount, let oldest = since.min(by: { $0.value.order < $1.value.order }) {
            since[oldest.key] = nil
        }
    }

    /// Removes a peer that is back. Returns whether it had failed.
    mutating func remove(_ endpoint: Endpoint) -> Bool { since.removeValue(forKey: endpoint) != nil }

    /// Removes and returns the peers that failed before a time.
    /// In the order in which they failed.
    mutating func removeAll(before moment: SteadyTime) -> [Endpoint] {
        let gone = endpoints.filter { endpoint in since[endpoint].map { $0.at < moment } ?? false }
        for endpoint in gone { since[endpoint] = nil }
        return gone
    }
}
