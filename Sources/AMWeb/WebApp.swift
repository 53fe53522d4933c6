package import AMBytes
package import AMCore
package import AMMessages
package import AMText

/// The version of this program, for the status page, the API and the metrics.
package struct VersionInfo: Sendable, Hashable {
    /// Clients parse it as a semantic version.
    package var version: String
    /// The commit.
    package var revision: String
    package var branch: String
    package var buildUser: String
    package var buildDate: String
    /// The version of Swift, which the API shows as `goVersion`.
    package var goVersion: String
    package var os: String
    package var architecture: String
    package init(
        version: String, revision: String, branch: String, buildUser: String, buildDate: String,
        goVersion: String, os: String, architecture: String
    ) {
        self.version = version
        self.revision = revision
        self.branch = branch
        self.buildUser = buildUser
        self.buildDate = buildDate
        self.goVersion = goVersion
        self.os = os
        self.architecture = architecture
    }
}

/// What the flags say about the HTTP interface.
package struct WebOptions: Sendable {
    /// Normalised: empty, or with one leading and no trailing slash.
    package let routePrefix: String
    @Indirect package var version: VersionInfo
    package var startedAt: Timestamp
    /// Which parser reads matchers, and which label names are valid.
    package var dialect = MatcherDialect.fallback
    /// The server's own time zone, for times that no client gave.
    @Indirect package var localZone = Zone.utc
    /// The names of all kinds of integrations. The metrics show their counters from startup.
    package var integrations: [String] = []
    /// The feature `receiver-name-in-metrics`.
    package var namesReceivers = false
    /// The feature `group-key-in-metrics`.
    package var namesGroups = false
    /// Whether `--web.ack-key-file` is given.
    package var hasAckLinks = false
    /// `--silences.hide-overrides`.
    package var hidesOverrides = true
    /// `--web.external-url`, without a slash at its end.
    package var externalURL = ""
    /// The base of signed links, without a slash at its end: `--web.ack-url`, or else the external URL.
    package var ackBaseURL = ""
    /// The feature `alert-names-in-metrics`.
    package var namesAlerts = false
    /// The value of `--alerts.per-alertname-limit`.
    package var perAlertnameLimit = 0
    @Indirect package var interface = InterfaceOptions()
    /// Until when `/-/healthy` and `/` wait for the cluster's state, or nil if they never do.
    private(set) var livenessDeadline: SteadyTime?

    /// Lets `/-/healthy` and `/` fail while `/-/ready` does, for a node that has only its peers' state to start with.
    /// Charts and operators use these paths for readiness, and stop the next pod as soon as they pass. The wait is
    /// shorter than the three failures, ten seconds apart, after which Kubernetes restarts a container.
    package mutating func delayLiveness(from start: SteadyTime) { livenessDeadline = start + .seconds(15) }

    /// Normalises `routePrefix`: it is empty, or has one leading slash and no trailing one.
    package init(routePrefix: String = "", version: VersionInfo, startedAt: Timestamp) {
        let parts = routePrefix.split(separator: "/", omittingEmptySubsequences: false)
        let inner = parts.drop { $0.isEmpty }
        let end = inner.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? inner.startIndex
        self.routePrefix = inner[..<end].isEmpty ? "" : "/" + inner[..<end].joined(separator: "/")
        self.version = version
        self.startedAt = startedAt
    }
}

/// Reads what is in the storage directory, which a view of the engine does not show.
package struct StorageReader: Sendable {
    /// Nil if there is no history.
    package var history: HistorySource?
    package var historyStats: @Sendable () -> HistoryStats? = { nil }
    package var journalWarnings: @Sendable () -> [String] = { [] }
    /// The size of all files, in bytes.
    package var size: @Sendable () -> Int = { 0 }

    package init() {}
}

/// The HTTP interface: decides what to do with each request. It uses no socket and no clock.
package struct WebApp: Sendable {
    @Indirect package private(set) var options: WebOptions
    package let live: LiveUpdates
    let storage: StorageReader

    package init(_ options: WebOptions, storage: StorageReader = StorageReader()) {
        self.options = options
        self.storage = storage
        live = LiveUpdates(options)
    }

    /// Finds the route of a request by its method and path alone.
    package func match(_ request: HTTPRequest) -> RouteMatch {
        guard let sent = RequestTarget(request.target) else {
            return RouteMatch(WebRoute(.respond(Responses.plain(400, "400 Bad Request"))))
        }
        // Serve a path with `//` or `..` as if it were clean, instead of redirecting. A redirect would lose
        // posted data, because most clients follow it with a GET or not at all.
        let target = sent.cleaned
        if let link = LinkRouter.match(request, target, in: self) { return link }
        if target.path == options.routePrefix + "/api/v2" {
            let location = target.path + "/" + target.querySuffix
            return RouteMatch(WebRoute(.respond(Responses.redirect(301, to: location, request.method))))
        }
        if target.path.hasPrefix(options.routePrefix + Endpoint.v2Root) {
            let path = String(target.path.dropFirst(options.routePrefix.count))
            return APIRouter(app: self, request: request, target: target, path: path).match()
        }
        return PageRouter(app: self, request: request, target: target).match()
    }

    /// What to do with a request that is allowed, on a server without users and without an access file.
    package func route(_ request: HTTPRequest) -> WebRoute {
        match(request).route(Caller(named: request.user(in: options.interface.userHeader)))
    }
}
