internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/alerts. The client names the *revision* (version) of the alert list that it has, and
/// gets the alerts that have changed since. Without a known revision, it gets all alerts.
enum AlertChangesEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (options, live) = (call.options, call.app.live)
        var query = try call.reader.alerts()
        query.isOnlyUnconfirmed = call.query.bool("onlyUnconfirmed", default: false)
        let since = call.query.last("since").flatMap(live.number)
        if query.selectsAll, Compression.isWanted(call.request), let since,
            let until = call.query.last("until").flatMap(live.number),
            let prepared = live.preparedChanges(since: since, until: until)
        {
            return .respond(prepared.compressed)
        }
        return .read { [query] context in
            let (revision, changes) = live.changes(since: since, context)
            return StreamedBody.response(
                RoutedAlertList(changes, matching: query, revision: live.text(revision), context, options))
        }
    }
}

/// Writes an object whose last member is `alerts`: alerts as in API v2, with the ids of their routes and the
/// time intervals that mute them.
struct RoutedAlertList: ResponseWriter {
    private let view: AlertmanagerView
    private let now: Timestamp
    private let head: JSONObject
    private let slots: [AlertSlot]
    private var next = 0
    private var writer: AlertWriter
    private var muting: MutingReader
    /// Caches the route-dependent JSON for each distinct list of routes, by an alert's `routeSet`.
    private var routings: [UInt32: AlertRouting] = [:]
    /// The same for unconfirmed alerts, by the time at which they resolve. Those of one rule share that time.
    private var unconfirmedRoutings: [UInt32: [Timestamp: AlertRouting]] = [:]

    /// - Parameter head: The other members of the object; at least one.
    init(_ slots: [AlertSlot], after head: JSONObject, _ context: ResponseContext, _ options: WebOptions) {
        (view, now) = (context.view, context.now.wall)
        self.head = head
        self.slots = slots
        writer = AlertWriter(view, count: slots.count, zone: options.localZone, at: context.now.wall)
        muting = MutingReader(view, at: context.now.wall)
    }

    /// Lists the changes up to a revision, or all alerts if `changes` is nil. A changed alert that does not
    /// match the query counts as removed.
    init(
        _ changes: AlertRevisions.Changes?, matching query: AlertQuery, revision: String,
        _ context: ResponseContext, _ options: WebOptions
    ) {
        let (view, now) = (context.view, context.now.wall)
        var slots = changes?.slots ?? view.select(query, at: now)
        var removed = changes?.removed ?? []
        if changes != nil, !query.selectsAll {
            let matching = Set(view.select(query, at: now))
            removed += slots.filter { !matching.contains($0) }.compactMap { view.shown($0)?.fingerprint }
            slots = slots.filter(matching.contains)
        }
        var head = JSONObject()
        head.text("revision", revision)
        head.bool("full", changes == nil)
        head.integer("generation", view.generation)
        head.texts("removed", removed.map(\.description))
        self.init(slots, after: head, context, options)
    }

    mutating func append(to out: inout [UInt8]) -> Bool {
        if next == 0 {
            head.append(to: &out)
            out.removeLast()
            out += ",\"alerts\":[".utf8
        }
        guard next < slots.count else {
            out += "]}\n".utf8
            return false
        }
        if next > 0 { out.append(UInt8(ascii: ",")) }
        next += writer.append(someOf: slots[next...], to: &out) { alert in
            let set = alert.routeSet
            let end: Timestamp? = view.unconfirmedUntil(alert.times, at: now)
            if let end {
                if let known = unconfirmedRoutings[set]?[end] { return known }
            } else if let known = routings[set] {
                return known
            }
            let ids = view.routeSets.lists[Int(set)].map { String($0) }.joined(separator: ",")
            let routing = AlertRouting(
                receivers: view.receivers(routeSet: set), mutedBy: muting.intervals(routeSet: set),
                extraMembers: ",\"routes\":[\(ids)]" + (end.map(JSONText.unconfirmedMembers) ?? ""))
            if let end {
                unconfirmedRoutings[set, default: [:]][end] = routing
            } else {
                routings[set] = routing
            }
            return routing
        }
        return true
    }
}
