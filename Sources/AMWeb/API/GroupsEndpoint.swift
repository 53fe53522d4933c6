internal import AMCore
internal import AMMessages
internal import AMText

/// GET /alerts/groups.
enum GroupsEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (query, muted) = (try call.reader.alerts(), call.query.bool("muted", default: true))
        let (zone, revalidation) = (call.options.localZone, call.revalidation)
        return .read { context in
            let (view, now) = (context.view, context.now.wall)
            let groups = view.groups(query, muted: muted, at: now)
            return revalidation.respond(context, digest: view.digest(of: groups, at: now)) {
                StreamedBody.response(GroupList(context, groups, query.receiver, zone: zone))
            }
        }
    }
}

/// Writes the list of groups, a few alerts at a time.
private struct GroupList: ResponseWriter {
    private let context: ResponseContext
    private let groups: [ListedGroup]
    private let filter: ReceiverFilter
    private var group = 0
    private var alert = 0
    private var writer: AlertWriter
    /// By route: the routing of the alerts that are on no other route.
    private var routings: [Int: AlertRouting] = [:]

    init(_ context: ResponseContext, _ groups: [ListedGroup], _ receiver: ReceiverQuery, zone: Zone) {
        self.context = context
        self.groups = groups
        filter = ReceiverFilter(receiver, context.view)
        let count = groups.reduce(0) { $0 + $1.alerts.count }
        writer = AlertWriter(context.view, count: count, zone: zone, at: context.now.wall)
    }

    mutating func append(to out: inout [UInt8]) -> Bool {
        if group == groups.count {
            out.append(contentsOf: (groups.isEmpty ? "[]\n" : "]\n").utf8)
            return false
        }
        let current = groups[group]
        if alert == 0 { out.append(contentsOf: (group == 0 ? "[{\"alerts\":[" : ",{\"alerts\":[").utf8) }
        if alert < current.alerts.count {
            if alert > 0 { out.append(UInt8(ascii: ",")) }
            appendAlerts(of: current, to: &out)
            return true
        }
        out.append(contentsOf: "],\"labels\":".utf8)
        JSONText.append(context.view.labels.set(current.labels), to: &out)
        let entry = context.view.routes.entries[current.route]
        out.append(contentsOf: ",\"receiver\":{\"name\":".utf8)
        JSONWriter.string(entry.receiver.name, to: &out)
        out.append(contentsOf: "},\"routeLabels\":".utf8)
        JSONText.append(routeLabels(entry, current), to: &out)
        out.append(UInt8(ascii: "}"))
        group += 1
        alert = 0
        return true
    }

    private mutating func appendAlerts(of group: ListedGroup, to out: inout [UInt8]) {
        let own =
            routings[group.route]
            ?? AlertRouting(
                receivers: [context.view.routes.entries[group.route].receiver.name], mutedBy: group.mutedBy)
        routings[group.route] = own
        alert += writer.append(someOf: group.alerts[alert...], to: &out) { alert in
            if alert.groupCount == 1 { return own }
            let names = context.view.receivers(groups: context.view.groups(of: alert.slot), filter)
            return AlertRouting(receivers: names, mutedBy: group.mutedBy)
        }
    }

    private func routeLabels(_ entry: RouteTable.Entry, _ group: ListedGroup) -> LabelSet {
        guard !entry.route.labels.isEmpty else { return LabelSet() }
        let view = context.view
        let now = context.now.wall
        let members = view.groups[group.index]?.alerts ?? []
        let alerts = members.compactMap { slot -> NotifiedAlert? in
            guard let alert = view.alerts[slot] else { return nil }
            let (annotations, url) = alert.annotationsAndURL
            return NotifiedAlert(
                fingerprint: alert.fingerprint, labels: view.labels.set(alert.labels),
                annotations: annotations, generatorURL: url, times: alert.times,
                isResolved: view.isResolved(alert.times, at: now))
        }
        return context.routeLabels(
            RouteLabelsRequest(route: entry, groupLabels: view.labels.set(group.labels), alerts: alerts))
    }
}
