import AMCore
import AMStore
import AMSystem
import AMText

/// Starts the engine with the state from the storage folder.
extension Server.Running {
    /// Restores the engine, and starts the journal's writer, the cluster and the engine loop.
    func startEngine(
        _ options: EngineOptions, _ settings: Settings, _ database: sending SQLiteJournal,
        _ sender: NotificationSender, retryInterval: GoDuration
    ) -> EngineLoop.Parts {
        var options = options
        options.events = events.scope
        let value = restore(options, settings, database)
        let exporter = SnapshotExporter(
            SnapshotFiles(directory: database.directory), files: value.stateFiles, inbox, log: log)
        for input in exporter.importFiles() { inbox.submit(input) }
        let views = ViewPublisher(value, inbox)
        let journal = JournalMonitor(database, inbox, views, exporter, retryInterval: retryInterval, log: log)
        let parts = EngineLoop.Parts(
            inbox: inbox, views: views, journal: journal, exporter: exporter, cluster: cluster,
            deliver: { sender.deliver($0) }, cancel: { sender.cancel($0) }, log: log, events: events,
            spans: spans)
        let loop = EngineLoop(value, parts)
        // The first turn connects to peers, so the network must be running.
        cluster?.start()
        SystemThread.detached { loop.run() }
        return parts
    }

    /// Reads the journal and logs the result. Unreadable state does not stop the start: without a running
    /// server there would be no notifications at all.
    private func restore(
        _ options: EngineOptions, _ settings: Settings, _ database: SQLiteJournal
    ) -> Alertmanager {
        let recovery = Recovery(
            options: options, settings: settings, randomSource: SeededRandom(seed: Server.seed()),
            now: SystemClock.now())
        let engine = recovery.engine(from: database)
        for line in database.takeNotices() { log(line) }
        return engine
    }
}
