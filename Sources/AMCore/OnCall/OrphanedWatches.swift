internal import AMText

/// Keeps the watches of groups whose route was removed, until their alerts are in new groups that take the
/// watches over. A route also counts as removed when only its receiver was renamed, and its escalations must
/// then continue.
struct OrphanedWatches: Sendable {
    /// By the labels of the group, with the identity of its route.
    private var watches: [ByteKey: [(route: String, watch: GroupWatch)]] = [:]

    var isEmpty: Bool { watches.isEmpty }

    mutating func add(_ watch: GroupWatch, route identity: String, labels: LabelSet) {
        watches[Self.key(labels), default: []].append((identity, watch))
    }

    /// Removes and returns the watch of a former group with the same key. Routes with equal matchers share
    /// keys, so there may be several such watches. A running escalation goes only to a route that can
    /// continue it. Such a route has escalation steps, or an integration that is delayed by an `after`
    /// setting.
    mutating func removeWatch(for route: RouteTable.Entry, labels: LabelSet) -> GroupWatch? {
        let key = Self.key(labels)
        guard let former = watches[key] else { return nil }
        let alike = former.indices.filter { route.hasKey(ofIdentity: former[$0].route) }
        let running = alike.filter { former[$0].watch.escalation.unacknowledgedSince != nil }
        let preferred = route.tracksUnacknowledgedTime ? running.first : nil
        guard let chosen = preferred ?? alike.first(where: { !running.contains($0) }) else { return nil }
        watches[key]?.remove(at: chosen)
        return former[chosen].watch
    }

    private static func key(_ labels: LabelSet) -> ByteKey {
        ByteKey(GroupKey.text(routeKey: "", labels: labels))
    }
}
