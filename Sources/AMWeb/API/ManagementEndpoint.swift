internal import AMCore
internal import AMMessages

/// Health, reload and metrics.
enum ManagementEndpoint {
    /// GET and HEAD /-/healthy.
    static func probe(_ call: inout EndpointCall) -> WebAction {
        .respond(call.request.method == "HEAD" ? Responses.empty(200) : Responses.plain(200, "OK"))
    }

    /// GET and HEAD /-/ready. It uses `decode`, whose view has no alerts and is available without waiting for
    /// the engine. So a probe gets its response even while the engine is busy.
    static func readiness(_ call: inout EndpointCall) -> WebAction {
        let (ready, isHead) = (probe(&call), call.request.method == "HEAD")
        return .decode { context in
            if context.view.hasClusterState { return ready }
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
