internal import AMBytes
internal import AMCore
internal import AMText

/// POST /api/amserver/v1/alerts/escalate: the next step of the groups of some alerts is due at once.
enum EscalateEndpoint {
    static func post(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (query, fingerprint, caller) = (
            try call.reader.alerts(), try call.query.fingerprint(), call.caller
        )
        if query.matchers.isEmpty, fingerprint == nil {
            throw APIError(text: "filter or fingerprint is required")
        }
        return PostedObject.act(on: call.request, name: "escalation") { (body, context) throws(APIError) in
            let (view, now) = (context.view, context.now.wall)
            let author = try author(in: body, caller)
            let slots = view.select(query, at: now).filter {
                fingerprint == nil || view.alerts[Int($0)]?.fingerprint == fingerprint
            }
            for alert in slots.compactMap({ view.alerts[Int($0)] }) {
                if let text = caller.silences.refusal(ofEscalating: view.labels.set(alert.labels)) {
                    return .answer(Responses.problem(403, text))
                }
            }
            var reader = StatusReader(view, at: now)
            let free = slots.filter { reader.status(of: $0).isActive }
            let request = EscalationRequest(
                groups: free.flatMap { view.groups(of: $0) }, by: author, in: view, at: now)
            if let obstacle = free.isEmpty && !slots.isEmpty ? .notRunning : request.obstacle {
                return .answer(Responses.problem(409, obstacle.rawValue))
            }
            return request.submit { failure in
                var out = JSONObject()
                out.objects("groups", request.outcomes.map(object))
                return failure.map { Responses.problem(503, $0) } ?? Responses.json(200, out.body())
            }
        }
    }

    private static func author(in body: PostedObject, _ caller: Caller) throws(APIError) -> String {
        if let author = caller.author { return author }
        return try body.member("createdBy", "a name of 1 to \(ButtonPress.longestName) characters") { value in
            let name = value.string?.trimmingWhiteSpace() ?? ""
            return (1...ButtonPress.longestName).contains(name.unicodeScalars.count) ? name : nil
        }
    }

    private static func object(_ outcome: EscalationRequest.Outcome) -> JSONObject {
        var out = JSONObject()
        out.object("labels", JSONObject(sorting: outcome.groupLabels.labels.map { ($0.name, $0.value) }))
        out.texts("receivers", outcome.receivers)
        out.text("escalatedBy", outcome.author)
        return out
    }
}

extension EscalationRequest {
    /// Has the engine store it.
    /// - Parameter answer: Gets the reason why that was not possible, if it was not.
    func submit(answer: @escaping @Sendable (String?) -> HTTPResponse) -> WebAction {
        .input({ .escalate(steps, $0) }) { reply in
            if case .unavailable(let text) = reply { answer(text) } else { answer(nil) }
        }
    }
}
