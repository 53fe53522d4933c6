internal import AMCore
internal import AMMessages
internal import AMText

/// The routing tree. The id of a route is its position in the `RouteTable`.
struct RoutesEndpoint {
    private let view: AlertmanagerView
    private var muting: MutingReader

    private init(_ view: AlertmanagerView, at moment: Timestamp) {
        self.view = view
        muting = MutingReader(view, at: moment)
    }

    /// GET /api/amserver/v1/routes.
    static func tree(_: inout EndpointCall) -> WebAction {
        .read { context in
            let (view, now) = (context.view, context.now.wall)
            var endpoint = RoutesEndpoint(view, at: now)
            var out = JSONObject()
            out.integer("generation", view.generation)
            let counts = view.routeCounts(at: now)
            out.object("route", endpoint.node(0, parent: nil, counts))
            let implicit = view.routes.implicitEntries.indices.map { endpoint.node($0, parent: nil, counts) }
            if !implicit.isEmpty { out.objects("implicitRoutes", implicit) }
            return Responses.json(200, out.body())
        }
    }

    /// POST /api/amserver/v1/routes/test.
    static func test(_ call: inout EndpointCall) -> WebAction {
        PostedObject.read(call.request, name: "labels") { (body, context) throws(APIError) in
            let labels = try body.member("labels", "an object of strings", labelSet)
            let moment = try body.member("at", "an RFC 3339 time", default: context.now.wall) {
                $0.string.flatMap { try? Timestamp.parseAPI($0).moment }
            }
            let view = context.view
            let steps = view.routes.steps(for: labels)
            var endpoint = RoutesEndpoint(view, at: moment)
            var out = JSONObject()
            out.integer("generation", view.generation)
            out.time("at", moment)
            out.objects("steps", steps.map(object))
            out.objects("matches", steps.filter { $0.outcome == .taken }.map { endpoint.match($0, labels) })
            var active = SilenceQuery()
            (active.pending, active.expired) = (false, false)
            out.texts(
                "silencedBy",
                view.silences(active, at: moment).filter { $0.acknowledgesUpTo == nil && $0.matches(labels) }
                    .map(\.id))
            return Responses.json(200, out.body())
        }
    }

    /// Labels with empty values are left out, as in a posted alert.
    private static func labelSet(_ value: JSONValue) -> LabelSet? {
        guard let members = value.object else { return nil }
        let labels = members.compactMap { name, value in value.string.map { Label(name, $0) } }
        return labels.count == members.count ? LabelSet(labels.filter { !$0.value.isEmpty }) : nil
    }

    private mutating func node(_ id: Int, parent: Route?, _ counts: [(alerts: Int, groups: Int)])
        -> JSONObject
    {
        let entry = view.routes.entries[id]
        let route = entry.route
        var out = JSONObject()
        out.integer("id", id)
        out.objects("matchers", route.matchers.map(JSONObject.init(matcher:)))
        out.text("receiver", route.receiver)
        out.texts("integrations", entry.receiver.integrations.map(\.kind))
        let recipients = route.receiverNames(view.settings.schedules)
        if recipients.count > 1 { out.texts("recipients", recipients) }
        out.bool("continue", route.continues)
        switch route.groupBy {
        case .all: out.texts("groupBy", ["..."])
        case .names(let names): out.texts("groupBy", names)
        }
        out.number("groupWait", route.groupWait.inSeconds)
        out.number("groupInterval", route.groupInterval.inSeconds)
        out.number("repeatInterval", route.repeatInterval.inSeconds)
        if !route.escalation.isEmpty { out.objects("escalate", route.escalation.map(JSONObject.init(step:))) }
        out.texts("inherited", parent.map { Self.sharedMembers(route, $0) } ?? [])
        out.texts("muteTimeIntervals", route.muteTimeIntervals)
        out.texts("activeTimeIntervals", route.activeTimeIntervals)
        out.muting(muting.muting(route: id))
        out.integer("alerts", counts[id].alerts)
        out.integer("groups", counts[id].groups)
        out.objects("routes", entry.children.map { node($0, parent: route, counts) })
        return out
    }

    private static func sharedMembers(_ route: Route, _ parent: Route) -> [String] {
        let members: KeyValuePairs<String, Bool> = [
            "receiver": route.receiver == parent.receiver,
            "groupBy": route.groupBy == parent.groupBy,
            "groupWait": route.groupWait == parent.groupWait,
            "groupInterval": route.groupInterval == parent.groupInterval,
            "repeatInterval": route.repeatInterval == parent.repeatInterval,
        ]
        return members.filter(\.value).map(\.key)
    }

    private static func object(_ step: RouteStep) -> JSONObject {
        var out = JSONObject()
        out.integer("route", step.route)
        switch step.outcome {
        case .taken: out.text("result", "taken")
        case .passed: out.text("result", "passed")
        case .failed(let matcher):
            out.text("result", "failed")
            out.object("matcher", JSONObject(matcher: matcher))
        }
        return out
    }

    private mutating func match(_ step: RouteStep, _ labels: LabelSet) -> JSONObject {
        let entry = view.routes.entries[step.route]
        let groupLabels = entry.route.groupBy.groupLabels(of: labels)
        var out = JSONObject()
        out.integer("route", step.route)
        out.text("receiver", entry.route.receiver)
        out.text("groupKey", GroupKey.text(routeKey: entry.key, labels: groupLabels))
        out.map("groupLabels", groupLabels.labels.map { ($0.name, $0.value) })
        out.muting(muting.muting(route: step.route))
        return out
    }
}
