internal import AMCore
internal import AMMessages
internal import AMText

/// GET /alerts.
enum AlertsEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let query = try call.reader.alerts()
        let (zone, revalidation) = (call.options.localZone, call.revalidation)
        return .read { context in
            let (view, now) = (context.view, context.now.wall)
            let slots = view.select(query, at: now)
            return revalidation.respond(context, digest: view.digest(of: slots, at: now)) {
                StreamedBody.response(AlertList(view, slots, zone: zone, at: now))
            }
        }
    }
}

/// Writes the list of alerts, a few at a time.
private struct AlertList: ResponseWriter {
    private let view: AlertmanagerView
    private let slots: [AlertSlot]
    private var next = 0
    private var writer: AlertWriter
    /// Caches the `receivers` JSON for each distinct list of routes, indexed by an alert's `routeSet`. An
    /// element is nil until it is first needed.
    private var routings: [AlertRouting?]

    init(_ view: AlertmanagerView, _ slots: [AlertSlot], zone: Zone, at now: Timestamp) {
        self.view = view
        self.slots = slots
        writer = AlertWriter(view, count: slots.count, zone: zone, at: now)
        routings = Array(repeating: nil, count: view.routeSets.lists.count)
    }

    mutating func append(to out: inout [UInt8]) -> Bool {
        if next == slots.count {
            out.append(contentsOf: (slots.isEmpty ? "[]\n" : "]\n").utf8)
            return false
        }
        out.append(UInt8(ascii: next == 0 ? "[" : ","))
        next += writer.append(someOf: slots[next...], to: &out) { alert in
            if let known = routings[Int(alert.routeSet)] { return known }
            let routing = AlertRouting(receivers: view.receivers(routeSet: alert.routeSet))
            routings[Int(alert.routeSet)] = routing
            return routing
        }
        return true
    }
}
