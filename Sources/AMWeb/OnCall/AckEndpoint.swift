internal import AMCore
internal import AMMessages
internal import AMText

/// GET and POST /ack/TOKEN: the page behind the link in a notification. GET changes nothing, because mail
/// scanners and chat previews open links.
struct AckEndpoint {
    /// The maximum length of the form in bytes, and of the name and the comment in Unicode scalars.
    private static let maxFormBytes = 4_096
    static let maxNameLength = ButtonPress.maxNameLength
    static let maxCommentLength = 200

    private let options: WebOptions
    private let request: HTTPRequest
    private let token: String
    /// The fingerprint of the alert beside which Resolve was pressed.
    private let resolving: String?

    private init(_ call: EndpointCall) {
        options = call.options
        request = call.request
        token = call.parameter
        resolving = call.query.last("resolve")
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
        if token == ButtonPress.testToken { return .respond(AckPage.notice(200, .tested)) }
        guard !options.interface.isReadOnly, let link = context.view.settings.ackKeys?.link(from: token)
        else {
            return .respond(AckPage.notice(403, .invalid(.link)))
        }
        guard context.now.wall <= link.sentAt + AckLink.lifetime else {
            return .respond(AckPage.notice(410, .expired(.link)))
        }
        return .inspect { context in
            let now = context.now.wall
            let page = AckPage(
                LinkedAlerts(link, in: context.view, at: now), in: context.view, at: now,
                externalURL: options.externalURL)
            if let absence = page.linked.absence {
                return .respond(page.noAlertsPage(absence, isPressed: isPressed))
            }
            guard isPressed else {
                return .respond(resolving.map(page.resolveConfirmationPage) ?? page.formPage())
            }
            do throws(APIError) {
                let form = try form()
                let author = LinkAuthor(try author(in: form, page), of: page.linked, context.view.settings)
                switch form.last("action") {
                case nil: return acknowledge(try draft(by: author.recorded, form, page), author, page)
                case "escalate":
                    return escalate(by: author, seenAt: try form.time("shownAt"), page, context.view)
                case "resolve": return page.resolve(page.resolvable, by: author)
                case "resolve-alert":
                    return page.resolve(
                        page.resolvable(withFingerprint: form.last("fingerprint") ?? ""), by: author)
                default: throw APIError(text: "the action is not known")
                }
            } catch {
                return .respond(page.formPage(400, problem: error.text))
            }
        }
    }

    /// Pages the next escalation step now.
    /// - Parameter seenAt: When the web page was rendered. If the step that it showed has been paged since,
    ///   no further step is paged. So submitting the form twice escalates only once.
    private func escalate(
        by author: LinkAuthor, seenAt: Timestamp?, _ page: AckPage, _ view: AlertmanagerView
    )
        -> WebAction
    {
        let request = EscalationRequest(
            page.linked, by: author.recorded, seenAt: seenAt, in: view, at: page.now)
        if let obstacle = request.obstacle {
            return .respond(page.formPage(409, problem: obstacle.rawValue, outcome: "Not escalated"))
        }
        return request.submit { failure in
            failure.map { page.formPage(503, problem: $0, outcome: "Not escalated") }
                ?? page.escalated(request, by: author.name)
        }
    }

    private func acknowledge(_ draft: SilenceDraft, _ author: LinkAuthor, _ page: AckPage) -> WebAction {
        .input({ .setSilence(draft, $0) }) { reply in
            switch reply {
            case .silence: page.confirmation(draft, by: author.name)
            case .inMemory:
                Responses.warning(
                    AckNotice.notKept, beside: page.confirmation(draft, by: author.name, isKept: false))
            case .refused(Alertmanager.nothingToAcknowledge), .notFound, .done, .alerts:
                page.formPage(409, problem: "the alerts have changed meanwhile; open the link again")
            case .refused(let text): page.formPage(400, problem: text)
            case .forbidden(let text): page.formPage(403, problem: text)
            case .unavailable(let text): page.formPage(503, problem: text)
            }
        }
    }

    private func form() throws(APIError) -> QueryParameters {
        let type = request.headers["Content-Type"]?.lowercased()
        guard request.body.count <= Self.maxFormBytes,
            request.body.isEmpty || type?.hasPrefix("application/x-www-form-urlencoded") != false
        else {
            throw APIError(text: "the body must be a URL-encoded form of at most \(Self.maxFormBytes) bytes")
        }
        let form = QueryParameters(String(decoding: request.body, as: UTF8.self))
        if let problem = form.problem { throw APIError(text: problem) }
        return form
    }

    private func author(in form: QueryParameters, _ page: AckPage) throws(APIError) -> String {
        let name = form.last("createdBy")?.trimmingWhiteSpace() ?? ""
        guard name.unicodeScalars.count <= Self.maxNameLength || name == page.linked.receiver else {
            throw APIError(text: "the name must have at most \(Self.maxNameLength) characters")
        }
        let author = name.isEmpty ? page.linked.receiver : name
        if author.isEmpty { throw APIError(text: "the name is missing") }
        return author
    }

    private func draft(by author: String, _ form: QueryParameters, _ page: AckPage) throws(APIError)
        -> SilenceDraft
    {
        var end: Timestamp = page.defaultEnd
        if let chosen = form.last("duration"), !chosen.isEmpty {
            guard let duration = try? GoDuration.parsePrometheus(chosen), duration > .zero,
                duration <= AckLink.lifetime
            else { throw APIError(text: "the duration must be like 30m or 4h, and at most 24h") }
            end = page.now + duration
        }
        let comment = form.last("comment")?.trimmingWhiteSpace() ?? ""
        guard comment.unicodeScalars.count <= Self.maxCommentLength else {
            throw APIError(text: "the comment must have at most \(Self.maxCommentLength) characters")
        }
        guard
            let draft = page.linked.draft(
                by: author, from: page.now, until: end, comment: comment,
                sizeLimit: options.interface.maxSilenceBytes)
        else { throw APIError(text: AckNotice.noMatchers) }
        return draft
    }
}
