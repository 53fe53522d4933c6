import AMCore
import AMHTTPClient
import AMNet
import AMStore
import AMSystem
import AMText
import AMWeb

/// The running server: the order in which its parts start and stop. It decides nothing about alerts.
final class Server: Sendable {
    private let services: Services
    private let engine: RunningEngine
    /// Nil if the server is a shadow.
    private let ackChannels: AckChannels?
    private let reloader: Reloader
    private let handler: RequestHandler
    private let web: HTTPServer
    private let lock: RetainedLock
    /// The addresses on which it listens, as Go prints them.
    let addresses: [String]

    /// How long shutdown waits for requests in progress.
    private static let drainMilliseconds = 5_000
    static var exitLine: LogLine { LogLine(.info, "Received shutdown signal, exiting gracefully...") }

    /// Starts everything.
    /// - Throws: `StartFailure` with Alertmanager's error message. Nothing that matters is left running then.
    init(_ given: ServerOptions, features: FeatureFlags, sink: LogSink, zones: ZoneDatabase)
        throws(StartFailure)
    {
        let log: @Sendable (LogLine) -> Void = { sink.write($0) }

        // First validate the user's settings. If there are several errors, the first in this order is
        // reported.
        let options = try given.resolvingShadow()
        try options.checkIntervals()
        let accessControl = try WebAccessControl.start(options, log: log)
        let isNewClusterNode: Bool = options.isNewClusterNode()
        let login: WebLock? = accessControl.login ?? (options.accessFile.isEmpty ? nil : .accessFile)
        let admission = try ClusterAdmission(options.cluster, login: login, isNew: isNewClusterNode)
        let lock = RetainedLock()
        let journal = try SQLiteJournal.start(options, leavingLockTo: lock, log: log)
        // The wait for the lock must not shorten the delays that count from the start.
        let started = SystemClock.now()
        let inbox = Inbox()
        let cluster = try ClusterSetup.open(
            options.cluster, admission, inbox, at: started.wall, environment: ProcessEnvironment.trust,
            log: log)
        let file = ConfigurationFile(options, features, zones, log: log)
        let configuration = try file.loadFirst()
        let external = try ExternalURL.determine(
            options.externalURL, listen: options.listenAddresses.first ?? ":9093")
        let ackBaseURL = try ExternalURL.baseOfLinks(options.ackURL, external: external.url)
        let interface = try InterfaceSetup(options, zones: zones)
        let access = try AccessSetup(options, features, accessControl, log: log)
        let services = Services(
            options, features, sink, zones, externalURL: external.url, ackBaseURL: ackBaseURL,
            started: started)
        var listener = try HTTPServerConfiguration(services, accessControl)
        if let cluster {
            admission.protect(cluster.transport, isWebLocal: listener.listen.allSatisfy(\.isLocal), log: log)
        }

        // Then start the engine. Notifications can be sent from here on.
        let engine = RunningEngine(services, inbox, journal, cluster, file, configuration)
        if let cluster { admission.watch(accessControl, for: cluster.transport, engine.views, log: log) }
        let ackChannels = services.clients.map { AckChannels(engine, $0) }
        let reloader = Reloader { users in
            defer { ackChannels?.update() }
            interface.reload(log: log)
            return engine.reload(by: users, after: access.reload)
        }

        // Start the web server last.
        var webOptions = WebOptions(services, externalPath: external.path)
        webOptions.interface = interface.options(connections: listener.limits.connections)
        if isNewClusterNode { webOptions.delayLiveness(from: started.steady) }
        let app = WebApp(webOptions, storage: engine.storage)
        let handler = RequestHandler(app, accessControl, services, engine, reloader)
        listener.bodyPolicy = { handler.bodyPolicy(of: $0) }
        listener.refused = { handler.recordRejection(of: $0, with: $1) }
        web = HTTPServer(configuration: listener, handler: { handler.handle($0, $1) })
        (self.services, self.engine, self.reloader, self.handler) = (services, engine, reloader, handler)
        (self.ackChannels, self.lock) = (ackChannels, lock)
        services.prepare()
        do throws(HTTPServerError) {
            addresses = try web.start()
        } catch {
            Self.stop(engine, services, lock)
            throw StartFailure(listening: error, options)
        }
        for line in accessControl.startLines(addresses: addresses) { log(line) }
        ackChannels?.update()
    }

    /// Reloads the configuration in the background, one reload after the other.
    func reload() { reloader.request { _ in } }

    /// Stops everything in order. Returns when all is written and closed.
    func stop() {
        services.log(LogLine(.info, "Shutting down gracefully"))
        // Stop these first, so that Slack and Telegram send button presses to other nodes.
        ackChannels?.stop()
        web.stop(deadlineMilliseconds: Self.drainMilliseconds)
        handler.stop()
        Self.stop(engine, services, lock)
        services.log(Self.exitLine)
    }

    /// Stops the engine before the network, which it needs to leave the cluster and to send its last events.
    private static func stop(_ engine: RunningEngine, _ services: Services, _ lock: RetainedLock) {
        engine.stop()
        services.clients?.stop()
        engine.cluster?.stop()
        // Unlock last, because a server that waits for the lock then needs the ports and all files.
        lock.release()
    }
}
