internal import AMBytes
internal import AMMessages
internal import AMText

/// Routes *signed links*: URLs with a token that replaces a login, for acknowledgements, calendars and
/// inbound webhooks. Users may open them in a browser, so the router's own errors are HTML pages.
///
/// Every origin is allowed, because the web app of the ntfy push service calls the link from a script when
/// its button is pressed. That is safe, as only the token authorises a request, never a cookie.
enum LinkRouter {
    /// Returns the matching route, or nil if the request is not for a signed link.
    static func match(_ request: HTTPRequest, _ target: RequestTarget, in app: WebApp) -> RouteMatch? {
        guard app.options.hasAckLinks else { return nil }
        let prefix = app.options.routePrefix
        let fitting = Endpoint.links.filter {
            target.path.hasPrefix(prefix + $0.stem)
                && target.path.dropFirst(prefix.count + $0.stem.count).hasSuffix($0.tail)
        }
        let endpoints = fitting.contains { !$0.tail.isEmpty } ? fitting.filter { !$0.tail.isEmpty } : fitting
        guard let first = endpoints.first else { return nil }
        if CrossOrigin.isPreflight(request) {
            return RouteMatch(first.access) { _ in
                WebRoute(.respond(CrossOrigin.any.preflight(request)), handler: first.path)
            }
        }
        guard let endpoint = endpoints.first(where: { $0.method == request.method }) else {
            return RouteMatch(first.access) { _ in
                let methods = endpoints.map(\.method).joined(separator: " or ")
                let advice =
                    first.method == "POST"
                    ? "This address takes only \(methods)." : "Open this link in a browser."
                var response = AckPage.notice(405, "Method not allowed", advice)
                response.headers.add("Allow", endpoints.map(\.method).sorted().joined(separator: ", "))
                return WebRoute(.respond(response), handler: first.path)
            }
        }
        let token = String(
            target.path.dropFirst(prefix.count + endpoint.stem.count).dropLast(endpoint.tail.count))
        return RouteMatch(endpoint.access) { caller in
            var route = endpoint.route(EndpointCall(app, request, target, parameter: token, caller: caller))
            if request.headers["Origin"] != nil {
                route.action = route.action.mapResponse { CrossOrigin.any.mark($0, hasOrigin: true) }
            }
            return route
        }
    }
}
