internal import AMBytes
internal import AMCore
internal import AMText

/// GET and POST /ack/TOKEN: the page behind the link in a notification. GET changes nothing, because mail
/// scanners and chat previews open links.
struct AckEndpoint {
    /// Limit: the form, and the name in it. Unit: bytes, Unicode scalars.
    private static let longestForm = 4_096
    static let longestName = ButtonPress.longestName

    private let options: WebOptions
    private let request: HTTPRequest
    private let token: String

    private init(_ call: EndpointCall) {
        options = call.options
        request = call.request
        token = call.parameter
    }

    static func get(_ call: inout EndpointCall) -> WebAction {
        let endpoint = AckEndpoint(call)
        return .decode { endpoint.verify($0, isPressed: false) }
    }

    static func post(_ call: inout EndpointCall) -> WebAction {
        let endpoint = AckEndpoint(call)
        return .decode { endpoint.verify($0, isPressed: true) }
    }

    private func verify(_ context: ResponseContext, isPressed: Bool) -> WebAction {
        if token == ButtonPress.testToken { return .answer(AckPage.notice(200, .tested)) }
        guard !options.interface.isReadOnly, let link = context.view.settings.ackKeys?.link(from: token)
        else {
            return .answer(AckPage.notice(403, .invalid(.link)))
        }
        guard context.now.wall <= link.sentAt + AckLink.lifetime else {
            return .answer(AckPage.notice(410, .expired(.link)))
        }
        return .inspect { context in
            let now = context.now.wall
            var page = AckPage(linked: LinkedAlerts(link, in: context.view, at: now), now: now)
            page.resolvable = ResolvableAlerts(in: context.view, at: now).all(of: page.linked)
            if let absence = page.linked.absence {
                return .answer(page.nothing(absence, isPressed: isPressed))
            }
            return isPressed ? acknowledge(page) : .answer(page.question())
        }
    }

    private func acknowledge(_ page: AckPage) -> WebAction {
        let draft: SilenceDraft
        do throws(APIError) {
            let (form, author) = try form(for: page)
            if form.last("action") == "resolve" { return page.resolve(by: author) }
            draft = try self.draft(for: page, form, by: author)
        } catch {
            return .answer(page.question(400, problem: error.text))
        }
        return .input({ .setSilence(draft, $0) }) { reply in
            switch reply {
            case .silence: page.confirmation(draft)
            case .inMemory:
                Responses.warning(AckNotice.notKept, beside: page.confirmation(draft, isKept: false))
            case .refused(Alertmanager.nothingToAcknowledge), .notFound, .done, .alerts:
                page.question(409, problem: "the alerts have changed meanwhile; open the link again")
            case .refused(let text): page.question(400, problem: text)
            case .forbidden(let text): page.question(403, problem: text)
            case .unavailable(let text): page.question(503, problem: text)
            }
        }
    }

    private func form(for page: AckPage) throws(APIError) -> (QueryParameters, author: String) {
        let type = request.headers["Content-Type"]?.lowercased()
        guard request.body.count <= Self.longestForm,
            request.body.isEmpty || type?.hasPrefix("application/x-www-form-urlencoded") != false
        else {
            throw APIError(text: "the body must be a URL-encoded form of at most \(Self.longestForm) bytes")
        }
        let form = QueryParameters(String(decoding: request.body, as: UTF8.self))
        if let problem = form.problem { throw APIError(text: problem) }
        let name = form.last("createdBy")?.trimmingWhiteSpace() ?? ""
        guard name.unicodeScalars.count <= Self.longestName || name == page.linked.receiver else {
            throw APIError(text: "the name must have at most \(Self.longestName) characters")
        }
        let author = name.isEmpty ? page.linked.receiver : name
        if author.isEmpty { throw APIError(text: "the name is missing") }
        return (form, author)
    }

    private func draft(for page: AckPage, _ form: QueryParameters, by author: String) throws(APIError)
        -> SilenceDraft
    {
        guard let duration = try? GoDuration.parsePrometheus(form.last("duration") ?? "1h"), duration > .zero,
            duration <= AckLink.lifetime
        else { throw APIError(text: "the duration must be like 30m or 4h, and at most 24h") }
        guard
            let draft = page.linked.draft(
                by: author, from: page.now, until: page.now + duration,
                sizeLimit: options.interface.maxSilenceBytes)
        else { throw APIError(text: AckNotice.noMatchers) }
        return draft
    }
}
