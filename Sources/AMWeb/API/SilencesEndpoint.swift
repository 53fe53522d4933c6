internal import AMCore
internal import AMMessages
internal import AMText

/// The operations on silences.
enum SilencesEndpoint {
    /// How a list treats overrides. `marked` adds the field `ignored` to those that have no effect.
    private enum Overrides { case hidden, plain, marked }

    /// GET /silences. A client that can tell overrides from silences says so in a header.
    static func list(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let isAsked = call.request.headers["AMServer-Overrides"] == "include"
        let overrides: Overrides = isAsked ? .marked : call.options.hidesOverrides ? .hidden : .plain
        return list(try call.reader.silences(), overrides, call.revalidation, warns: false)
    }

    /// GET /api/amserver/v1/silences. Silences that can never match get a `warning` field. At most 1,000
    /// candidates are checked.
    static func listWithWarnings(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        list(try call.reader.silences(), .marked, call.revalidation, warns: true)
    }

    private static func list(
        _ query: SilenceQuery, _ overrides: Overrides, _ revalidation: Revalidation, warns: Bool
    ) -> WebAction {
        .read { context in
            var found = context.view.silences(query, at: context.now.wall)
            if overrides == .hidden { found.removeAll(where: \.isOverride) }
            if let odd = found.first(where: { $0.matcherSets.count > 1 }) { return tooManySets(odd) }
            return revalidation.respond(context, digest: context.view.silencesDigest(at: context.now.wall)) {
                let ignored =
                    overrides == .marked
                    ? IgnoredOverrides(in: context.view, at: context.now.wall).causes : [:]
                return StreamedBody.response(
                    SilenceList(found, ignored: ignored, at: context.now.wall, warns: warns))
            }
        }
    }

    /// GET /silence/{id}.
    static func get(_ call: inout EndpointCall) -> WebAction {
        let id = call.parameter
        guard UUIDText.isValid(id) else { return .respond(invalid(id: id)) }
        return .read { context in
            guard let silence = context.view.silence(id: id) else { return Responses.empty(404) }
            if silence.matcherSets.count > 1 { return tooManySets(silence) }
            var body: [UInt8] = []
            silence.append(to: &body, at: context.now.wall)
            body.append(UInt8(ascii: "\n"))
            return Responses.json(200, body)
        }
    }

    /// DELETE /silence/{id}.
    static func delete(_ call: inout EndpointCall) -> WebAction {
        let (id, caller) = (call.parameter, call.caller)
        guard UUIDText.isValid(id) else { return .respond(invalid(id: id)) }
        return .input({ .expireSilence(id: id, $0, user: caller.name, permission: caller.silences) }) {
            reply in
            switch reply {
            case .notFound: Responses.empty(404)
            case .refused(let text): Responses.problem(500, text)
            case .forbidden(let text): Responses.problem(403, text)
            case .unavailable(let text): Responses.problem(503, text)
            case .inMemory(_, let failure): Responses.warning(notKept(failure), beside: Responses.empty(200))
            case .done, .alerts, .silence: Responses.empty(200)
            }
        }
    }

    /// POST /silences. The caller's `author`, if there is one, replaces the posted `createdBy`.
    static func post(_ call: inout EndpointCall) -> WebAction {
        let (request, caller) = (call.request, call.caller)
        if let rejection = RequestBody.problem(request, name: "silence") { return .respond(rejection) }
        return .decode { context in
            do throws(BodyError) {
                switch try SilenceDecoder.decode(request.body) {
                case .refused(let fault): return .respond(Responses.schema(fault))
                case .draft(var draft):
                    draft.createdBy = caller.author ?? draft.createdBy
                    draft.user = caller.name
                    draft.permission = caller.silences
                    draft.warning = draft.contradiction
                    if let text = draft.requestError(now: context.now.wall) {
                        return .respond(Responses.problem(400, text))
                    }
                    // Clients in Go and C# send the year 1 if `startsAt` is not set.
                    if draft.startsAt.isZero { draft.startsAt = context.now.wall }
                    return submit(draft)
                }
            } catch {
                return .respond(RequestBody.unreadable("silence", error))
            }
        }
    }

    private static func submit(_ draft: SilenceDraft) -> WebAction {
        guard draft.annotations[SilenceAnnotation.override] != nil else {
            return .input({ .setSilence(draft, $0) }) { response($0, warning: draft.warning) }
        }
        // This silence is an on-call override, and its warning depends on the other overrides. The view that
        // `decode` provides lacks them, so use `inspect` to get a complete view.
        return .inspect { context in
            // If the preview fails, the engine reports why.
            let warnings =
                (try? OverridePreview(draft, in: context.view, at: context.now.wall))?.warnings ?? []
            let warning = warnings.isEmpty ? nil : warnings.joined(separator: " ")
            return .input({ .setSilence(draft, $0) }) { response($0, warning: warning) }
        }
    }

    /// - Parameter warning: Sent in the `Warning` header of a successful response.
    private static func response(_ reply: Reply, warning: String?) -> HTTPResponse {
        switch reply {
        case .silence(let id):
            var body = Array("{".utf8)
            JSONText.append("silenceID", id, isFirst: true, to: &body)
            body.append(contentsOf: "}\n".utf8)
            let response = Responses.json(200, body)
            return warning.map { Responses.warning($0, beside: response) } ?? response
        case .inMemory(let id, let failure): return response(.silence(id: id), warning: notKept(failure))
        case .notFound: return Responses.problem(404, "silence not found")
        case .refused(let text): return Responses.problem(400, text)
        case .forbidden(let text): return Responses.problem(403, text)
        case .unavailable(let text): return Responses.problem(503, text)
        case .done, .alerts: return Responses.empty(200)
        }
    }

    private static func invalid(id: String) -> HTTPResponse {
        Responses.framework(422, code: 601, "silenceID in path must be of type uuid: \(Quote.quote(id))")
    }

    private static func notKept(_ failure: String) -> String {
        "this change would not survive a restart, because the journal cannot be written now: \(failure)"
    }

    private static func tooManySets(_ silence: Silence) -> HTTPResponse {
        Responses.problem(
            500,
            "silence '\(silence.id)' has multiple matcher sets which is not supported by this API version")
    }
}

/// Writes the list of silences, one at a time.
private struct SilenceList: ResponseWriter {
    private let silences: [Silence]
    /// `IgnoredOverrides.causes`.
    private let ignored: [String: String]
    private let now: Timestamp
    private var next = 0
    /// How many more silences may be checked for matchers that exclude each other, which can be slow. At 0,
    /// no more warnings are added.
    private var remainingChecks: Int

    init(_ silences: [Silence], ignored: [String: String], at now: Timestamp, warns: Bool) {
        self.silences = silences
        self.ignored = ignored
        self.now = now
        remainingChecks = warns ? 1_000 : 0
    }

    private mutating func warning(about silence: Silence) -> String? {
        guard remainingChecks > 0, let matchers = silence.matcherSets.first?.allUsable,
            SilenceContradiction.isPossible(matchers)
        else { return nil }
        remainingChecks -= 1
        return SilenceContradiction.warning(about: matchers)
    }

    mutating func append(to out: inout [UInt8]) -> Bool {
        if next == silences.count {
            out.append(contentsOf: (silences.isEmpty ? "[]\n" : "]\n").utf8)
            return false
        }
        out.append(UInt8(ascii: next == 0 ? "[" : ","))
        silences[next].append(
            to: &out, at: now, warning: warning(about: silences[next]), ignored: ignored[silences[next].id])
        next += 1
        return true
    }
}

extension Silence {
    /// Appends the silence as JSON of the API; it must have one matcher set.
    fileprivate func append(
        to out: inout [UInt8], at now: Timestamp, warning: String? = nil, ignored: String? = nil
    ) {
        out.append(UInt8(ascii: "{"))
        JSONText.append("id", id, isFirst: true, to: &out)
        out.append(contentsOf: ",\"status\":{".utf8)
        JSONText.append("state", state(at: now).rawValue, isFirst: true, to: &out)
        out.append(contentsOf: "},\"updatedAt\":\"".utf8)
        updatedAt.appendAPI(to: &out)
        out.append(UInt8(ascii: "\""))
        if !annotations.isEmpty {
            out.append(contentsOf: ",\"annotations\":".utf8)
            JSONText.append(annotations, to: &out)
        }
        JSONText.append("comment", comment, to: &out)
        JSONText.append("createdBy", createdBy, to: &out)
        out.append(contentsOf: ",\"endsAt\":\"".utf8)
        endsAt.appendAPI(to: &out)
        out.append(contentsOf: "\",\"matchers\":[".utf8)
        for (i, matcher) in (matcherSets.first ?? []).enumerated() {
            let isEqual = matcher.op == .equal || matcher.op == .regexp
            let isRegex = matcher.op == .regexp || matcher.op == .notRegexp
            out.append(contentsOf: "\(i > 0 ? "," : ""){\"isEqual\":\(isEqual),\"isRegex\":\(isRegex)".utf8)
            JSONText.append("name", matcher.name, to: &out)
            JSONText.append("value", matcher.value, to: &out)
            out.append(UInt8(ascii: "}"))
        }
        out.append(contentsOf: "],\"startsAt\":\"".utf8)
        startsAt.appendAPI(to: &out)
        out.append(UInt8(ascii: "\""))
        if let ignored { JSONText.append("ignored", ignored, to: &out) }
        if let warning { JSONText.append("warning", warning, to: &out) }
        out.append(UInt8(ascii: "}"))
    }
}
