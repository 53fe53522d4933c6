import AMBytes
import AMCore
import AMMessages
import AMSystem
import AMText
import AMWeb

/// The spans of one request to the server, with Alertmanager's names.
struct RequestTrace: Sendable {
    /// The span names of each operation and of its main step, by method and `handler` label.
    private static let operations: [String: (name: String, step: String?)] = [
        "GET /api/v2/status": ("api.getStatusHandler", nil),
        "GET /api/v2/receivers": ("api.getReceiversHandler", nil),
        "GET /api/v2/alerts": ("api.getAlertsHandler", nil),
        "POST /api/v2/alerts": ("api.postAlertsHandler", "OpenAPIAlertsToAlerts"),
        "GET /api/v2/alerts/groups": ("api.getAlertGroupsHandler", nil),
        "GET /api/v2/silences": ("api.getSilencesHandler", "silence.Silences.Query"),
        "POST /api/v2/silences": ("api.postSilencesHandler", nil),
        "GET /api/v2/silence/{silenceID}": ("api.getSilenceHandler", "silence.Silences.Query"),
        "DELETE /api/v2/silence/{silenceID}": ("api.deleteSilenceHandler", nil),
    ]

    /// The maximum length of a client-supplied string in a span, in bytes.
    private static let maxTextLength = 512

    private let exporter: SpanExporter
    private var server: TraceSpan
    /// A request to the API has a second span like `server`, named by its method alone.
    private var api: TraceSpan?
    private var operation: TraceSpan?
    private var step: String?

    /// Returns nil if the request is not sampled. A `traceparent` header overrides the sampling fraction.
    init?(_ request: HTTPRequest, _ route: WebRoute, _ exporter: SpanExporter) {
        guard let fraction = exporter.samplingFraction else { return nil }
        var random = SystemRandomNumberGenerator()
        let parent = request.headers["traceparent"].flatMap(TraceContext.init(traceparent:))
        let context = parent?.child(using: &random) ?? TraceContext(sampling: fraction, using: &random)
        guard context.isSampled else { return nil }
        self.exporter = exporter
        let path = Self.bounded(Self.path(of: request))
        server = TraceSpan("\(request.method) \(path)", context, parent: parent, at: SystemClock.wall())
        server.kind = .server
        server.attributes = [
            "http.request.method": .text(request.method), "url.path": .text(path),
            "http.request.body.size": .int(request.body.count),
        ]
        server.attributes["user_agent.original"] = request.headers["User-Agent"].map {
            .text(Self.bounded($0))
        }
        server.setAddress("network.peer", request.remote)
        server.attributes["client.address"] = server.attributes["network.peer.address"]
        server.setAddress("server", Self.bounded(request.headers["Host"] ?? ""))
        guard let known = Self.operations["\(request.method) \(route.handler ?? "")"] else { return }
        var api = context.begin(request.method)
        (api.kind, api.attributes) = (.server, server.attributes)
        (self.api, operation, step) = (api, api.context.begin(known.name), known.step)
    }

    /// The path without the token of a signed URL, which is a secret.
    private static func path(of request: HTTPRequest) -> String {
        let parts = request.target.prefix { $0 != "?" }.split(
            separator: "/", omittingEmptySubsequences: false)
        let stem = parts.dropLast().lastIndex { ["ack", "calendar", "inbound"].contains($0) }
        let shown = stem.map { parts[...$0] + ["{token}"] } ?? parts[...]
        return shown.joined(separator: "/")
    }

    private static func bounded(_ text: String) -> String {
        String(decoding: text.utf8.prefix(maxTextLength), as: UTF8.self)
    }

    /// The same action with spans for its steps. Posted alerts take the trace with them into the engine.
    func traced(_ action: WebAction) -> WebAction {
        guard let parent = operation?.context else { return action }
        switch action {
        case .read(let make): return .read { context in asStep(of: parent) { make(context) } }
        case .decode(let next): return .decode { context in traced(asStep(of: parent) { next(context) }) }
        case .input(let make, let makeResponse):
            let change = ConditionLock<TraceSpan?>(nil)
            return .input({ id in change.withLock { Self.traced(make(id), in: parent, change: &$0) } }) {
                reply in
                if let span = change.withLock({ $0 }) { exporter.finish(span) }
                return makeResponse(reply)
            }
        default: return action
        }
    }

    /// Attaches the trace to posted alerts. For a change to a silence, begins a span in `change`, which the
    /// caller ends when the change is on disk.
    private static func traced(_ input: Input, in parent: TraceContext, change: inout TraceSpan?) -> Input {
        switch input {
        case .alerts(var batch, let id):
            batch.trace = parent
            return .alerts(batch, id)
        case .setSilence: change = parent.begin("silences.Set")
        case .expireSilence(let id, _, _, _):
            change = parent.begin("silences.Expire")
            change?.attributes["alerting.silence.id"] = .text(bounded(id))
        default: break
        }
        return input
    }

    private func asStep<Value>(of parent: TraceContext, _ work: () -> Value) -> Value {
        guard let span = step.map({ parent.begin($0) }) else { return work() }
        defer { exporter.finish(span) }
        return work()
    }

    /// Ends the spans, when the last byte of the response is made.
    func finish(status: Int, bytes: Int) {
        if var operation {
            if status >= 400 { operation.failure = "status code \(status)" }
            exporter.finish(operation)
        }
        for case var span? in [api, server] {
            span.attributes["http.response.status_code"] = .int(status)
            span.attributes["http.response.body.size"] = .int(bytes)
            if status >= 500 { span.failure = "status code \(status)" }
            exporter.finish(span)
        }
    }
}

extension TraceSpan {
    /// Sets the attributes `PREFIX.address` and `PREFIX.port` from `host` or `host:port`.
    mutating func setAddress(_ prefix: String, _ address: String) {
        let parts = try? HostPort(address)
        attributes[prefix + ".address"] = .text(parts?.host ?? address)
        attributes[prefix + ".port"] = parts.flatMap { Int($0.port) }.map { .int($0) }
    }
}
