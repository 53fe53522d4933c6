internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// Routes the API v2.
/// Source: go-openapi/runtime's middleware with Alertmanager's description of the API.
struct APIRouter {
    let app: WebApp
    let request: HTTPRequest
    let target: RequestTarget
    /// The path without the route prefix, still percent-encoded.
    let path: String

    func match() -> RouteMatch {
        let bare = path.hasSuffix("/") ? String(path.dropLast()) : path
        let endpoints = Endpoint.apiV2.filter { Self.matches($0, bare) }
        let handler = handlerLabel(isKnown: !endpoints.isEmpty)
        if CrossOrigin.isPreflight(request) {
            return RouteMatch(.open) { caller in
                WebRoute(.respond(caller.origin.preflight(request)), handler: handler, isAPI: true)
            }
        }
        guard let endpoint = endpoints.first(where: { $0.method == request.method }) else {
            return RouteMatch(.user(.read)) {
                marked(WebRoute(.respond(unmatchedResponse(endpoints))), handler, $0.origin)
            }
        }
        return RouteMatch(endpoint.access) { caller in
            marked(
                serve(endpoint, String(bare.dropFirst(endpoint.stem.count)), caller), handler, caller.origin)
        }
    }

    private static func matches(_ endpoint: Endpoint, _ path: String) -> Bool {
        guard endpoint.hasParameter else { return path == endpoint.path }
        guard path.hasPrefix(endpoint.stem) else { return false }
        let parameter = path.dropFirst(endpoint.stem.count)
        return !parameter.isEmpty && !parameter.contains("/")
    }

    /// The `handler` label of the metrics; all unknown paths share one.
    private func handlerLabel(isKnown: Bool) -> String {
        Endpoint.apiV2.first { $0.hasParameter && path.hasPrefix($0.stem) }?.path
            ?? (isKnown ? path : Endpoint.v2Root + "*")
    }

    private func serve(_ endpoint: Endpoint, _ escaped: String, _ caller: Caller) -> WebRoute {
        if request.method == "GET", !MediaType.acceptsJSON(request) {
            let text = "unsupported media type requested, only [application/json] are available"
            return WebRoute(.respond(Responses.framework(406, text)))
        }
        let parameter = URLEscape.decodePathSegment(escaped) ?? escaped
        return endpoint.route(EndpointCall(app, request, target, parameter: parameter, caller: caller))
    }

    /// The response if none of the endpoints of the path has the request's method.
    private func unmatchedResponse(_ endpoints: [Endpoint]) -> HTTPResponse {
        if endpoints.isEmpty { return Responses.framework(404, "path \(path) was not found") }
        let allowed = endpoints.map(\.method).sorted(by: >).joined(separator: ",")
        var response = Responses.framework(
            405, "method \(request.method) is not allowed, but [\(allowed)] are")
        response.headers.add("Allow", allowed)
        return response
    }

    /// Adds the CORS and cache headers of API v2 to the route's response, and compresses it if possible.
    private func marked(_ route: WebRoute, _ handler: String, _ origin: CrossOrigin) -> WebRoute {
        let hasOrigin = request.headers["Origin"] != nil
        let isGzipWanted = request.method == "GET" && Compression.isWanted(request)
        let action = route.action.mapResponse { response in
            let marked = origin.mark(response, hasOrigin: hasOrigin)
            return isGzipWanted ? Compression.compress(marked) : marked
        }
        return WebRoute(action, handler: handler, isAPI: true, log: route.log)
    }
}

/// An invalid request, with Alertmanager's error message.
struct APIError: Error, Equatable {
    var text: String
}
