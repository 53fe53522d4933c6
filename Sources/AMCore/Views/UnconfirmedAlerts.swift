package import AMText

/// What readers are told about unconfirmed alerts (`Life.unconfirmed`).
extension AlertmanagerView {
    /// When an unconfirmed alert resolves unless its sender posts it again, or nil if it is not unconfirmed.
    package func unconfirmedUntil(_ times: AlertTimes, at now: Timestamp) -> Timestamp? {
        life(of: times, at: now) == .unconfirmed ? gapTracker.confirmationDeadline(of: times) : nil
    }

    /// Counts the unconfirmed alerts, including the muted and acknowledged ones.
    package func unconfirmedCount(at now: Timestamp) -> Int {
        alerts.indices.count { isUnconfirmed($0, at: now) }
    }

    func isUnconfirmed(_ slot: AlertSlot, at now: Timestamp) -> Bool {
        guard let times = alerts[slot]?.times else { return false }
        return life(of: times, at: now) == .unconfirmed
    }
}
