package import AMText

/// Time intervals mute routes.
extension Settings {
    /// Names of the time intervals that mute a route at a time: all its active intervals if none of them
    /// applies, otherwise the mute intervals that apply.
    package func intervals(muting route: Route, at moment: Timestamp) -> [String] {
        if isOutside(route.activeTimeIntervals, at: moment) { return route.activeTimeIntervals }
        return route.muteTimeIntervals.filter { applies($0, at: moment) }
    }

    /// Whether a route has active intervals, and none of them applies.
    package func isOutside(_ active: [String], at moment: Timestamp) -> Bool {
        !active.isEmpty && !active.contains { applies($0, at: moment) }
    }

    /// The names of mute intervals, each repeated once for every element that applies. This is how
    /// Alertmanager lists them for a group.
    package func applyingElements(of names: [String], at moment: Timestamp) -> [String] {
        names.flatMap { name in elements(of: name).filter { $0.contains(moment) }.map { _ in name } }
    }

    package func elements(of name: String) -> [TimeInterval] {
        timeIntervals.first { $0.name.sameBytes(as: name) }?.elements ?? []
    }

    private func applies(_ name: String, at moment: Timestamp) -> Bool {
        elements(of: name).contains { $0.contains(moment) }
    }
}
