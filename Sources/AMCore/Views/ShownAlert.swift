/// The parts of an alert that readers use to detect changes. Its status is computed separately.
package struct ShownAlert: Sendable {
    package var fingerprint: Fingerprint
    var content: AlertContent
    package var times: AlertTimes
    /// The routes that the alert matches, as an index into `RouteSets.lists`.
    package var routeSet: UInt32
    /// Whether silences match it or rules may inhibit it. If not, it is active.
    package var mayBeSuppressed: Bool

    package var labels: LabelRun { content.labels }
}

extension AlertmanagerView {
    /// The alert in a slot, or nil if the slot is free.
    package func shown(_ slot: AlertSlot) -> ShownAlert? {
        guard let alert = alerts[slot] else { return nil }
        return ShownAlert(
            fingerprint: alert.fingerprint, content: alert.content, times: alert.times,
            routeSet: alert.routeSet,
            mayBeSuppressed: !alert.silences.isEmpty || alert.inhibitedAs != 0)
    }

    /// The indices of the groups of the alert in a slot.
    package func groups(of slot: AlertSlot) -> SlotList<GroupIndex> { alerts[slot]?.groups ?? [] }

    /// The routes that the alert in a slot matches, as an index into `RouteSets.lists`.
    package func routeSet(of slot: AlertSlot) -> UInt32? { alerts[slot]?.routeSet }
}
