internal import AMBytes
internal import AMCore
internal import AMText

/// GET /api/amserver/v1/shadow: where a shadow and its peers differ.
enum ShadowEndpoint {
    static func get(_ call: inout EndpointCall) -> WebAction {
        .read { context in
            guard let shadow = context.view.shadow else {
                return Responses.problem(404, "this server is no shadow (--shadow)")
            }
            var out = JSONObject()
            out.time("since", shadow.result.since)
            out.integer("same", shadow.result.same)
            out.integer("pending", shadow.pending)
            out.objects("differences", shadow.result.differences.map(json))
            var counts = JSONObject()
            for kind in ShadowDifference.Kind.allCases {
                counts.integer(kind.rawValue, shadow.result.counts[kind] ?? 0)
            }
            out.object("counts", counts)
            out.texts("peers", shadow.peers)
            out.time("warmUpEndsAt", shadow.judgesAfter)
            return Responses.json(200, out.body())
        }
    }

    private static func json(_ difference: ShadowDifference) -> JSONObject {
        var out = JSONObject()
        out.text("kind", difference.kind.rawValue)
        out.time("time", difference.time)
        out.text("receiver", difference.receiver)
        out.text("integration", difference.integration)
        out.text("groupKey", difference.groupKey)
        out.text("reason", difference.reason)
        return out
    }
}
