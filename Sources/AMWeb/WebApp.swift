package import AMBytes
package import AMCore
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

/// Options of the HTTP interface.
package struct WebOptions: Sendable {
    /// Normalised: empty, or with one leading and no trailing slash.
    package let routePrefix: String
    package var version: VersionInfo
    package var startedAt: Timestamp
    /// Which parser reads matchers, and which label names are valid.
    package var dialect = MatcherDialect.fallback
    /// The server's own time zone, for times that no client gave.
    package var localZone = Zone.utc
    /// The names of all kinds of integrations. The metrics show their counters from the start.
    package var integrations: [String] = []
    /// The feature `receiver-name-in-metrics`.
    package var namesReceivers = false
    /// The feature `group-key-in-metrics`.
    package var namesGroups = false
    /// nil: there is no history.
    package var history: HistorySource?
    package var historyStats: @Sendable () -> HistoryStats? = { nil }
    /// Whether `--web.ack-key-file` is given.
    package var hasAckLinks = false
    package var journalWarnings: @Sendable () -> [String] = { [] }
    /// The feature `alert-names-in-metrics`.
    package var namesAlerts = false
    /// The value of `--alerts.per-alertname-limit`.
    package var perAlertnameLimit = 0
    package var interface = InterfaceOptions()

    /// The prefix is normalised.
    package init(routePrefix: String = "", version: VersionInfo, startedAt: Timestamp) {
        let parts = routePrefix.split(separator: "/", omittingEmptySubsequences: false)
        let inner = parts.drop { $0.isEmpty }
        let end = inner.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? inner.startIndex
        self.routePrefix = inner[..<end].isEmpty ? "" : "/" + inner[..<end].joined(separator: "/")
        self.version = version
        self.startedAt = startedAt
    }
}

/// The HTTP interface: decides what to do with each request. It uses no socket and no clock.
package struct WebApp: Sendable {
    package let options: WebOptions
    package let live: LiveUpdates

    package init(_ options: WebOptions) {
        self.options = options
        live = LiveUpdates(options)
    }

    /// - Parameter user: The one of basic authentication. It does not count for links, which skip that check.
    package func route(_ request: HTTPRequest, user: String? = nil) -> WebRoute {
        guard let sent = RequestTarget(request.target) else {
            return WebRoute(.answer(Responses.plain(400, "400 Bad Request")))
        }
        // A redirect to the clean path would lose posted data: most clients follow with a GET or not at all.
        let target = sent.cleaned
        if let link = AckEndpoint(request, target, options) { return link.route() }
        if target.path == options.routePrefix + "/api/v2" {
            return WebRoute(
                .answer(Responses.redirect(301, to: target.path + "/" + target.querySuffix, request.method)))
        }
        if target.path.hasPrefix(options.routePrefix + "/api/v2/") {
            let path = String(target.path.dropFirst(options.routePrefix.count))
            return APIRouter(options: options, request: request, target: target, path: path, basicUser: user)
                .route()
        }
        return PageRouter(options: options, live: live, request: request, target: target).route()
    }
}
