import AMBytes
import AMConfig
import AMCore
import AMHTTPClient
import AMNet
import AMNotify
import AMStore
import AMSystem
import AMText
import AMWeb
import Glibc

/// The running server: creates and connects its parts, starts them in order and stops them again. It decides
/// nothing about alerts.
final class Server: Sendable {
    private let running: Running
    private let handler: RequestHandler
    private let web: HTTPServer
    private let reloader: Reloader
    private let sink: LogSink
    /// The addresses on which it listens, as Go prints them.
    let addresses: [String]

    /// How long a stop waits for requests in progress. Unit: milliseconds.
    private static let drainMilliseconds = 5_000

    /// Starts everything.
    /// Throws: `StartFailure` with the text that Alertmanager writes. Nothing that matters is left running
    /// then.
    init(_ options: ServerOptions, features: FeatureFlags, sink: LogSink, zones: ZoneDatabase)
        throws(StartFailure)
    {
        let started = SystemClock.now()
        self.sink = sink
        let log: @Sendable (LogLine) -> Void = { sink.write($0) }
        let inbox = Inbox()
        let database = try Self.openJournal(options)
        let cluster = try ClusterSetup.open(
            options.cluster, inbox, at: started.wall, environment: Self.trustEnvironment(), log: log)
        let file = Self.configurationFile(options, features, zones, log)
        let configuration = try Self.firstConfiguration(file)
        let configurations = ConfigurationStore(configuration)
        let external = try ExternalURL.determine(
            options.externalURL, listen: options.listenAddresses.first ?? ":9093")
        let interface = try InterfaceSetup(options, zones: zones)
        let accessControl = try Self.makeAccessControl(options.webConfigFile, log)

        let budget = DescriptorBudget.current(hasPeers: cluster != nil)
        let delivery = DeliverySetup(externalURL: external.url, zone: zones.local, budget: budget, log: log)
        delivery.spans.use(configuration.collector)
        let sender = NotificationSender(configurations, in: delivery.context, spans: delivery.spans) {
            inbox.submit(.delivered($0))
        }
        let webConfiguration = try Self.webConfiguration(options, accessControl, budget, log)

        running = Running(
            inbox: inbox, clients: delivery.clients, spans: delivery.spans, cluster: cluster?.connection,
            log: log
        )
        .withEvents(options, features, cluster?.settings, configuration)
        let engine = running.startEngine(
            Self.engineOptions(options, features, started, cluster?.settings, zones), configuration.settings,
            database, sender, retryInterval: options.journalProbe)
        let reloader = Reloader { [running] in
            interface.reload(log: log)
            return Self.reload(file, configurations, running)
        }
        var webOptions = Self.webOptions(options, features, external.path, zones, started)
        webOptions.history = running.events.history?.page
        webOptions.historyStats = { [history = running.events.history] in history?.stats }
        webOptions.interface = interface.options(connections: webConfiguration.limits.connections)
        webOptions.journalWarnings = { [journal = engine.journal] in journal.warnings }
        let handler = RequestHandler(
            RequestHandler.Parts(
                app: WebApp(webOptions), events: running.events, delivery: delivery,
                inbox: inbox, views: engine.views, journal: engine.journal,
                configurations: configurations, accessControl: accessControl, sender: sender,
                exporter: engine.exporter, cluster: cluster?.connection,
                timeout: RequestTimeout(options.webTimeout),
                log: log, droppedLogLines: sink.droppedLines, reload: { reloader.request($0) }),
            concurrency: Self.concurrency(options))
        self.reloader = reloader
        self.handler = handler
        web = HTTPServer(configuration: webConfiguration, handler: { handler.handle($0, $1) })
        addresses = try running.start(web, options)
        announce(accessControl)
    }

    /// The parts behind the web server.
    struct Running: Sendable {
        var inbox: Inbox
        var clients: NetworkClients
        var spans: SpanExporter
        /// The cluster; nil: the node runs alone.
        var cluster: ClusterConnection?
        var log: @Sendable (LogLine) -> Void
        var events = EventConsumers()

        func stop() {
            inbox.stop()
            events.close()
            spans.stop()
            clients.stop()
            cluster?.stop()
        }

        /// Starts the web server.
        /// Returns: the addresses on which it listens.
        fileprivate func start(_ web: HTTPServer, _ options: ServerOptions) throws(StartFailure) -> [String] {
            // From now on clients may use all descriptors that their budget allows.
            clients.prepare()
            if let cause = HTTPClient.libraryFailure {
                log(LogLine(.error, "Notifications over HTTP will fail", [LogField("err", cause)]))
            }
            do throws(HTTPServerError) {
                return try web.start()
            } catch {
                stop()
                throw listenFailure(error, options)
            }
        }
    }

    private func announce(_ accessControl: WebAccessControl) {
        let tls = accessControl.usesTLS
        let offersHTTP2 = tls && (try? accessControl.tls().get().offersHTTP2) == true
        if let line = accessControl.rateLimitLine { sink.write(line) }
        for address in addresses {
            sink.write(LogLine(.info, "Listening on", [LogField("address", address)]))
            sink.write(
                LogLine(
                    .info, tls ? "TLS is enabled." : "TLS is disabled.",
                    [LogField("http2", .bool(offersHTTP2)), LogField("address", address)]))
        }
    }

    /// Reloads the configuration in the background, one reload after the other.
    func reload() { reloader.request { _ in } }

    /// Loads the file and returns when the new configuration is in force: the notifications of the generation
    /// before it have all been started then. Nothing changes unless the whole configuration can be loaded.
    private static func reload(
        _ file: ConfigurationFile, _ configurations: ConfigurationStore, _ running: Running
    ) -> ReloadOutcome {
        do throws(LoadFailure) {
            let configuration = try file.load(isReload: true)
            running.spans.use(configuration.collector)
            let generation = configurations.add(configuration)
            running.inbox.submitAndWait(.reload(configuration.settings, generation: generation))
            // Tokens that were issued for an earlier configuration may not be valid for this one.
            running.clients.http.forgetTokens()
            running.events.reloaded(configuration)
            return .done
        } catch {
            configurations.loadFailed(error.text)
            running.events.note(.failed)
            return .failed(error.text)
        }
    }

    /// Stops everything in order. Returns when all is written and closed.
    func stop() {
        sink.write(LogLine(.info, "Shutting down gracefully"))
        web.stop(deadlineMilliseconds: Self.drainMilliseconds)
        handler.stop()
        running.stop()
        sink.write(LogLine(.info, "Received shutdown signal, exiting gracefully..."))
    }
}
