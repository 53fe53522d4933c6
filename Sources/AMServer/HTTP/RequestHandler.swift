import AMCore
import AMMessages
import AMNet
import AMSystem
import AMText
import AMWeb
import Glibc

/// Connects the HTTP server to `WebApp`: checks access and limits, and performs the action that `WebApp`
/// chooses for a request.
final class RequestHandler: @unchecked Sendable {
    // Safe: `metrics` and `limit` are accessed only under the lock.

    private let app: WebApp
    private let accessControl: WebAccessControl
    private let engine: RunningEngine
    private let reloader: Reloader
    private let log: @Sendable (LogLine) -> Void
    /// The request timeout, or nil if there is none.
    private let timeout: RequestTimeout?
    private let lock = ConditionLock()
    private var metrics = HTTPMetrics()
    private var limit: ConcurrencyLimit
    private let queue: RequestQueue
    private let downloads = Downloads()
    private let publisher: LivePublisher
    private let readers = ThreadPool(name: "Readers", count: 2, isBackground: true)
    private let decoders = ThreadPool(name: "Decoders", count: 2)
    private let passwords = ThreadPool(name: "Passwords", count: 1)

    /// The maximum size in bytes of a body that is decoded on the thread where it arrives. Passing a small
    /// body to another thread would cost more than decoding it.
    private static let smallBody = 128 * 1024

    init(
        _ app: WebApp, _ accessControl: WebAccessControl, _ services: Services, _ engine: RunningEngine,
        _ reloader: Reloader
    ) {
        self.app = app
        self.accessControl = accessControl
        self.engine = engine
        self.reloader = reloader
        log = services.log
        timeout = RequestTimeout(services.options.webTimeout)
        let given = services.options.getConcurrency
        let concurrency = given > 0 ? given : max(8, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
        limit = ConcurrencyLimit(limit: concurrency)
        queue = RequestQueue(concurrency: concurrency)
        publisher = LivePublisher(app.live)
    }

    /// Ends the threads when their jobs are done.
    func stop() {
        publisher.stop()
        for workers in [readers, decoders, passwords] { workers.stop() }
    }

    func handle(_ request: HTTPRequest, _ responder: HTTPResponder) {
        // `OPTIONS *` refers to the server, not to a path. Source: Go net/http globalOptionsHandler.
        if request.method == "OPTIONS", request.target == "*" {
            return responder.respond(HTTPResponse(status: 200))
        }
        let match = app.match(request)
        let decision = accessControl.decide(request, needing: match.access, at: SystemClock.now().steady)
        follow(decision, request, match, responder)
    }

    func bodyPolicy(of request: HTTPRequest) -> BodyPolicy {
        app.bodyPolicy(of: request) { engine.context(of: engine.views.bareView) }
    }

    /// Counts and logs the response if it rejects a POST request to an inbound webhook.
    func recordRejection(of request: HTTPRequest, with response: HTTPResponse) {
        let rejection = app.rejection(of: request, with: response) {
            engine.context(of: engine.views.bareView)
        }
        guard let rejection else { return }
        let now = SystemClock.now().steady
        if let line = lock.inside({ metrics.rejectedBodies.note(rejection, of: request, at: now) }) {
            log(line)
        }
    }

    private func follow(
        _ decision: WebAccessControl.Decision, _ request: HTTPRequest, _ match: RouteMatch,
        _ responder: HTTPResponder
    ) {
        switch decision {
        case .denied(let response):
            if match.isFromSender {
                let now = SystemClock.now().steady
                let line = lock.inside {
                    metrics.rejectedPosts.note(request, rejectedWith: response, at: now)
                }
                if let line { log(line) }
            }
            responder.respond(response)
        case .allowed(let caller, let security): admit(request, of: caller, match, responder, security)
        case .slow(let gate, let question):
            passwords.run { [self] in
                let decision = accessControl.check(question, of: request, needing: match.access, gate)
                follow(decision, request, match, responder)
            }
        }
    }

    private func admit(
        _ request: HTTPRequest, of caller: Caller, _ match: RouteMatch, _ responder: HTTPResponder,
        _ security: WebSecurity
    ) {
        let activeRequest = ActiveRequest(
            route: match.route(caller), request: request, handler: self, spans: engine.spans)
        for line in activeRequest.route.log { log(line) }
        let finish: @Sendable (HTTPResponse) -> Void = { [self] response in
            recordRejection(of: request, with: response)
            var response = activeRequest.finished(security.marked(response), within: timeout)
            switch response.body {
            case .bytes: break
            case .stream(let next):
                response.body = .stream(
                    downloads.add(next, permit: activeRequest.takePermit(), abort: responder.abort))
            case .live(let next):
                let watch = publisher.add(reading: { self.read($0) }) {
                    [accessControl, abort = responder.abort] in
                    if !accessControl.stillAllows(request, needing: match.access, of: caller) { abort() }
                }
                response.body = .live { deliver in withExtendedLifetime(watch) { next(deliver) } }
            }
            responder.respond(response)
        }
        // Open endpoints bypass the queue and the concurrency limit: a delayed or rejected health check could
        // get a healthy server restarted.
        if match.access == .open { return perform(activeRequest.route.action, request, finish) }
        if activeRequest.route.isQueued { return enqueue(activeRequest, request, finish) }
        if let rejection = lock.inside({ limit.enter(method: request.method) }) {
            activeRequest.reject()
            finish(rejection)
            return
        }
        activeRequest.hold(
            Permit { [self, method = request.method] in lock.inside { limit.leave(method: method) } })
        perform(activeRequest.route.action, request, finish)
    }

    private func enqueue(
        _ active: ActiveRequest, _ request: HTTPRequest, _ finish: @escaping @Sendable (HTTPResponse) -> Void
    ) {
        if case .respond(let ready) = active.route.action { return finish(ready) }
        let isAccepted = queue.submit { [self] permit in
            active.hold(permit)
            perform(active.route.action, request, finish)
        }
        if !isAccepted { finish(ServerResponses.overloaded) }
    }

    private func perform(
        _ action: WebAction, _ request: HTTPRequest, _ finish: @escaping @Sendable (HTTPResponse) -> Void
    ) {
        switch action {
        case .respond(let response): finish(response)
        case .read(let make): read { finish(make($0)) }
        case .decode(let next):
            let decode: @Sendable () -> Void = { [self] in
                perform(next(engine.context(of: engine.views.bareView)), request, finish)
            }
            if request.body.count <= Self.smallBody { decode() } else { decoders.run(decode) }
        case .convert(let next):
            decoders.run { [self] in perform(next(engine.context(of: engine.views.bareView)), request, finish)
            }
        case .inspect(let next): read { [self] in perform(next($0), request, finish) }
        case .input(let make, let makeResponse):
            if !engine.inbox.submit(make, reply: { finish(makeResponse($0)) }) {
                finish(ServerResponses.overloaded)
            }
        case .reload(let user, let makeResponse): reloader.request(by: user) { finish(makeResponse($0)) }
        case .scrape(let make):
            lock.inside { metrics.scrapesInFlight += 1 }
            read { [self] reading in
                let response = make(reading, scrapeFacts())
                lock.inside { metrics.scrapesInFlight -= 1 }
                finish(response)
            }
        }
    }

    private func read(_ use: @escaping @Sendable (ResponseContext) -> Void) {
        engine.views.read { [self] (view: AlertmanagerView) in
            readers.run { [self] in
                var context = engine.context(of: view)
                context.buttonWarnings = engine.services.ackChannels.warnings
                context.senderWarnings = lock.inside { [now = context.now.steady] in
                    metrics.rejectedPosts.warnings(at: now) + metrics.rejectedBodies.warnings(at: now)
                }
                context.configuration.warnings += accessControl.problems
                use(context)
            }
        }
    }

    private func scrapeFacts() -> ScrapeFacts {
        let server = engine.snapshot
        let (http, entered) = lock.inside { (metrics, self.limit) }
        return ScrapeFacts(process: ProcessReader.snapshot(), server: server, http: http, limit: entered)
    }

    func record(_ route: WebRoute, _ completed: HTTPMetrics.CompletedRequest) {
        lock.inside { metrics.record(route, completed) }
    }
}
