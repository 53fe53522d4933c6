internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// Routes everything except API v2 and signed links: the web interface, `/api/amserver/v1`, health checks,
/// metrics, reload, and the removed API v1.
/// Source: julienschmidt/httprouter's rules under Go's ServeMux, as Alertmanager uses them.
struct PageRouter {
    /// A known path with its methods.
    private struct Pattern {
        enum Kind { case exact, below, segment }
        /// The path without the route prefix. For `below` and `segment`, only the fixed part, up to and
        /// including the last slash.
        let path: String
        let kind: Kind
        /// The `handler` label of the metrics.
        let label: String
        /// Sorted.
        let methods: [String]
        /// Empty for the files of the web interface and for API v1.
        var endpoints: [Endpoint] = []
    }

    private static let patterns = fixedPatterns + tablePatterns

    private static var tablePatterns: [Pattern] {
        let byPath = Dictionary(grouping: Endpoint.ownAPI + Endpoint.management, by: \.path)
        return byPath.sorted { $0.key < $1.key }.map { path, endpoints in
            Pattern(
                path: endpoints[0].stem, kind: endpoints[0].hasParameter ? .segment : .exact, label: path,
                methods: endpoints.map(\.method).sorted(), endpoints: endpoints)
        }
    }

    private static let fixedPatterns: [Pattern] = [
        Pattern(path: "/", kind: .exact, label: "/", methods: ["GET", "HEAD"]),
        Pattern(path: "/favicon.ico", kind: .exact, label: "/favicon.ico", methods: ["GET", "HEAD"]),
        Pattern(path: "/assets/", kind: .below, label: "/assets/*path", methods: ["GET", "HEAD"]),
        Pattern(path: "/ui/", kind: .below, label: "/ui/*path", methods: ["GET", "HEAD"]),
        Pattern(path: "/api/v1/status", kind: .exact, label: "/status", methods: ["GET"]),
        Pattern(path: "/api/v1/receivers", kind: .exact, label: "/receivers", methods: ["GET"]),
        Pattern(path: "/api/v1/alerts", kind: .exact, label: "/alerts", methods: ["GET", "POST"]),
        Pattern(path: "/api/v1/silences", kind: .exact, label: "/silences", methods: ["GET", "POST"]),
        Pattern(
            path: "/api/v1/silence/", kind: .segment, label: "/silence/:sid", methods: ["DELETE", "GET"]),
    ]

    let app: WebApp
    let request: HTTPRequest
    let target: RequestTarget

    private var options: WebOptions { app.options }

    func match() -> RouteMatch {
        let path = target.decodedPath
        let prefix = options.routePrefix
        if !prefix.isEmpty, path == "/" { return RouteMatch(redirectToPrefix(prefix)) }
        let known = Self.patterns.first { matches($0, path) } ?? filePattern(path)
        guard let known, known.methods.contains(request.method) else {
            let route = unmatched(path, known)
            // Seeing a routing error normally needs the right `read`. For an inbound webhook it needs `send`
            // instead, because its sender may have no other right.
            let isInbound = path.hasPrefix(prefix + InboundEndpoint.namedPath)
            return isInbound ? RouteMatch(.user(.send)) { _ in route } : RouteMatch(route)
        }
        guard let endpoint = known.endpoints.first(where: { $0.method == request.method }) else {
            return RouteMatch(.user(.read)) { _ in serve(known, path) }
        }
        let parameter = path.dropFirst(prefix.count + known.path.count).prefix { $0 != "/" }
        var match = RouteMatch(endpoint.access) { caller in
            endpoint.route(EndpointCall(app, request, target, parameter: String(parameter), caller: caller))
        }
        if endpoint.path == InboundEndpoint.urlPath { match.isFromSender = false }
        return match
    }

    /// A redirect or an error.
    /// - Parameter known: The pattern that matches the path but not the method, if any.
    private func unmatched(_ path: String, _ known: Pattern?) -> WebRoute {
        if request.method != "CONNECT", path != "/", let fixed = correctedPath(path) {
            let status = request.method == "GET" ? 301 : 307
            return WebRoute(
                .respond(Responses.redirect(status, to: fixed + target.querySuffix, request.method)))
        }
        guard let known else { return WebRoute(.respond(Responses.error(404, "404 page not found"))) }
        return notAllowed(known.methods)
    }

    /// The pattern of a file of the web interface outside of `/assets/`.
    private func filePattern(_ path: String) -> Pattern? {
        let name = String(path.dropFirst(options.routePrefix.count + 1))
        guard path.hasPrefix(options.routePrefix + "/"), name != "index.html", Pages.contains(name) else {
            return nil
        }
        return Pattern(path: "/" + name, kind: .exact, label: "/assets/*path", methods: ["GET", "HEAD"])
    }

    private func redirectToPrefix(_ prefix: String) -> WebRoute {
        let methods = ["GET", "HEAD"]
        guard methods.contains(request.method) else { return notAllowed(methods) }
        return WebRoute(.respond(Responses.redirect(302, to: prefix, request.method)))
    }

    private func notAllowed(_ methods: [String]) -> WebRoute {
        var response =
            request.method == "OPTIONS" ? Responses.empty(200) : Responses.error(405, "Method Not Allowed")
        response.headers.add("Allow", (methods + ["OPTIONS"]).sorted().joined(separator: ", "))
        return WebRoute(.respond(response))
    }

    /// Whether a path matches. A GET with an extra trailing slash does not match, and is redirected later.
    /// For other methods the slash is accepted, because many clients follow redirects only for a GET.
    private func matches(_ pattern: Pattern, _ path: String) -> Bool {
        let full = options.routePrefix + pattern.path
        let isLenient = request.method != "GET" && pattern.methods.contains(request.method)
        switch pattern.kind {
        case .exact: return path == full || isLenient && path == full + "/"
        case .below: return path.hasPrefix(full)
        case .segment:
            guard path.hasPrefix(full) else { return false }
            var rest = path.dropFirst(full.count)
            if isLenient, rest.hasSuffix("/") { rest.removeLast() }
            return !rest.isEmpty && !rest.contains("/")
        }
    }

    /// Returns the known path that differs from `path` only in letter case or a trailing slash, if any.
    private func correctedPath(_ path: String) -> String? {
        for pattern in Self.patterns where pattern.methods.contains(request.method) {
            let full = options.routePrefix + pattern.path
            switch pattern.kind {
            case .exact:
                if path.equalsIgnoringASCIICase(full) || (path + "/").equalsIgnoringASCIICase(full)
                    || path.equalsIgnoringASCIICase(full + "/")
                {
                    return full
                }
            case .below, .segment:
                if (path + "/").equalsIgnoringASCIICase(full), pattern.kind == .below { return full }
                let start = path.prefix(full.count)
                guard String(start).equalsIgnoringASCIICase(full) else { continue }
                var rest = path.dropFirst(full.count)
                if pattern.kind == .segment {
                    if rest.hasSuffix("/") { rest.removeLast() }
                    if rest.isEmpty || rest.contains("/") { continue }
                }
                return full + rest
            }
        }
        return nil
    }

    private func serve(_ pattern: Pattern, _ path: String) -> WebRoute {
        let pages = Pages(options: options, request: request)
        let action: WebAction
        switch pattern.label {
        case "/": action = ManagementEndpoint.whenLive(pages.file("index.html"), to: request, options)
        case "/favicon.ico", "/assets/*path":
            let file = pages.file(String(path.dropFirst(options.routePrefix.count + 1)))
            var route = WebRoute(.respond(file), handler: pattern.label)
            route.isQueued = true
            return route
        case "/ui/*path":
            let page = String(path.dropFirst(options.routePrefix.count + pattern.path.count))
            action = .respond(pages.redirect(toPage: page, target))
        default: return removed(pattern, path)
        }
        return WebRoute(action, handler: pattern.label)
    }

    private func removed(_ pattern: Pattern, _ path: String) -> WebRoute {
        let text = """
            {"status":"deprecated","error":"The Alertmanager v1 API was deprecated in version 0.16.0 and \
            is removed as of version 0.27.0 - please use the equivalent route in the v2 API"}

            """
        let line = LogLine(
            .warn, "v1 API received a request on a removed endpoint", component: "api",
            [LogField("path", path), LogField("method", request.method)])
        return WebRoute(
            .respond(Responses.json(410, Array(text.utf8))), handler: pattern.label, log: [line])
    }
}
