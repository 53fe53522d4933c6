internal import AMCore
internal import AMMessages
internal import AMText

/// /api/amserver/v1/pages: manual pages. Somebody pages a schedule or a person, checks the page's
/// status, and resolves it.
enum PagesEndpoint {
    /// The maximum number of pages in a list. It is low because the upcoming notifications must be computed
    /// for each page.
    private static let maxListed = 50

    /// GET /pages/preview.
    static func preview(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        guard let target = call.query.last("receiver") else { throw APIError(text: "receiver is required") }
        let caller = call.caller
        return .inspect { context in
            withRoute(to: target, pageID: caller.pageSender(naming: nil).pageID(forRequest: ""), context) {
                route in
                .respond(Responses.json(200, PageWriter(context, for: caller).preview(route).body()))
            }
        }
    }

    /// POST /pages.
    static func post(_ call: inout EndpointCall) -> WebAction {
        let caller = call.caller
        return PostedObject.act(on: call.request, name: "page") { (body, context) throws(APIError) in
            let posted = try PostedPage(body)
            let given = caller.name == nil ? try body.givenName() : nil
            let (sender, writer) = (caller.pageSender(naming: given), PageWriter(context, for: caller))
            let id = sender.pageID(forRequest: posted.requestID)
            if let known = pages(context).first(where: { $0.id == id }) {
                return repeated(posted, as: known, context, writer)
            }
            return withRoute(to: posted.target, pageID: id, context) { route in
                let page = PageRequest(
                    labels: route.labels, summary: posted.summary, link: posted.link, by: sender,
                    named: caller.senderName(naming: given))
                let response = Responses.json(200, writer.raised(posted, on: route).body())
                return .input({ .page(page, $0) }) { reply in
                    if case .refused(let text) = reply { Responses.problem(429, text) } else { response }
                }
            }
        }
    }

    /// GET /pages: the caller's own firing pages, newest first.
    static func list(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (caller, given) = (call.caller, try call.query.givenName())
        return .read { context in
            let (sender, writer) = (caller.pageSender(naming: given), PageWriter(context, for: caller))
            let own = pages(context).filter {
                sender.owns($0) && !$0.alert.times.isResolved(at: context.now.wall)
            }
            .sorted { $0.alert.times.startsAt > $1.alert.times.startsAt }
            var out = JSONObject()
            // Anonymous callers share one identity, so the list would show them each other's pages.
            let isListed = !caller.isAnonymous || caller.rights.contains(.read)
            out.objects("pages", own.prefix(isListed ? maxListed : 0).map(writer.status))
            return Responses.json(200, out.body())
        }
    }

    /// GET /pages/{id}.
    static func get(_ call: inout EndpointCall) -> WebAction {
        let (id, caller) = (call.parameter, call.caller)
        return .read { context in
            guard let page = pages(context).first(where: { $0.id == id }),
                caller.rights.contains(.read) || caller.pageSender(naming: nil).owns(page)
            else { return notFound }
            return Responses.json(200, PageWriter(context, for: caller).status(page).body())
        }
    }

    /// DELETE /pages/{id}.
    static func resolve(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (id, caller, given) = (call.parameter, call.caller, try call.query.givenName())
        guard caller.name != nil || given != nil else {
            throw APIError(text: "createdBy is required without a login")
        }
        return .inspect { context in
            guard let page = pages(context).first(where: { $0.id == id }) else { return .respond(notFound) }
            guard caller.mayResolve(page, context.view) else {
                let text =
                    "you may resolve only a page that you sent while signed in, or one that you may acknowledge"
                return .respond(Responses.problem(403, text))
            }
            let resolution = Resolution(of: [page.alert], by: caller.senderName(naming: given))
            return .input({ .resolve(resolution, $0) }) { $0 == .done ? Responses.empty(200) : notFound }
        }
    }

    private static var notFound: HTTPResponse { Responses.problem(404, "this node knows no such page") }

    private static func pages(_ context: ResponseContext) -> [StoredPage] {
        StoredPage.all(in: context.view.alerts, context.view.labels)
    }

    /// Handles a retry, whose request ID has already created a page. It responds with that page's status, and
    /// does not page again, even if the page is resolved.
    private static func repeated(
        _ posted: PostedPage, as known: StoredPage, _ context: ResponseContext, _ writer: PageWriter
    ) -> WebAction {
        let (annotations, link) = known.alert.annotationsAndURL
        guard annotations["summary"] == posted.summary, link == posted.link,
            context.view.labels.value(of: ManualPage.targetLabel, in: known.alert.labels) == posted.target
        else { return .respond(Responses.problem(409, "this requestID was used for a different page")) }
        return .respond(Responses.json(200, writer.status(known).body()))
    }

    /// Says why a name is not a target of pages.
    private static func rejection(of target: String, _ settings: Settings) -> HTTPResponse {
        let name = Quote.quote(Truncate.runes(target, 200).text)
        if settings.schedule(named: target) != nil {
            return Responses.problem(409, "no route or escalation step reaches the schedule \(name)")
        }
        let cause =
            switch settings.receivers.first(where: { $0.name.sameBytes(as: target) })?.integrations.isEmpty {
            case nil: "no receiver has this name"
            case true?: "it has no integrations"
            case false?:
                "a route must reach it through a schedule or an escalation, or directly if it has the setting user"
            }
        return Responses.problem(404, "\(name) is not a schedule or a person that can be paged: \(cause)")
    }

    private static func withRoute(
        to target: String, pageID: String, _ context: ResponseContext, _ act: (PageRoute) -> WebAction
    ) -> WebAction {
        guard context.view.routes.implicit.hasTarget(target) else {
            return .respond(rejection(of: target, context.view.settings))
        }
        return act(PageRoute(to: target, pageID: pageID, in: context.view, at: context.now.wall))
    }
}
