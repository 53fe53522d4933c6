import AMCore
import AMStore
import AMSystem
import AMText

extension EngineOptions {
    /// Creates the options from the flags.
    init(_ services: Services, cluster: ClusterSettings?, events: EventScope) {
        let options = services.options
        self.init(dispatchAt: services.started.steady + options.dispatchDelay)
        self.cluster = cluster
        self.events = events
        zones = services.zones
        exportsFiles = true
        retention = options.retention
        maintenanceInterval = options.maintenanceInterval
        alertGCInterval = options.alertGCInterval
        resolveGrace = options.resolveGrace
        perAlertnameLimit = max(0, options.perAlertnameLimit)
        totalAlertLimit = options.alertLimitNow
        alertsWithinMemory = MemoryLimit.alerts(within: MemoryLimit.ofProcess() ?? MemoryLimit.ofMachine())
        limits.overload = options.overload
        maxSilences = max(0, options.maxSilences)
        maxSilenceSize = max(0, options.maxSilenceBytes)
        logSilences = options.logsSilences
        dialect = services.features.dialect
        logLevel = options.logLevel
    }
}

extension ServerOptions {
    /// The current limit on the total number of alerts. It is recomputed, because the memory limit of a
    /// running container or service can change.
    var alertLimitNow: Int { totalAlertLimit ?? MemoryLimit.alerts(within: MemoryLimit.ofProcess()) }

    /// Returns whether the node has peers and no files of an earlier run, so that only its peers have the state.
    /// A volume that hangs may have such files. Call this before the journal is opened.
    func isNewClusterNode() -> Bool {
        hasCluster && cluster.hasPeers
            && BoundedCalls().result { [storagePath] in
                EarlierRun.isAbsent(from: storagePath)
            } == true
    }
}

extension SQLiteJournal {
    /// Opens the journal that the flags name, even if it cannot be written now.
    /// If another process has locked the directory, this waits for it (`LockWait`).
    static func start(
        _ options: ServerOptions, leavingLockTo lock: RetainedLock? = nil,
        log: @escaping @Sendable (LogLine) -> Void = { _ in }
    ) throws(StartFailure) -> sending SQLiteJournal {
        var journal = options.journal
        journal.retainedLock = lock
        var wait = LockWait(log: log)
        do throws(JournalFailure) {
            return try SQLiteJournal.startUnlessHanging(
                directory: options.storagePath, options: journal, at: SystemClock.now().wall,
                retriesLock: { wait.pause(after: $0) })
        } catch {
            var failure = StartFailure("unable to create data directory: \(error.text)")
            failure.isShutdown = wait.wasInterrupted
            throw failure
        }
    }
}
