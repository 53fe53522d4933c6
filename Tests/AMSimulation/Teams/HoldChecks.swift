internal import AMCore

/// Checks that an acknowledgement covers the alerts that the user saw, and no others.
struct HoldChecks {
    private(set) var faults: [String] = []

    init(_ group: PagedGroup) {
        for firing in group.firings {
            // Until the next update, a node may still show the previous firing period.
            let shown = (group.record.sightings[firing.fingerprint] ?? []).filter {
                firing.span.contains($0.second)
                    && $0.second > firing.span.lowerBound + TroublePlan.joining + 1
                    && !group.disruptedTimes.contains($0.second)
            }
            let unseen = shown.first {
                $0.heldBy != nil && $0.second < firing.acknowledgedFrom ?? .infinity
            }
            if let unseen {
                faults.append(
                    "held, but nobody who pressed a link had seen it: \(firing.name) at \(unseen.second.shown) "
                        + "on node \(unseen.machine), by \(unseen.heldBy ?? "")")
            }
            if let free = shown.first(where: { $0.heldBy == nil && firing.surelyHeld.contains($0.second) }
            ) {
                faults.append(
                    "acknowledged, but not held: \(firing.name) at \(free.second.shown) on node \(free.machine)"
                )
            }
            checkEnd(of: firing, group)
        }
    }

    /// Checks that the receiver that was paged first gets an alert's resolution, however long the alert was
    /// acknowledged.
    private mutating func checkEnd(of firing: PagedGroup.Firing, _ group: PagedGroup) {
        let firstLine = group.firstLine(at: .infinity)
        let last = group.messages.last { message in
            message.notification.receiver == firstLine
                && message.notification.alerts.contains { $0.fingerprint == firing.fingerprint }
        }
        guard let last, firing.alert(in: last)?.isResolved == false,
            !group.plan.troubles.mayForget(last, among: group.plan.timelines)
        else { return }
        faults.append("the end was never sent: \(firing.name), last sent at \(last.second.shown)")
    }
}
