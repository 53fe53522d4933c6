internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// One method of one path, with all that the server must know to serve it. `Endpoint.all` is the table.
struct Endpoint: Sendable {
    enum Method: String {
        case get = "GET"
        case head = "HEAD"
        case post = "POST"
        case put = "PUT"
        case delete = "DELETE"
    }

    /// A capability that GET /api/amserver/v1/bootstrap lists in `features`, so that the web interface knows
    /// what this server offers.
    struct Feature: Sendable, ExpressibleByStringLiteral {
        let name: String
        let isOffered: @Sendable (WebApp, AlertmanagerView) -> Bool

        init(_ name: String, if isOffered: @escaping @Sendable (WebApp, AlertmanagerView) -> Bool) {
            self.name = name
            self.isOffered = isOffered
        }

        init(stringLiteral name: String) { self.init(name) { _, _ in true } }
    }

    /// Handles a request. A thrown error becomes a 400 response.
    typealias Handler = @Sendable (inout EndpointCall) throws(APIError) -> WebAction

    let method: String
    /// The path without the route prefix, and also the `handler` label of the metrics. One segment may be a
    /// parameter: `:name` or `{name}`. Only signed links have segments after the parameter.
    let path: String
    /// The path up to its parameter.
    let stem: String
    /// The segments after its parameter.
    let tail: String
    let access: Access
    let feature: Feature?
    /// Whether requests wait in a queue, instead of being rejected by the limit of concurrent requests.
    let isQueued: Bool
    private let isOfOwnAPI: Bool
    private let handler: Handler

    init(
        _ method: Method, _ path: String, access: Access, feature: Feature? = nil,
        _ handler: @escaping Handler
    ) {
        self.method = method.rawValue
        self.path = path
        self.access = access
        self.feature = feature
        self.handler = handler
        stem = String(path.prefix { $0 != ":" && $0 != "{" })
        tail = String(path.dropFirst(stem.count).drop { $0 != "/" })
        isOfOwnAPI = path.hasPrefix(Self.ownRoot)
        // Inbound webhooks skip the queue, so that alerts do not wait behind requests of the web interface.
        isQueued = isOfOwnAPI && path != InboundEndpoint.postPath
    }

    var hasParameter: Bool { stem != path }

    /// What to do with a request that is allowed.
    func route(_ call: EndpointCall) -> WebRoute {
        var call = call
        var action = perform(&call)
        if isOfOwnAPI {
            let isGzipWanted = Compression.isWanted(call.request)
            action = action.mapResponse { response in
                var response = response
                response.headers.add("Cache-Control", "no-store")
                return isGzipWanted ? Compression.compress(response) : response
            }
        }
        var route = WebRoute(action, handler: path, log: call.reader.log)
        route.isQueued = isQueued
        return route
    }

    private func perform(_ call: inout EndpointCall) -> WebAction {
        // A read-only server rejects changes to silences here. A key press in a phone call is passed on,
        // because `CallEndpoint` must reject it with a spoken response.
        if access.right == .silence, call.options.interface.isReadOnly, path != Self.callPath {
            return .respond(readOnlyRejection(isShadow: call.options.interface.isShadow))
        }
        if access.right == .page, method != Method.get.rawValue, call.options.interface.isReadOnly {
            let flag = call.options.interface.isShadow ? "a shadow (--shadow)" : "read-only (--web.read-only)"
            return .respond(Responses.problem(403, "this server is \(flag): page at another node"))
        }
        do throws(APIError) {
            if isOfOwnAPI, path != InboundEndpoint.postPath { try call.reader.checkQuery() }
            return try handler(&call)
        } catch {
            return .respond(Responses.problem(400, error.text))
        }
    }

    private func readOnlyRejection(isShadow: Bool) -> HTTPResponse {
        let reason =
            isShadow
            ? "this server is a shadow (--shadow): change silences at another node"
            : "this server is read-only (--web.read-only)"
        return access.isSigned
            ? AckPage.notice(403, "This server is read-only", "Alerts cannot be acknowledged here.")
            : Responses.problem(403, reason)
    }
}

/// A request to an endpoint.
struct EndpointCall {
    let app: WebApp
    let request: HTTPRequest
    /// The value of the path's parameter, or empty if it has none.
    let parameter: String
    let caller: Caller
    var reader: QueryReader

    init(_ app: WebApp, _ request: HTTPRequest, _ target: RequestTarget, parameter: String, caller: Caller) {
        self.app = app
        self.request = request
        self.parameter = parameter
        self.caller = caller
        reader = QueryReader(dialect: app.options.dialect, query: QueryParameters(target.query))
    }

    var options: WebOptions { app.options }
    var query: QueryParameters { reader.query }
    var revalidation: Revalidation { Revalidation(request, options) }
}
