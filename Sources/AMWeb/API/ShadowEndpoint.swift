internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/shadow: how the notifications that a shadow node would have sent differ from those
/// that its peers did send.
enum ShadowEndpoint {
    static func get(_ call: inout EndpointCall) -> WebAction {
        .read { context in
            guard let shadow = context.view.shadow else {
                return Responses.problem(404, "this server is not a shadow (--shadow)")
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
            out.texts("peers", shadow.peers.map(\.name))
            out.time("warmUpEndsAt", shadow.judgesAfter)
            out.texts("peerAddresses", shadow.peers.map(\.endpoint.description))
            addTotals(shadow.result, to: &out)
            return Responses.json(200, out.body())
        }
    }

    private static func addTotals(_ result: ShadowResult, to out: inout JSONObject) {
        out.integer("comparedSeconds", result.comparedFor.nanoseconds / 1_000_000_000)
        out.bool("hasAlerts", result.hasAlerts)
        out.objects("receivers", result.sortedReceivers.map(json))
        let causes = ShadowDifference.Cause.allCases.filter { result.causes[$0] != nil }
        out.objects("causes", causes.map { json($0, count: result.causes[$0] ?? 0) })
        out.objects("apart", result.apart.map(json))
    }

    private static func json(_ name: String, _ totals: ShadowResult.Totals) -> JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.integer("theirs", totals.theirs)
        out.integer("ours", totals.ours)
        out.integer("excused", totals.excused)
        return out
    }

    private static func json(_ cause: ShadowDifference.Cause, count: Int) -> JSONObject {
        var out = JSONObject()
        out.text("name", cause.rawValue)
        out.text("heading", cause.heading)
        out.integer("count", count)
        out.bool("apart", cause.standsApart)
        return out
    }

    private static func json(_ difference: ShadowDifference) -> JSONObject {
        var out = JSONObject()
        out.text("kind", difference.kind.rawValue)
        out.time("time", difference.time)
        out.text("receiver", difference.receiver)
        out.text("integration", difference.integration)
        out.text("groupKey", difference.groupKey)
        out.text("reason", difference.reason)
        out.text("cause", difference.cause.rawValue)
        if let muter = difference.mutedBy { out.text("mutedBy", muter.rawValue) }
        if let alert = difference.alert {
            out.text("alert", alert.labels)
            out.text("fingerprint", alert.fingerprint.description)
        }
        return out
    }
}
