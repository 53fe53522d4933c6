internal import AMBytes
internal import AMCore
internal import AMText

/// GET /api/amserver/v1/oncall: who is on call for each on-call receiver, now or in a range of time.
enum OnCallEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (start, end) = (try call.query.time("start"), try call.query.time("end"))
        let filter = TurnFilter(call.query)
        let format = try call.query.value("format", "json or ics") {
            ["json", "ics"].contains($0) ? $0 : nil
        }
        if format == "ics" {
            guard start == nil, end == nil else {
                throw APIError(text: "format=ics has the next 90 days, and takes neither start nor end")
            }
            return CalendarEndpoint.calendar(filter)
        }
        return .read { context in
            let start = start ?? context.now.wall
            let end = end ?? start
            if let text = Rotation.rangeError(from: start, to: end) { return Responses.problem(400, text) }
            var body = Array("[".utf8)
            let settings = context.view.settings
            if let text = filter.unknownName(in: settings) { return Responses.problem(404, text) }
            for (rotation, members) in zip(settings.rotations, settings.membersWhoMayStandIn)
            where filter.includes(rotation) {
                if body.count > 1 { body.append(UInt8(ascii: ",")) }
                var out = JSONObject()
                out.text("receiver", rotation.name)
                out.objects("shifts", filter.periods(of: rotation, from: start, to: end).map(object))
                out.texts("members", members)
                out.append(to: &body)
            }
            return Responses.json(200, body + "]\n".utf8)
        }
    }

    private static func object(_ period: Rotation.Period) -> JSONObject {
        var out = JSONObject()
        out.text("member", period.member)
        for (key, time) in [("startsAt", period.startsAt), ("endsAt", period.endsAt)] {
            if let time { out.text(key, time.apiText()) } else { out.null(key) }
        }
        if let cover = period.cover {
            var details = JSONObject()
            details.text("id", cover.override.id)
            details.text("replaces", cover.replaces)
            details.text("createdBy", cover.override.createdBy)
            details.text("comment", cover.override.comment)
            out.object("override", details)
        }
        return out
    }
}

extension JSONObject {
    /// Adds who is on call for a group and which escalation steps are to come, where there are such.
    mutating func addOnCall(of group: GroupExplanation) {
        if let member = group.onCall { text("onCall", member) }
        guard let outlook = group.escalation else { return }
        var escalation = JSONObject()
        escalation.text("since", outlook.since.apiText())
        escalation.objects(
            "next",
            outlook.coming.map { next in
                var out = JSONObject()
                out.text("receiver", next.receiver)
                if let member = next.member { out.text("member", member) }
                if let id = next.integration { out.text("integration", "\(id.kind)[\(id.index)]") }
                out.text("at", next.dueAt.apiText())
                out.text("if", next.condition.rawValue)
                return out
            })
        object("escalation", escalation)
    }
}
