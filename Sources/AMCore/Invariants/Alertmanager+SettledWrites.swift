internal import AMText

/// Tells tests which parts of `wholeState()` must be in the journal by now.
extension Alertmanager {
    /// Whether new times or details of alerts may still wait to be written. It asks the timers and not
    /// `LateWrites`, so that a write without a timer counts as lost.
    package var awaitsLateWrites: Bool { timers.contains(.writeRefreshes) }

    /// Whether the gaps count as written, and an alert was last updated before the end of one.
    package var reliesOnWrittenGaps: Bool {
        guard tables.gapTracker.isWritten else { return false }
        for slot in tables.alerts.slots.indices {
            if let times = tables.alerts.slots[slot]?.times, tables.gapTracker.gap(after: times) != nil {
                return true
            }
        }
        return false
    }
}
