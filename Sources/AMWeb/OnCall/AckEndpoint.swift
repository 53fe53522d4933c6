package import AMBytes
internal import AMCore
internal import AMText

/// GET and POST /ack/TOKEN: the page behind the link in a notification. GET changes nothing, because mail
/// scanners and chat previews open links.
struct AckEndpoint {
    /// Limit: the form, and the name in it. Unit: bytes, Unicode scalars.
    private static let longestForm = 4_096
    static let longestName = 100

    private let options: WebOptions
    private let request: HTTPRequest
    private let token: String

    /// nil: the request is for another path.
    init?(_ request: HTTPRequest, _ target: RequestTarget, _ options: WebOptions) {
        guard options.hasAckLinks, target.path.hasPrefix(options.routePrefix + AckLink.path) else {
            return nil
        }
        self.options = options
        self.request = request
        token = String(target.path.dropFirst(options.routePrefix.count + AckLink.path.count))
    }

    func route() -> WebRoute { WebRoute(.decode { verify($0) }, handler: AckLink.path + ":token") }

    private func verify(_ context: ResponseContext) -> WebAction {
        guard ["GET", "HEAD", "POST"].contains(request.method) else {
            var answer = AckPage.notice(405, "Method not allowed", "Open this link in a browser.")
            answer.headers.add("Allow", "GET, HEAD, POST")
            return .answer(answer)
        }
        if options.interface.isReadOnly {
            return .answer(
                AckPage.notice(403, "This server is read-only", "Alerts cannot be acknowledged here."))
        }
        guard let link = context.view.settings.ackKeys?.link(from: token) else {
            let advice =
                "It may have been cut off, or the server's key has changed. Try the latest notification."
            return .answer(AckPage.notice(403, "This link is not valid", advice))
        }
        guard context.now.wall <= link.sentAt + AckLink.lifetime else {
            let advice = "A link works for one day. Try the latest notification."
            return .answer(AckPage.notice(410, "This link has expired", advice))
        }
        return .inspect { context in
            let now = context.now.wall
            let page = AckPage(
                linked: LinkedAlerts(link, in: context.view, at: now),
                user: options.interface.user(of: request),
                now: now)
            let isPressed = request.method == "POST"
            if let absence = page.linked.absence {
                return .answer(page.nothing(absence, isPressed: isPressed))
            }
            return isPressed ? acknowledge(page) : .answer(page.question())
        }
    }

    private func acknowledge(_ page: AckPage) -> WebAction {
        let draft: SilenceDraft
        do throws(APIError) {
            draft = try self.draft(for: page)
        } catch {
            return .answer(page.question(400, problem: error.text))
        }
        return .input({ .setSilence(draft, $0) }) { reply in
            switch reply {
            case .silence: page.confirmation(draft)
            case .inMemory:
                Responses.warning(AckPage.notKept, beside: page.confirmation(draft, isKept: false))
            case .refused(Alertmanager.nothingToAcknowledge), .notFound, .done, .alerts:
                page.question(409, problem: "the alerts have changed meanwhile; open the link again")
            case .refused(let text): page.question(400, problem: text)
            case .unavailable(let text): page.question(503, problem: text)
            }
        }
    }

    private func draft(for page: AckPage) throws(APIError) -> SilenceDraft {
        let type = request.headers["Content-Type"]?.lowercased()
        guard request.body.count <= Self.longestForm,
            request.body.isEmpty || type?.hasPrefix("application/x-www-form-urlencoded") != false
        else {
            throw APIError(text: "the body must be a URL-encoded form of at most \(Self.longestForm) bytes")
        }
        let form = QueryParameters(String(decoding: request.body, as: UTF8.self))
        if let problem = form.problem { throw APIError(text: problem) }
        guard let duration = try? GoDuration.parsePrometheus(form.last("duration") ?? "1h"), duration > .zero,
            duration <= AckLink.lifetime
        else { throw APIError(text: "the duration must be like 30m or 4h, and at most 24h") }
        let name = page.user == nil ? form.last("createdBy")?.trimmingWhiteSpace() ?? "" : ""
        guard name.unicodeScalars.count <= Self.longestName || name == page.linked.receiver else {
            throw APIError(text: "the name must have at most \(Self.longestName) characters")
        }
        let author = page.user ?? (name.isEmpty ? page.linked.receiver : name)
        if author.isEmpty { throw APIError(text: "the name is missing") }
        guard
            let draft = page.linked.draft(
                by: author, from: page.now, until: page.now + duration,
                sizeLimit: options.interface.maxSilenceBytes)
        else { throw APIError(text: "these alerts have neither a common label nor names") }
        var named = draft
        named.user = options.interface.user(of: request)
        return named
    }
}

extension WebApp {
    /// Whether a request is for a link, whose signature takes the place of a user and a password.
    package func isForAckLink(_ request: HTTPRequest) -> Bool {
        options.hasAckLinks
            && RequestTarget(request.target).flatMap { AckEndpoint(request, $0.cleaned, options) } != nil
    }
}
