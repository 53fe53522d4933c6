import AMGossip
import AMText

/// What is needed to tell whether this node gets the alerts of the whole cluster. Silences reach every
/// member, but an Alertmanager, a stranger and a node with `--no-cluster.share-alerts` keep their alerts.
struct SharingCoverage: Sendable {
    /// The other live members, except shadows, whose alerts notify nobody.
    var members: [NodeName] = []
    /// The last time at which one of the members did not share its alerts, or nil if that never happened.
    var incompleteAt: SteadyTime?
}

extension AlertSharing {
    /// Whether every member has shared its alerts with this node throughout the last `span`.
    func hasAlertsOfAllMembers(for span: GoDuration) -> Bool {
        allMembersShare && coverage.incompleteAt.map { now.steady - $0 >= span } ?? true
    }

    /// Call periodically, and before the members change.
    mutating func reviewCoverage() {
        if !allMembersShare { coverage.incompleteAt = now.steady }
    }

    /// A peer that answers probes, but whose messages do not arrive, does not share.
    private var allMembersShare: Bool {
        coverage.members.allSatisfy { peers.contains($0) && known[$0].map(isSilent) != true }
    }
}
