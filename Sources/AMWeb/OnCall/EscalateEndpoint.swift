internal import AMCore
internal import AMMessages
internal import AMText

/// /api/amserver/v1/alerts/escalate. POST triggers the next escalation step now, for the groups of the
/// selected alerts. GET shows whom that would notify.
struct EscalateEndpoint {
    private let query: AlertQuery
    private let fingerprint: Fingerprint?
    private let caller: Caller

    private init(_ call: inout EndpointCall) throws(APIError) {
        (query, fingerprint, caller) = (try call.reader.alerts(), try call.query.fingerprint(), call.caller)
        if query.matchers.isEmpty, fingerprint == nil {
            throw APIError(text: "filter or fingerprint is required")
        }
    }

    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let endpoint = try EscalateEndpoint(&call)
        let author = call.caller.author(naming: try call.query.givenName())
        return .inspect { context in
            endpoint.decide(by: author, seenAt: nil, context) { request in
                var out = JSONObject()
                out.text("shownAt", context.now.wall.rfc3339Nano())
                out.objects("groups", request.outcomes.map(object))
                return .respond(Responses.json(200, out.body()))
            }
        }
    }

    static func post(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let endpoint = try EscalateEndpoint(&call)
        return PostedObject.act(on: call.request, name: "escalation") { (body, context) throws(APIError) in
            let seenAt = try body.member("shownAt", "an RFC 3339 time", default: context.now.wall) {
                $0.string.flatMap { Timestamp(rfc3339: $0) }
            }
            return endpoint.decide(by: try body.author(endpoint.caller), seenAt: seenAt, context) { request in
                request.submit { failure in
                    var out = JSONObject()
                    out.objects("groups", request.outcomes.map(object))
                    return failure.map { Responses.problem(503, $0) } ?? Responses.json(200, out.body())
                }
            }
        }
    }

    private func decide(
        by author: String, seenAt: Timestamp?, _ context: ResponseContext,
        ifPossible act: (EscalationRequest) -> WebAction
    ) -> WebAction {
        let (view, now) = (context.view, context.now.wall)
        let slots = view.select(query, at: now).filter {
            fingerprint == nil || view.alerts[$0]?.fingerprint == fingerprint
        }
        let permission = caller.silences.forAnswering(view.settings)
        for alert in slots.compactMap({ view.alerts[$0] }) {
            let labels = view.labels.set(alert.labels)
            if !permission.covers(labels),
                let text = caller.silences.rejection(
                    ofEscalating: labels, showsLabels: caller.rights.contains(.read))
            {
                return .respond(Responses.problem(403, text))
            }
        }
        let request = EscalationRequest(
            view.slotsByGroup(slots), by: author, seenAt: seenAt, in: view, at: now)
        return request.obstacle.map { .respond(Responses.problem(409, $0.rawValue)) } ?? act(request)
    }

    private static func object(_ outcome: EscalationRequest.Outcome) -> JSONObject {
        var out = JSONObject()
        out.object("labels", JSONObject(sorting: outcome.groupLabels.labels.map { ($0.name, $0.value) }))
        out.texts("receivers", outcome.receivers)
        out.text("escalatedBy", outcome.author)
        out.bool("alreadyNotified", outcome.isAlreadyNotified)
        return out
    }
}

extension EscalationRequest {
    /// Submits the request to the engine.
    /// - Parameter makeResponse: Makes the response from the error message, which is nil on success.
    func submit(makeResponse: @escaping @Sendable (String?) -> HTTPResponse) -> WebAction {
        .input({ .escalate(self, $0) }) { reply in
            if case .unavailable(let text) = reply { makeResponse(text) } else { makeResponse(nil) }
        }
    }
}
