package import AMCore
package import AMMessages
package import AMText

/// The current configuration, for the pages and metrics that show it.
package struct ConfigurationStatus: Sendable {
    /// The configuration printed again, with defaults and without secrets.
    package var original: String { printed() }
    private let printed: @Sendable () -> String
    /// The first six bytes of the MD5 of the file's text, little endian.
    package var hash: UInt64
    /// Whether the last attempt to load succeeded.
    package var isCurrent: Bool
    /// When and why the last reload failed, or nil if it succeeded.
    package var failure: (at: Timestamp, text: String)?
    /// What is probably wrong with the current configuration.
    package var warnings: [String] = []
    /// By name.
    package var inboundWebhooks: [String: any InboundConverter] = [:]
    package var loadedAt: Timestamp
    package init(
        original: @autoclosure @escaping @Sendable () -> String, hash: UInt64, isCurrent: Bool,
        loadedAt: Timestamp
    ) {
        printed = original
        self.hash = hash
        self.isCurrent = isCurrent
        self.loadedAt = loadedAt
    }
}

/// A group for which the labels of its route are rendered.
package struct RouteLabelsRequest: Sendable {
    /// The route, whose labels are templates.
    package var route: RouteTable.Entry
    /// The labels by which the group was formed.
    package var groupLabels: LabelSet
    package var alerts: [NotifiedAlert]
}

/// Everything that a response can be built from, at one moment.
package struct ResponseContext: Sendable {
    package var view: AlertmanagerView
    /// The time of the request, corrected as in the engine.
    package var now: Now
    /// The time of the request on this node's clock. Posted alerts get it, because the engine corrects them.
    var uncorrectedWall: Timestamp { now.wall - view.clockCorrection }
    package var configuration: ConfigurationStatus
    /// Renders the labels of a route for a group; called only for routes that have labels.
    package var routeLabels: @Sendable (RouteLabelsRequest) -> LabelSet
    /// Warnings for the status, as complete sentences. They report that this node does not receive the
    /// presses of Acknowledge buttons in notifications.
    package var buttonWarnings: [String] = []
    /// Warnings about senders that this node rejects, as complete sentences.
    package var senderWarnings: [String] = []
    package init(
        view: AlertmanagerView, now: Now, configuration: ConfigurationStatus,
        routeLabels: @escaping @Sendable (RouteLabelsRequest) -> LabelSet
    ) {
        self.view = view
        self.now = now
        self.configuration = configuration
        self.routeLabels = routeLabels
    }
}

package enum ReloadOutcome: Sendable, Equatable {
    case done
    /// The reload failed for this reason, and the configuration is unchanged.
    case failed(String)
}

/// What the server must do to handle a request. Every case ends in a response.
package indirect enum WebAction: Sendable {
    case respond(HTTPResponse)
    /// Get a view and send the response that is built from it. This may be slow, so it runs on a reader
    /// thread.
    case read(@Sendable (ResponseContext) -> HTTPResponse)
    /// Get a view without alerts and perform the returned action. A large body is handled on a decoder
    /// thread, because decoding it may be slow.
    case decode(@Sendable (ResponseContext) -> WebAction)
    /// Like `decode`, but never on the connection's thread, because templates can be slow even for a small
    /// body.
    case convert(@Sendable (ResponseContext) -> WebAction)
    /// Get a view with all alerts and perform the returned action, on a reader thread.
    case inspect(@Sendable (ResponseContext) -> WebAction)
    /// Submit the input to the engine, then send the response that is built from the reply.
    case input(@Sendable (RequestID) -> Input, makeResponse: @Sendable (Reply) -> HTTPResponse)
    /// Reload the configuration, then send the response. The history records `user` as the author of the
    /// reload.
    case reload(user: String?, makeResponse: @Sendable (ReloadOutcome) -> HTTPResponse)
    /// Collect the metrics, get a view, then send the response, on a reader thread.
    case scrape(@Sendable (ResponseContext, ScrapeFacts) -> HTTPResponse)

    /// Returns the same action with `change` applied to its response.
    package func mapResponse(_ change: @escaping @Sendable (HTTPResponse) -> HTTPResponse) -> WebAction {
        switch self {
        case .respond(let response): .respond(change(response))
        case .read(let make): .read { change(make($0)) }
        case .decode(let next): .decode { next($0).mapResponse(change) }
        case .convert(let next): .convert { next($0).mapResponse(change) }
        case .inspect(let next): .inspect { next($0).mapResponse(change) }
        case .input(let make, let makeResponse): .input(make) { change(makeResponse($0)) }
        case .reload(let user, let makeResponse): .reload(user: user) { change(makeResponse($0)) }
        case .scrape(let make): .scrape { change(make($0, $1)) }
        }
    }
}

/// The result of matching a request's method and path, before the caller's permissions are checked. `access`
/// is what the caller needs. `route` parses the query and the body, so it is called only after that check.
package struct RouteMatch: Sendable {
    package let access: Access
    /// Whether the request brings alerts or a beat, which are lost if it is denied.
    package internal(set) var isFromSender: Bool
    package let route: @Sendable (Caller) -> WebRoute

    init(_ access: Access, route: @escaping @Sendable (Caller) -> WebRoute) {
        self.access = access
        isFromSender = access.right == .send
        self.route = route
    }

    /// An error or a redirect of a router, for a request that reaches no endpoint.
    init(_ route: WebRoute) { self.init(.user(.read)) { _ in route } }
}

/// What to do with a request, and how to count it.
package struct WebRoute: Sendable {
    package var action: WebAction
    /// The `handler` label of the HTTP metrics, or nil if the request is not counted.
    package var handler: String?
    /// Whether the size of the response is counted too.
    package var countsSize: Bool
    /// Whether the request is counted even if the limit of concurrent requests rejects it.
    package var isAPI: Bool
    /// Whether the request waits in a queue instead of counting against the limit of concurrent requests. An
    /// action that already is a response (`respond`) skips the queue.
    package var isQueued = false
    package var log: [LogLine]

    init(_ action: WebAction, handler: String? = nil, isAPI: Bool = false, log: [LogLine] = []) {
        self.action = action
        self.handler = handler
        self.isAPI = isAPI
        self.log = log
        countsSize = !isAPI
    }
}
