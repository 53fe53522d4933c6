internal import AMCore
internal import AMMessages
internal import AMText

/// /api/amserver/v1/heartbeats: the list of heartbeats, and their beats.
enum HeartbeatsEndpoint {
    static func list(_ call: inout EndpointCall) -> WebAction {
        .read { context in
            var body = Array("[".utf8)
            for watch in context.view.heartbeats {
                if body.count > 1 { body.append(UInt8(ascii: ",")) }
                var out = JSONObject()
                out.text("name", watch.heartbeat.name)
                if let seen = watch.lastSeen {
                    out.text("lastSeen", seen.apiText())
                } else {
                    out.null("lastSeen")
                }
                out.text("deadline", watch.deadline.apiText())
                out.bool("missing", watch.isMissing(at: context.now.wall))
                out.append(to: &body)
            }
            return Responses.json(200, body + "]\n".utf8)
        }
    }

    /// The body is ignored, so that any program that can call a webhook can send beats.
    static func beat(_ call: inout EndpointCall) -> WebAction {
        let name = call.parameter
        return .input({ .beat(name, $0) }) { reply in
            switch reply {
            case .notFound: Responses.problem(404, "no heartbeat is named \(Quote.quote(name))")
            case .unavailable(let text): Responses.problem(503, text)
            default: Responses.empty(204)
            }
        }
    }
}
