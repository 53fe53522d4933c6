import AMBytes
import AMConfig
import AMCore
import AMNet
import AMNotify
import AMStore
import AMSystem
import AMText
import AMWeb

/// Connects the HTTP server to `WebApp`: checks access and limits, and performs the action that `WebApp`
/// chooses for a request.
final class RequestHandler: @unchecked Sendable {
    // Safe: `metrics` and `limit` are accessed only under the lock.

    struct Parts: Sendable {
        var app: WebApp
        var events: EventConsumers
        var delivery: DeliverySetup
        var inbox: Inbox
        var views: ViewPublisher
        var journal: JournalMonitor
        var configurations: ConfigurationStore
        var accessControl: WebAccessControl
        var sender: NotificationSender
        var exporter: SnapshotExporter
        /// The cluster; nil: the node runs alone.
        var cluster: ClusterConnection?
        /// The longest time for a response; nil: no limit.
        var timeout: RequestTimeout?
        var log: @Sendable (LogLine) -> Void
        /// The number of log lines that were dropped because the reader was too slow.
        var droppedLogLines: @Sendable () -> UInt64
        var reload: @Sendable (@escaping @Sendable (ReloadOutcome) -> Void) -> Void
    }

    private let parts: Parts
    private let lock = ConditionLock()
    private var metrics = HTTPMetrics()
    private var limit: ConcurrencyLimit
    private let queue: RequestQueue
    private let downloads = Downloads()
    private let publisher: LivePublisher
    private let readers = ThreadPool(count: 2, isBackground: true)
    private let decoders = ThreadPool(count: 2)
    private let passwords = ThreadPool(count: 1)

    /// The largest body that is decoded on the thread where it arrives: passing a small one to another thread
    /// would cost more. Unit: bytes.
    private static let smallBody = 128 * 1024

    init(_ parts: Parts, concurrency: Int) {
        self.parts = parts
        limit = ConcurrencyLimit(limit: concurrency)
        queue = RequestQueue(concurrency: concurrency)
        publisher = LivePublisher(parts.app.live)
    }

    /// Ends the threads when their jobs are done.
    func stop() {
        publisher.stop()
        for workers in [readers, decoders, passwords] { workers.stop() }
    }

    func handle(_ request: HTTPRequest, _ responder: HTTPResponder) {
        // It asks about the server, not about a path. Source: Go net/http globalOptionsHandler.
        if request.method == "OPTIONS", request.target == "*" {
            return responder.respond(HTTPResponse(status: 200))
        }
        let isSigned = parts.app.isForAckLink(request)
        switch parts.accessControl.decide(request, isSigned: isSigned, at: SystemClock.now().steady) {
        case .denied(let answer): responder.respond(answer)
        case .allowed(let security): admit(request, responder, security)
        case .slow(let security, let question):
            passwords.run { [self] in
                if let refusal = parts.accessControl.check(security, question) {
                    responder.respond(refusal)
                } else {
                    admit(request, responder, security)
                }
            }
        }
    }

    private func admit(_ request: HTTPRequest, _ responder: HTTPResponder, _ security: WebSecurity) {
        let activeRequest = ActiveRequest(
            route: parts.app.route(request, user: security.user(of: request)), request: request,
            handler: self, spans: parts.delivery.spans)
        for line in activeRequest.route.log { parts.log(line) }
        let finish: @Sendable (HTTPResponse) -> Void = { [self] response in
            var response = activeRequest.finished(security.marked(response), within: parts.timeout)
            switch response.body {
            case .bytes: break
            case .stream(let next):
                response.body = .stream(
                    downloads.add(next, permit: activeRequest.takePermit(), abort: responder.abort))
            case .live(let next):
                let watch = publisher.add(reading: { self.read($0) }) {
                    [access = parts.accessControl, abort = responder.abort] in
                    if !access.stillAllows(request, allowedBy: security) { abort() }
                }
                response.body = .live { deliver in withExtendedLifetime(watch) { next(deliver) } }
            }
            responder.respond(response)
        }
        if activeRequest.route.isQueued { return enqueue(activeRequest, request, finish) }
        if let refusal = lock.inside({ limit.enter(method: request.method) }) {
            activeRequest.refuse()
            finish(refusal)
            return
        }
        activeRequest.hold(
            Permit { [self, method = request.method] in lock.inside { limit.leave(method: method) } })
        perform(activeRequest.route.action, request, finish)
    }

    private func enqueue(
        _ active: ActiveRequest, _ request: HTTPRequest, _ finish: @escaping @Sendable (HTTPResponse) -> Void
    ) {
        if case .answer(let ready) = active.route.action { return finish(ready) }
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
        case .answer(let response): finish(response)
        case .read(let make): read { finish(make($0)) }
        case .decode(let next):
            let decode: @Sendable () -> Void = { [self] in
                perform(next(context(parts.views.bareView)), request, finish)
            }
            if request.body.count <= Self.smallBody { decode() } else { decoders.run(decode) }
        case .inspect(let next): read { [self] in perform(next($0), request, finish) }
        case .input(let make, let answer):
            if !parts.inbox.submit(make, reply: { finish(answer($0)) }) { finish(ServerResponses.overloaded) }
        case .reload(let answer): parts.reload { finish(answer($0)) }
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
        parts.views.read { [self] (view: AlertmanagerView) in
            readers.run { [self] in use(context(view)) }
        }
    }

    /// The context of a response now. The configuration is the one that the view was made with.
    private func context(_ view: AlertmanagerView) -> ResponseContext {
        let now = SystemClock.now()
        return ResponseContext(
            view: view, now: now, configuration: parts.configurations.status(of: view.generation)
        ) { [self] question in
            let group = RouteLabels.Group(
                receiver: question.route.receiver.name, groupLabels: question.groupLabels,
                alerts: question.alerts, moment: now.wall)
            // A failure is logged when the group is notified, not here.
            return parts.configurations.configuration(of: view.generation)?.rendered(
                question.route.route.labels, for: group, in: parts.delivery.context, note: { _, _ in })
                ?? LabelSet()
        }
    }

    private func scrapeFacts() -> ScrapeFacts {
        var server = ServerSnapshot()
        server.waitingInputs = parts.inbox.count
        server.deliveriesInFlight = parts.sender.count
        server.templateFallbacks = parts.delivery.fallbacks.counts
        server.refusedRecipients = parts.delivery.refusedRecipients.count
        server.droppedLogLines = parts.droppedLogLines()
        server.droppedSpans = parts.delivery.spans.lostCount
        server.dials = parts.delivery.clients.dials
        (server.history, server.eventRecorder) = (parts.events.history?.stats, parts.events.recorder?.stats)
        let written = parts.exporter.tallies
        (server.silenceSnapshots, server.entrySnapshots) = (written.silences, written.entries)
        server.gossipTLS = parts.cluster.flatMap { $0.gossipTLS }
        let journal = parts.journal.stats
        server.commits = journal.commitSeconds
        server.journalFailures = journal.failures
        server.checkpointFailures = journal.checkpointFailures
        server.damagedFiles = journal.damagedFiles
        server.logFrames = journal.logFrames
        let (http, entered) = lock.inside { (metrics, self.limit) }
        return ScrapeFacts(process: ProcessReader.snapshot(), server: server, http: http, limit: entered)
    }

    func record(_ route: WebRoute, _ answered: HTTPMetrics.AnsweredRequest) {
        lock.inside { metrics.record(route, answered) }
    }
}
