internal import AMText

// Converts the rows of earlier journal formats while they are restored. These conversions need the routes or
// the gap, so they cannot be in AMStore with the others.

extension AlertTimes {
    /// Converts times that version 0.3.0 stored. That version postponed the `endsAt` of unconfirmed alerts at
    /// startup, so such an `endsAt` is moved back to the end of the gap.
    func upgraded(after gap: Gap) -> AlertTimes {
        var times = self
        times.hasFormat6Flag = false
        if hasFormat6Flag, endsAt != updatedAt + gap.resolveTimeout {
            times.endsAt = min(endsAt, gap.end)
        }
        return times
    }
}

extension Tables {
    /// Gives the route's own recipient to a group's missed integrations that were stored without a receiver.
    func upgraded(_ missed: [IntegrationID], route: Int, at now: Timestamp) -> [IntegrationID] {
        missed.map { id in
            guard id.receiver.isEmpty else { return id }
            let own = ownRecipient(of: routes.entries[route], at: now)
            return IntegrationID(receiver: own.name, kind: id.kind, index: id.index)
        }
    }
}
