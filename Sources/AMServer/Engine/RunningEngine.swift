import AMCore
import AMHTTPClient
import AMNet
import AMNotify
import AMStore
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The components around the engine: its configuration, its storage, and everything that carries its inputs
/// and effects. The `Alertmanager` value itself is owned by `EngineLoop`.
final class RunningEngine: Sendable {
    let services: Services
    let inbox: Inbox
    let views: ViewPublisher
    /// Nil if clustering is disabled.
    let cluster: ClusterConnection?

    private let file: ConfigurationFile
    let configurations: ConfigurationStore

    let journal: JournalMonitor
    let exporter: SnapshotExporter
    let shadowStorage: ShadowStorage
    let installation: InstallationStorage

    let sender: NotificationSender
    private let inquiries: StatusInquiries
    private let receipts = ReceiptReader()
    /// The context in which integrations run and route labels are rendered.
    let integrationContext: IntegrationContext
    let fallbacks: TemplateFallbacks
    let rejectedRecipients: RejectedRecipients
    let events: EventConsumers
    let spans: SpanExporter

    /// Restores the state from the storage directory, and starts the journal's writer, the cluster and the
    /// loop.
    /// - Parameter configuration: What was loaded from `file`.
    init(
        _ services: Services, _ inbox: Inbox, _ database: sending SQLiteJournal, _ cluster: ClusterSetup?,
        _ file: ConfigurationFile, _ configuration: LoadedConfiguration
    ) {
        let (log, clients) = (services.log, services.clients)
        self.services = services
        self.inbox = inbox
        self.cluster = cluster?.connection
        self.file = file
        configurations = ConfigurationStore(configuration)

        fallbacks = TemplateFallbacks(log: log)
        rejectedRecipients = RejectedRecipients(log: log)
        integrationContext = IntegrationContext(
            clients, fallbacks, rejectedRecipients, externalURL: services.externalURL,
            ackBaseURL: services.ackBaseURL, zone: services.zones.local, log: log)
        spans = SpanExporter(send: { clients?.http.send($0, completion: $1) }, log: log)
        spans.use(configuration.collector)
        let inquiries = StatusInquiries(in: integrationContext) { inbox.submit(.finalStatus($0)) }
        self.inquiries = inquiries
        sender = NotificationSender(
            configurations, in: integrationContext, spans: spans,
            attempt: services.options.isShadow ? NotificationSender.rehearsal(reportingTo: inbox) : nil,
            follow: { inquiries.start($0, about: $1) },
            report: { inbox.submit(.delivered($0)) })
        events = EventConsumers(services, cluster?.settings, configuration)

        var options = EngineOptions(services, cluster: cluster?.settings, events: events.scope)
        installation = InstallationStorage(directory: database.directory, log: log)
        if cluster != nil, !database.hangs { options.installation = installation.load() }
        shadowStorage = ShadowStorage(directory: database.directory, log: log)
        shadowStorage.prepare(&options, services.options, hangs: database.hangs)
        let value = Self.restore(options, configuration.settings, from: database, log: log)
        exporter = SnapshotExporter(
            SnapshotFiles(directory: database.directory, database.options), files: value.stateFiles, inbox,
            retryInterval: services.options.journalProbe, isShadow: services.options.isShadow, log: log)
        if database.hangs {
            // A volume that hangs on writes may still be readable.
            exporter.importFiles(until: SystemClock.steady() + database.options.deadline)
        } else {
            exporter.importFiles()
        }
        views = ViewPublisher(value, inbox)
        journal = JournalMonitor(
            database, inbox, views, exporter, retryInterval: services.options.journalProbe, log: log)

        let loop = EngineLoop(value, self)
        // The first turn connects to peers, so the network must be running.
        cluster?.connection.start()
        SystemThread.detached { loop.run() }
        if configuration.mailNeedsSystemRoots { services.clients?.mail.readSystemRoots() }
        receipts.start(ifNeededBy: configuration, self)
    }

    /// Reads the journal and logs the result. Unreadable state does not prevent startup: without a running
    /// server there would be no notifications at all.
    private static func restore(
        _ options: EngineOptions, _ settings: Settings, from database: SQLiteJournal, log: (LogLine) -> Void
    ) -> Alertmanager {
        var system = SystemRandomNumberGenerator()
        let recovery = Recovery(
            options: options, settings: settings, randomSource: SeededRandom(seed: system.next()),
            now: SystemClock.now(),
            shortStarts: database.countStart(lasting: options.limits.overload.minSuccessfulRun))
        let value = recovery.engine(from: database)
        for line in database.takeNotices() { log(line) }
        return value
    }

    /// Reloads the configuration file. Returns when the new configuration is active, and all notifications of
    /// the previous generation have been started. Nothing changes unless the whole configuration loads.
    /// Call this through a `Reloader`, which runs one reload at a time.
    /// - Parameter prepare: Runs first; if it fails, so does the reload.
    func reload(by users: [String], after prepare: () throws(LoadFailure) -> Void) -> ReloadOutcome {
        do throws(LoadFailure) {
            try prepare()
            let configuration = try file.load(isReload: true)
            spans.use(configuration.collector)
            let generation = configurations.add(configuration)
            inbox.submit(.alertLimit(services.options.alertLimitNow))
            prepareRoutes(of: configuration.settings, generation: generation)
            inbox.submitAndWait(.reload(configuration.settings, generation: generation))
            // Tokens that were issued for an earlier configuration may not be valid for this one.
            services.clients?.http.forgetTokens()
            if configuration.mailNeedsSystemRoots { services.clients?.mail.readSystemRoots() }
            receipts.start(ifNeededBy: configuration, self)
            events.reloaded(configuration, by: users)
            return .done
        } catch {
            configurations.loadFailed(error.text)
            events.note(.failed, by: users)
            return .failed(error.text)
        }
    }

    /// Lets the engine match its alerts against the new routes in advance. The work is spread over several
    /// turns, so that the turn of the reload stays short. The remaining parts are skipped if the engine turns
    /// out to have few alerts.
    private func prepareRoutes(of settings: Settings, generation: Int) {
        let hasFewAlerts = Atomic(false)
        views.read { hasFewAlerts.store($0.alertCount <= Limits().slice, ordering: .relaxed) }
        for part in 0..<Input.reloadParts {
            if hasFewAlerts.load(ordering: .relaxed) { return }
            inbox.submitAndWait(.prepareReload(settings, generation: generation, part: part))
        }
    }

    /// Returns when the engine has left the cluster, everything is written, and events and spans are sent.
    func stop() {
        inquiries.stop()
        receipts.stop()
        inbox.stop()
        shadowStorage.close()
        installation.close()
        events.close(isDiskHanging: journal.isAbandoned)
        spans.stop()
    }
}
