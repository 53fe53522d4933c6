internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/escalations: the configured escalation steps of each route, with their receivers and
/// delays.
enum EscalationsEndpoint {
    static func get(_: inout EndpointCall) -> WebAction {
        .read { context in
            let (entries, settings) = (context.view.routes.entries, context.view.settings)
            var matchers = entries.map(\.route.matchers)
            for (id, entry) in entries.enumerated() {
                for child in entry.children { matchers[child] = matchers[id] + matchers[child] }
            }
            let listed = (0..<context.view.routes.treeCount).filter {
                entries[$0].recipients.count > 1 || entries[$0].tracksUnacknowledgedTime
            }
            let names = Set(listed.flatMap { entries[$0].recipients.map { Array($0.name.utf8) } })
            var out = JSONObject()
            out.integer("generation", context.view.generation)
            out.objects("routes", listed.map { object(entries[$0].route, id: $0, matchers[$0]) })
            out.objects(
                "receivers",
                settings.receivers.filter { names.contains(Array($0.name.utf8)) }.map {
                    object($0, settings.schedule(named: $0.name))
                })
            return Responses.json(200, out.body())
        }
    }

    private static func object(_ route: Route, id: Int, _ matchers: [Matcher]) -> JSONObject {
        var out = JSONObject()
        out.integer("id", id)
        out.objects("matchers", matchers.map(JSONObject.init(matcher:)))
        out.text("receiver", route.receiver)
        out.number("repeatInterval", route.repeatInterval.inSeconds)
        out.objects("steps", route.escalation.map(JSONObject.init(step:)))
        return out
    }

    private static func object(_ receiver: Receiver, _ schedule: Schedule?) -> JSONObject {
        var out = JSONObject()
        out.text("name", receiver.name)
        if let schedule {
            out.texts("members", schedule.participants)
            out.texts("announce", schedule.announce)
        }
        out.objects("integrations", receiver.integrations.map(object))
        return out
    }

    private static func object(_ integration: IntegrationRef) -> JSONObject {
        var out = JSONObject()
        out.text("name", integration.kind)
        out.integer("index", integration.index)
        out.textIfAny("medium", integration.medium)
        out.number("after", integration.after.inSeconds)
        out.bool("notifyHandover", integration.notifyHandover)
        if integration.ackDuration != nil { out.bool("ackButton", true) }
        return out
    }
}

extension JSONObject {
    init(step: EscalationStep) {
        self.init()
        text("receiver", step.receiver)
        number("after", step.after.inSeconds)
        text("if", step.condition.rawValue)
    }
}
