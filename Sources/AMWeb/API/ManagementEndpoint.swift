internal import AMBytes

/// Health, reload and metrics.
enum ManagementEndpoint {
    /// GET and HEAD /-/healthy and /-/ready.
    static func probe(_ call: inout EndpointCall) -> WebAction {
        .answer(call.request.method == "HEAD" ? Responses.empty(200) : Responses.plain(200, "OK"))
    }

    /// POST /-/reload.
    static func reload(_ call: inout EndpointCall) -> WebAction {
        .reload(user: call.caller.name) { outcome in
            switch outcome {
            case .done: Responses.empty(200)
            case .failed(let text): Responses.error(500, "failed to reload config: " + text)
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
