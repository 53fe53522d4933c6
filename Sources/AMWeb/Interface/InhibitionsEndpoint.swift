internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/inhibitions: the inhibition rules and the alerts that they inhibit now.
enum InhibitionsEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let query = call.query
        let fingerprint = try query.fingerprint()
        let limit = try query.value("limit", "a number that is not negative") { UInt32($0) } ?? 100
        return .read { context in
            let (view, now) = (context.view, context.now.wall)
            let slots =
                if let fingerprint {
                    view.slot(of: fingerprint).map { [$0] } ?? []
                } else {
                    view.select(AlertQuery(), at: now)
                }
            let byRule = view.inhibitions(of: slots, at: now)
            return ObjectList(byRule.indices.filter { fingerprint == nil || !byRule[$0].isEmpty }) { index in
                let rule = view.settings.inhibitRules[index]
                var out = JSONObject()
                out.integer("index", index)
                out.text("name", rule.name)
                out.objects("sourceMatchers", rule.source.map(JSONObject.init(matcher:)))
                out.objects("targetMatchers", rule.target.map(JSONObject.init(matcher:)))
                out.texts("equal", rule.equal)
                out.integer("sourceCount", view.select(AlertQuery(matchers: rule.source), at: now).count)
                out.integer("targetCount", byRule[index].count)
                let pairs = byRule[index].prefix(Int(limit)).map {
                    JSONObject(sorting: [
                        ("source", $0.source.description), ("target", $0.target.description),
                    ])
                }
                out.objects("inhibited", pairs)
                return out
            }.response
        }
    }
}
