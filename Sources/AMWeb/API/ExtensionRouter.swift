internal import AMBytes
internal import AMCore
internal import AMText

/// Routes the API that Alertmanager does not have. None of its requests changes anything.
struct ExtensionRouter {
    enum Endpoint: String, CaseIterable {
        case alerts, bootstrap, explain, failures, groups, history, inhibitions, intervals, routes
        case oncall, silences, status, stream
        case routeTest = "routes/test"
        case silencePreview = "silences/preview"

        /// Relative to the prefix of the routes.
        var path: String { "/api/amserver/v1/" + rawValue }
        var method: String { self == .routeTest || self == .silencePreview ? "POST" : "GET" }
    }

    let options: WebOptions
    let live: LiveUpdates
    let request: HTTPRequest
    let target: RequestTarget

    func route(_ endpoint: Endpoint) -> WebRoute {
        var reader = QueryReader(dialect: options.dialect, query: QueryParameters(target.query))
        let action: WebAction
        do throws(APIError) {
            try reader.checkQuery()
            action = try perform(endpoint, &reader)
        } catch {
            action = .answer(Responses.problem(400, error.text))
        }
        let isGzipWanted = Compression.isWanted(request)
        let finished = action.mapAnswer { response in
            var response = response
            response.headers.add("Cache-Control", "no-store")
            return isGzipWanted ? Compression.compress(response) : response
        }
        var route = WebRoute(finished, handler: endpoint.path, log: reader.log)
        route.isQueued = true
        return route
    }

    private func perform(_ endpoint: Endpoint, _ reader: inout QueryReader) throws(APIError) -> WebAction {
        switch endpoint {
        case .alerts: try AlertChangesEndpoint(options: options, live: live).get(request, &reader)
        case .bootstrap: ServerStateEndpoint(options: options).bootstrap(request)
        case .explain: ExplainEndpoint(options: options).get(try reader.alerts())
        case .failures: NotificationsEndpoint.failures()
        case .groups: try NotificationsEndpoint.groups(&reader, options)
        case .history: try HistoryEndpoint(options: options).get(request, &reader)
        case .inhibitions: try InhibitionsEndpoint.get(reader.query)
        case .intervals: IntervalsEndpoint.get(from: try reader.query.time("from"))
        case .oncall:
            OnCallEndpoint.get(from: try reader.query.time("start"), to: try reader.query.time("end"))
        case .routes: RoutesEndpoint.tree()
        case .routeTest: RoutesEndpoint.test(request)
        case .silences:
            SilencesEndpoint.list(try reader.silences(), Revalidation(request, options), warns: true)
        case .silencePreview: SilencePreviewEndpoint(options: options).post(request)
        case .status: ServerStateEndpoint(options: options).status()
        case .stream: .read { [live] in live.openStream($0) }
        }
    }
}
