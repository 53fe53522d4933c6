internal import AMCore
internal import AMMessages
internal import AMText

/// Health, reload and metrics.
enum ManagementEndpoint {
    /// GET and HEAD /-/healthy.
    static func probe(_ call: inout EndpointCall) -> WebAction {
        whenLive(success(call.request), to: call.request, call.options)
    }

    /// GET and HEAD /-/ready.
    static func readiness(_ call: inout EndpointCall) -> WebAction {
        withClusterState(success(call.request), to: call.request, until: nil)
    }

    /// Gives the response, unless a new node still waits for its peers (`WebOptions.delayLiveness`).
    static func whenLive(_ response: HTTPResponse, to request: HTTPRequest, _ options: WebOptions)
        -> WebAction
    {
        options.livenessDeadline.map { withClusterState(response, to: request, until: $0) }
            ?? .respond(response)
    }

    private static func success(_ request: HTTPRequest) -> HTTPResponse {
        request.method == "HEAD" ? Responses.empty(200) : Responses.plain(200, "OK")
    }

    /// Responds with 503 until the node has the cluster's state, or until the deadline. It uses `decode`, whose view
    /// has no alerts and is available without waiting for the engine. So a probe gets its response even while the
    /// engine is busy.
    private static func withClusterState(
        _ response: HTTPResponse, to request: HTTPRequest, until deadline: SteadyTime?
    ) -> WebAction {
        let (ready, isHead) = (WebAction.respond(response), request.method == "HEAD")
        return .decode { context in
            if context.view.hasClusterState || deadline.map({ context.now.steady >= $0 }) == true {
                return ready
            }
            return .respond(
                isHead ? Responses.empty(503) : Responses.plain(503, "Waiting for the state of the cluster"))
        }
    }

    /// POST /-/reload. An error may quote the configuration, so only a caller who may read gets it.
    static func reload(_ call: inout EndpointCall) -> WebAction {
        let mayRead: Bool = call.caller.rights.contains(.read)
        return .reload(user: call.caller.name) { outcome in
            switch outcome {
            case .done: Responses.empty(200)
            case .failed(let text):
                Responses.error(500, "failed to reload config: " + (mayRead ? text : "see the server's log"))
            }
        }
    }

    /// GET /metrics.
    static func metrics(_ call: inout EndpointCall) -> WebAction {
        let isGzipWanted = Compression.isWanted(call.request)
        let format = MetricsFormat(accept: call.request.headers["Accept"] ?? "")
        return .scrape { [options = call.options] context, facts in
            let page = MetricsPage(options: options, context: context, facts: facts).response(format)
            return isGzipWanted ? Compression.compress(page) : page
        }
    }
}
