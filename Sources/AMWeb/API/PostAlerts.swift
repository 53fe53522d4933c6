internal import AMBytes
internal import AMCore
internal import AMText

/// POST /alerts.
enum PostAlerts {
    static func post(_ call: inout EndpointCall) -> WebAction {
        let (request, options) = (call.request, call.options)
        if let refusal = RequestBody.problem(request, name: "alerts") { return .answer(refusal) }
        return .decode { context in Self.take(request.body, options, context) }
    }

    /// Accepts all valid alerts, whatever is wrong with the others.
    private static func take(_ body: [UInt8], _ options: WebOptions, _ context: ResponseContext) -> WebAction
    {
        var builder = AlertBatchBuilder(dialect: options.dialect, expectedBytes: body.count)
        let problem: HTTPResponse?
        do throws(BodyFault) {
            var decoder = AlertsDecoder()
            guard try decoder.decode(body.span, into: &builder) else {
                return .answer(Responses.schema(.required(path: "alerts")))
            }
            problem = Self.problem(decoder, count: builder.count)
        } catch {
            return .answer(RequestBody.unreadable("alerts", error))
        }
        let count = builder.count
        if let problem, count == 0 { return .answer(problem) }
        let now = context.now.wall
        let offset = Int16(clamping: options.localZone.offset(at: now) / 60)
        let batch = builder.finish(
            now: now, localOffset: offset, resolveTimeout: context.view.settings.resolveTimeout)
        let places = batch.errorPositions
        return .input({ .alerts(batch, $0) }) { reply in
            guard case .alerts = reply, !places.isEmpty else { return answer(reply) }
            let refused = problem ?? answer(reply)
            return count == 1 ? refused : Responses.warning(Self.words(places, of: count), beside: refused)
        }
    }

    /// The limit on how many places are named.
    private static let namedPlaces = 50

    /// Names the rejected alerts, which Alertmanager's error texts do not do.
    private static func words(_ places: [Int], of count: Int) -> String {
        let named = places.prefix(namedPlaces).map { String($0 + 1) }.joined(separator: ", ")
        let rest = places.count > namedPlaces ? " and \(places.count - namedPlaces) more" : ""
        return "Refused of \(count) alerts: \(named)\(rest)"
    }

    /// The response if alerts have unreadable values or lack some; nil: all are complete.
    private static func problem(_ decoder: borrowing AlertsDecoder, count: Int) -> HTTPResponse? {
        if let (index, fault) = decoder.valueFault {
            // A list of one alert needs no place, and this is Alertmanager's text.
            let place = count > 1 ? " (alert \(index + 1) of \(count))" : ""
            return RequestBody.unreadable("alerts", BodyFault(text: fault.text + place))
        }
        return decoder.schemaFault.map(Responses.schema)
    }

    @Sendable
    static func answer(_ reply: Reply) -> HTTPResponse {
        switch reply {
        case .alerts(let refusals) where !refusals.isEmpty:
            Responses.problem(400, refusals.joined(separator: "\n"))
        case .refused(let text): Responses.problem(400, text)
        case .forbidden(let text): Responses.problem(403, text)
        case .unavailable(let text): Responses.problem(503, text)
        case .alerts, .done, .silence, .inMemory, .notFound: Responses.empty(200)
        }
    }
}

/// Checks a body before it is read.
enum RequestBody {
    /// The response to a body that is missing or has the wrong type; nil: it can be read.
    static func problem(_ request: HTTPRequest, name: String) -> HTTPResponse? {
        if request.body.isEmpty { return Responses.schema(.required(path: name)) }
        let header = request.headers["Content-Type"] ?? ""
        let type: String
        do throws(MediaTypeFault) {
            type = try header.isEmpty ? "application/octet-stream" : MediaType.parse(header)
        } catch {
            return Responses.framework(
                400, "parsing Content-Type header from \(Quote.quote(header)) failed, because \(error.text)")
        }
        if type == "application/json" { return nil }
        return Responses.framework(
            415, "unsupported media type \(Quote.quote(type)), only [application/json] are allowed")
    }

    /// The response to a body that cannot be read.
    static func unreadable(_ name: String, _ fault: BodyFault) -> HTTPResponse {
        Responses.framework(400, "parsing \(name) body from \"\" failed, because \(fault.text)")
    }
}
