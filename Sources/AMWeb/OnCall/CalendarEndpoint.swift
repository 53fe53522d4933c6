internal import AMCore
internal import AMMessages
internal import AMText

/// Serves on-call shifts as a calendar subscription. Calendar services send no passwords, so they get a
/// signed URL.
enum CalendarEndpoint {
    /// The path below the base URL of signed links. The token and `suffix` follow it.
    static let path = "/calendar/"
    private static let suffix = ".ics"

    /// GET /api/amserver/v1/oncall/calendar-url.
    static func url(_ call: inout EndpointCall) -> WebAction {
        let (filter, base) = (ShiftFilter(call.query), call.options.ackBaseURL)
        return .decode { context in
            let settings = context.view.settings
            guard let keys = settings.ackKeys else {
                return .respond(
                    Responses.problem(404, "the URL of a calendar needs the server's flag --web.ack-key-file")
                )
            }
            if let text = filter.unknownName(in: settings) { return .respond(Responses.problem(404, text)) }
            var out = JSONObject()
            out.text("url", url(of: filter, base: base, keys))
            return .respond(Responses.json(200, out.body()))
        }
    }

    static func url(of filter: ShiftFilter, base: String, _ keys: AckKeys) -> String {
        base + path + keys.token(for: filter) + suffix
    }

    /// GET /calendar/TOKEN.ics.
    static func signed(_ call: inout EndpointCall) -> WebAction {
        let name = call.parameter
        return .decode { context in
            guard name.hasSuffix(suffix),
                let filter = context.view.settings.ackKeys?.shiftFilter(
                    from: String(name.dropLast(suffix.count)))
            else { return .respond(Responses.problem(403, "the signature of this calendar's URL is wrong")) }
            return calendar(filter).mapResponse { response in
                var response = response
                response.headers.add("Cache-Control", "no-store")
                return response
            }
        }
    }

    static func calendar(_ filter: ShiftFilter) -> WebAction {
        .read { context in
            let settings = context.view.settings
            if let text = filter.unknownName(in: settings) { return Responses.problem(404, text) }
            return HTTPResponse(
                status: 200, headers: HTTPFields([.init("Content-Type", "text/calendar; charset=utf-8")]),
                body: .bytes(ShiftCalendar(filter, settings, at: context.now.wall).bytes))
        }
    }
}

extension ShiftFilter {
    init(_ query: QueryParameters) {
        self.init(receiver: query.last("receiver") ?? "", participant: query.last("member") ?? "")
    }
}
