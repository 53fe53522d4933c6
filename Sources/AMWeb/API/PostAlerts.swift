internal import AMCore
internal import AMMessages
internal import AMText

/// POST /alerts.
enum PostAlerts {
    static func post(_ call: inout EndpointCall) -> WebAction {
        let (request, options) = (call.request, call.options)
        if let rejection = RequestBody.problem(request, name: "alerts") { return .respond(rejection) }
        return .decode { context in Self.decodeAndSubmit(request.body, options, context) }
    }

    /// Accepts all valid alerts, even if others in the body are invalid.
    private static func decodeAndSubmit(_ body: [UInt8], _ options: WebOptions, _ context: ResponseContext)
        -> WebAction
    {
        var builder = AlertBatchBuilder(dialect: options.dialect, expectedBytes: body.count)
        let problem: HTTPResponse?
        do throws(BodyError) {
            var decoder = AlertsDecoder()
            guard try decoder.decode(body.span, into: &builder) else {
                return .respond(Responses.schema(.required(path: "alerts")))
            }
            problem = Self.problem(decoder, count: builder.count)
        } catch {
            return .respond(RequestBody.unreadable("alerts", error))
        }
        let count = builder.count
        if let problem, count == 0 { return .respond(problem) }
        let now = context.uncorrectedWall
        let offset = Int16(clamping: options.localZone.offset(at: now) / 60)
        let batch = builder.finish(
            now: now, localOffset: offset, resolveTimeout: context.view.settings.resolveTimeout)
        let positions = batch.errorPositions
        return .input({ .alerts(batch, $0) }) { reply in
            guard case .alerts = reply, !positions.isEmpty else { return response(reply) }
            let refused = problem ?? response(reply)
            return count == 1
                ? refused : Responses.warning(Self.rejectionSummary(positions, of: count), beside: refused)
        }
    }

    /// The maximum number of rejected alerts that the warning lists.
    private static let maxListedPositions = 50

    /// Lists the positions of the rejected alerts, which Alertmanager's error messages do not include.
    private static func rejectionSummary(_ positions: [Int], of count: Int) -> String {
        let named = positions.prefix(maxListedPositions).map { String($0 + 1) }.joined(separator: ", ")
        let rest =
            positions.count > maxListedPositions ? " and \(positions.count - maxListedPositions) more" : ""
        return "Refused of \(count) alerts: \(named)\(rest)"
    }

    /// The error response for undecodable values or missing required fields, or nil if there are none.
    private static func problem(_ decoder: borrowing AlertsDecoder, count: Int) -> HTTPResponse? {
        if let (index, fault) = decoder.valueError {
            // For a single alert, omit the position, so that the message equals Alertmanager's.
            let suffix = count > 1 ? " (alert \(index + 1) of \(count))" : ""
            return RequestBody.unreadable("alerts", BodyError(text: fault.text + suffix))
        }
        return decoder.schemaViolation.map(Responses.schema)
    }

    @Sendable
    static func response(_ reply: Reply) -> HTTPResponse {
        switch reply {
        case .alerts(let rejections) where !rejections.isEmpty:
            Responses.problem(400, rejections.joined(separator: "\n"))
        case .refused(let text): Responses.problem(400, text)
        case .forbidden(let text): Responses.problem(403, text)
        case .unavailable(let text): Responses.problem(503, text)
        case .alerts, .done, .silence, .inMemory, .notFound: Responses.empty(200)
        }
    }
}

/// Checks a body before it is read.
enum RequestBody {
    /// Returns the error response for a missing body or a wrong content type, or nil if both are fine.
    static func problem(_ request: HTTPRequest, name: String) -> HTTPResponse? {
        if request.body.isEmpty { return Responses.schema(.required(path: name)) }
        let header = request.headers["Content-Type"] ?? ""
        let type: String
        do throws(MediaTypeError) {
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
    static func unreadable(_ name: String, _ fault: BodyError) -> HTTPResponse {
        Responses.framework(400, "parsing \(name) body from \"\" failed, because \(fault.text)")
    }
}
