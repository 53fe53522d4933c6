/// The routes of the alerts under a configuration that is about to be loaded. Matching all alerts in the turn
/// of the reload would delay updates and notifications, so it is done beforehand, spread over many turns.
struct PreparedRoutes {
    private struct Match {
        let fingerprint: Fingerprint
        let routeSet: UInt32
    }

    let generation: Int
    private var router: Router
    private(set) var routeSets = RouteSets()
    /// By slot.
    private var matches = IndexedArray<AlertSlot, Match?>()

    /// Returns nil if preparing is not worthwhile, because the routing is unchanged or there are few alerts.
    init?(_ settings: Settings, generation: Int, _ tables: inout Tables, fewAlerts: Int) {
        guard tables.alerts.count > fewAlerts else { return nil }
        let routes = RouteTable(settings)
        guard !routes.routesAlike(tables.routes) else { return nil }
        self.generation = generation
        router = Router(routes, labels: &tables.labels)
    }

    /// Matches the alerts of the next slots.
    mutating func advance(_ probe: inout LabelProbe, _ tables: Tables) {
        let all = tables.alerts.slots.count
        for slot in tables.alerts.slots.indices.dropFirst(matches.count).prefix(all / Input.reloadParts + 1) {
            guard let alert = tables.alerts.slots[slot] else {
                matches.append(nil)
                continue
            }
            probe.load(alert.labels)
            let routeSet = routeSets.number(router.match(probe, tables.labels))
            matches.append(Match(fingerprint: alert.fingerprint, routeSet: routeSet))
        }
    }

    /// Returns the number in `routeSets` of an alert's new routes, or nil if they are not prepared, as for an
    /// alert that arrived after its slot was matched.
    func routeSet(in slot: AlertSlot, of fingerprint: Fingerprint) -> UInt32? {
        guard slot < matches.endIndex, let match = matches[slot], match.fingerprint == fingerprint else {
            return nil
        }
        return match.routeSet
    }

    func release(_ labels: inout LabelTable) { router.release(&labels) }
}

extension Input {
    /// The number of `prepareReload` inputs that are needed to match all alerts.
    package static let reloadParts = 256
}
