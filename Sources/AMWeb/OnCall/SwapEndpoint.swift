internal import AMBytes
internal import AMCore
internal import AMText

/// POST /api/amserver/v1/oncall/swap: two people exchange a shift each.
enum SwapEndpoint {
    static func post(_ call: inout EndpointCall) -> WebAction {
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
                return isDryRun ? .answer(response(swap)) : submit(swap, by: caller)
            } catch {
                return .answer(response(error))
            }
        }
    }

    private static func shift(_ value: JSONValue, at path: String) throws(APIError) -> ShiftSwap.Shift {
        let object = try PostedObject(value, at: path)
        func time(_ key: String) throws(APIError) -> Timestamp {
            try object.member(key, "an RFC 3339 time") {
                $0.string.flatMap { try? Timestamp.parseAPI($0).moment }
            }
        }
        return ShiftSwap.Shift(
            schedule: try object.member("receiver", "the name of a schedule") { $0.string },
            participant: try object.member("member", "the name of a receiver") { $0.string },
            startsAt: try time("startsAt"), endsAt: try time("endsAt"))
    }

    private static func submit(_ swap: ShiftSwap, by caller: Caller) -> WebAction {
        var draft = swap.draft
        draft.user = caller.name
        return .input({ [draft] in .setSilence(draft, $0) }) { reply in
            switch reply {
            case .silence, .inMemory, .done, .alerts: response(swap)
            case .notFound: Responses.problem(409, "the overrides have changed meanwhile")
            case .refused(let text): Responses.problem(400, text)
            case .forbidden(let text): Responses.problem(403, text)
            case .unavailable(let text): Responses.problem(503, text)
            }
        }
    }

    private static func response(_ swap: ShiftSwap) -> HTTPResponse {
        var out = JSONObject()
        out.objects(
            "shifts",
            swap.result.map { shift in
                var out = JSONObject()
                out.text("receiver", shift.schedule)
                out.text("member", shift.participant)
                out.time("startsAt", shift.startsAt)
                out.time("endsAt", shift.endsAt)
                return out
            })
        out.texts("warnings", swap.warnings)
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
