import AMCore
import AMHTTPClient
import AMNet
import AMText

/// The process-wide objects that the engine and the web server share.
final class Services: Sendable {
    let options: ServerOptions
    let features: FeatureFlags
    let zones: ZoneDatabase
    /// The URL for links, without a trailing slash.
    let externalURL: String
    /// The base of signed links, without a trailing slash.
    let ackBaseURL: String
    let started: Now
    let log: @Sendable (LogLine) -> Void
    /// The number of log lines that were dropped because their reader was too slow.
    let droppedLogLines: @Sendable () -> UInt64
    let budget: DescriptorBudget
    /// Nil if the server is a shadow. Every outgoing connection, except to peers, needs these clients.
    let clients: NetworkClients?
    let ackChannels: AckChannelMonitor

    init(
        _ options: ServerOptions, _ features: FeatureFlags, _ sink: LogSink, _ zones: ZoneDatabase,
        externalURL: String, ackBaseURL: String? = nil, started: Now
    ) {
        self.options = options
        self.features = features
        self.zones = zones
        self.externalURL = externalURL
        self.ackBaseURL = ackBaseURL ?? externalURL
        self.started = started
        log = { sink.write($0) }
        droppedLogLines = sink.droppedLines
        budget = DescriptorBudget.current(hasPeers: options.hasCluster)
        clients =
            options.isShadow
            ? nil : NetworkClients(environment: ProcessEnvironment.proxiesAndTrust, budget: budget)
        ackChannels = AckChannelMonitor(log: log)
    }

    /// Opens the file descriptors that are needed to send notifications. Call this before the web server
    /// starts, because incoming connections may then use all descriptors that the budget allows them.
    func prepare() {
        guard let clients else { return }
        clients.prepare()
        if budget.restrictsRequests {
            let message =
                "The limit on open files is low, so a slow receiver can delay notifications. "
                + "Raise it to \(DescriptorBudget.recommended) (LimitNOFILE, ulimit -n)"
            let fields = [
                LogField("limit", "\(DescriptorBudget.allowed)"),
                LogField("requests_at_a_time", "\(budget.requests)"),
            ]
            log(LogLine(.warn, message, fields))
        }
    }
}
