internal import AMCore
internal import AMMessages
internal import AMText

/// Swaps, and previews of overrides.
enum ShiftChangeEndpoint {
    /// POST /api/amserver/v1/oncall/preview: which shifts and steps an override would hand over.
    static func preview(_ call: inout EndpointCall) -> WebAction {
        let permission = call.caller.silences
        return PostedObject.read(call.request, name: "override") { (body, context) throws(APIError) in
            let receiver = try body.member("receiver", "the name of a schedule", default: "") { $0.string }
            let absent = try body.member("for", "the name of a receiver", default: "") { $0.string }
            if receiver.isEmpty, absent.isEmpty {
                throw APIError(text: "an override needs receiver, for or both")
            }
            var draft = SilenceDraft(
                standIn: try body.member("member", "the name of a receiver") { $0.string },
                receiver: receiver.isEmpty ? nil : receiver, replaced: absent.isEmpty ? nil : absent,
                startsAt: try time("startsAt", of: body), endsAt: try time("endsAt", of: body))
            draft.permission = permission
            guard max(draft.startsAt, context.now.wall) < draft.endsAt else {
                throw APIError(text: "an override must end after its start, and in the future")
            }
            do throws(ShiftSwap.Failure) {
                let preview = try OverridePreview(draft, in: context.view, at: context.now.wall)
                return response(
                    preview.transfers.map { object($0.shift, previous: $0.previous) }, preview.warnings,
                    steps: preview.stepTransfers.map { object($0.shift, previous: $0.previous) })
            } catch {
                return response(error)
            }
        }
    }

    /// POST /api/amserver/v1/oncall/swap: two people exchange shifts.
    static func swap(_ call: inout EndpointCall) -> WebAction {
        let caller = call.caller
        return PostedObject.act(on: call.request, name: "swap") { (body, context) throws(APIError) in
            let listed = try body.member("shifts", "a list of two shifts") {
                $0.array?.count == 2 ? $0.array : nil
            }
            let (first, second) = (try shift(listed[0], at: "shifts.0"), try shift(listed[1], at: "shifts.1"))
            let comment = try body.member("comment", "a string", default: "") { $0.string }
            let isDryRun = try body.member("dryRun", "true or false", default: false) { $0.bool }
            let author = if let user = caller.author { user } else { try body.givenName() }
            do throws(ShiftSwap.Failure) {
                let swap = try ShiftSwap(
                    first, second, by: author, comment: comment, caller.silences, in: context.view,
                    at: context.now.wall)
                return isDryRun ? .respond(response(swap)) : submit(swap, by: caller)
            } catch {
                return .respond(response(error))
            }
        }
    }

    private static func shift(_ value: JSONValue, at path: String) throws(APIError) -> ShiftSwap.Shift {
        let object = try PostedObject(value, at: path)
        return ShiftSwap.Shift(
            schedule: try object.member("receiver", "the name of a schedule") { $0.string },
            participant: try object.member("member", "the name of a receiver") { $0.string },
            startsAt: try time("startsAt", of: object), endsAt: try time("endsAt", of: object))
    }

    private static func time(_ key: String, of object: PostedObject) throws(APIError) -> Timestamp {
        try object.member(key, "an RFC 3339 time") {
            $0.string.flatMap { try? Timestamp.parseAPI($0).moment }
        }
    }

    private static func submit(_ swap: ShiftSwap, by caller: Caller) -> WebAction {
        var draft = swap.draft
        draft.user = caller.name
        return .input({ [draft] in .setSilence(draft, $0) }) { reply in
            switch reply {
            case .silence(let id), .inMemory(let id, _): response(swap, id: id)
            case .done, .alerts: response(swap)
            case .notFound: Responses.problem(409, "the overrides have changed meanwhile")
            case .refused(let text): Responses.problem(400, text)
            case .forbidden(let text): Responses.problem(403, text)
            case .unavailable(let text): Responses.problem(503, text)
            }
        }
    }

    private static func object(_ shift: ShiftSwap.Shift, previous: String? = nil) -> JSONObject {
        var out = JSONObject(shift)
        if let previous { out.text("replaces", previous) }
        return out
    }

    private static func response(_ swap: ShiftSwap, id: String? = nil) -> HTTPResponse {
        response(swap.result.map { object($0) }, swap.warnings, id: id)
    }

    private static func response(
        _ shifts: [JSONObject], _ warnings: [String], steps: [JSONObject] = [], id: String? = nil
    )
        -> HTTPResponse
    {
        var out = JSONObject()
        if let id { out.text("id", id) }
        out.objects("shifts", shifts)
        if !steps.isEmpty { out.objects("steps", steps) }
        out.texts("warnings", warnings)
        return Responses.json(200, out.body())
    }

    private static func response(_ failure: ShiftSwap.Failure) -> HTTPResponse {
        switch failure {
        case .invalid(let text): Responses.problem(400, text)
        case .forbidden(let text): Responses.problem(403, text)
        case .conflict(let text): Responses.problem(409, text)
        }
    }
}
