/// The parts of an alert by which readers notice its changes. Its status is computed separately.
package struct ShownAlert: Sendable {
    package var fingerprint: Fingerprint
    var content: AlertContent
    package var times: AlertTimes
    /// The routes that it matches, as a number of `RouteSets`.
    package var routeSet: UInt32
    /// Whether silences match it or rules may inhibit it. If not, it is active.
    package var mayBeSuppressed: Bool

    package var labels: LabelRun { content.labels }
}

extension AlertmanagerView {
    /// The alert in a slot; nil: the slot is free.
    package func shown(_ slot: UInt32) -> ShownAlert? {
        guard let alert = alerts[Int(slot)] else { return nil }
        return ShownAlert(
            fingerprint: alert.fingerprint, content: alert.content, times: alert.times,
            routeSet: alert.routeSet,
            mayBeSuppressed: !alert.silences.isEmpty || alert.inhibitedAs != 0)
    }

    /// The indices of the groups of the alert in a slot.
    package func groups(of slot: UInt32) -> SlotList { alerts[Int(slot)]?.groups ?? [] }

    /// The routes that the alert in a slot matches, as a number of `RouteSets`.
    package func routeSet(of slot: UInt32) -> UInt32? { alerts[Int(slot)]?.routeSet }
}
