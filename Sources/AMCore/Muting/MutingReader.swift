package import AMText

/// Finds the time intervals that mute the routes and alerts of a view at one point in time.
package struct MutingReader: Sendable {
    /// How a route is muted.
    package struct Muting: Sendable {
        /// The names of the time intervals, or empty if the route is not muted.
        package var intervals: [String]
        /// When the mute ends. Nil if the route is not muted, or is muted for more than a year.
        package var until: Timestamp?
    }

    private let view: AlertmanagerView
    private let now: Timestamp
    private var byRouteSet: [[String]?]
    /// Cached results, keyed by the names of a route's mute and active intervals, which many routes share.
    private var byIntervalNames: [[[String]]: Muting] = [:]

    package init(_ view: AlertmanagerView, at now: Timestamp) {
        self.view = view
        self.now = now
        byRouteSet = Array(repeating: nil, count: view.routeSets.lists.count)
    }

    /// The time intervals that mute the routes of an alert; empty if one of its routes is not muted.
    /// Sorted, without duplicates.
    package mutating func intervals(routeSet: UInt32) -> [String] {
        if let known = byRouteSet[Int(routeSet)] { return known }
        let byRoute = view.routeSets.lists[Int(routeSet)].map {
            view.settings.intervals(muting: view.routes.entries[$0].route, at: now)
        }
        let names = byRoute.contains([]) ? [] : Set(byRoute.joined()).sorted()
        byRouteSet[Int(routeSet)] = names
        return names
    }

    /// How the route at a position is muted.
    package mutating func muting(route position: Int) -> Muting {
        let (settings, route) = (view.settings, view.routes.entries[position].route)
        let names = [route.muteTimeIntervals, route.activeTimeIntervals]
        if let known = byIntervalNames[names] { return known }
        var muting = Muting(intervals: settings.intervals(muting: route, at: now))
        if !muting.intervals.isEmpty {
            let ofRoute = settings.timeIntervals.filter { names.joined().contains($0.name) }
            muting.until = ofRoute.flatMap(\.elements).boundaries(after: now).first {
                settings.intervals(muting: route, at: $0).isEmpty
            }
        }
        byIntervalNames[names] = muting
        return muting
    }
}
