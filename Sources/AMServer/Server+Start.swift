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

/// The steps of a start.
extension Server {
    /// Refuses a limit on open files that is too low to run or even to start.
    static func checkDescriptors(_ options: ServerOptions) throws(StartFailure) {
        let least = DescriptorBudget.least(hasPeers: !options.cluster.listenAddress.isEmpty)
        let allowed = DescriptorBudget.allowed
        guard allowed < least else { return }
        throw StartFailure("the limit on open files (ulimit -n) is \(allowed), and must be at least \(least)")
    }

    private static func checkIntervals(_ options: ServerOptions) throws(StartFailure) {
        try checkPositive([
            ("Retention", "data.retention", options.retention),
            ("MaintenanceInterval", "data.maintenance-interval", options.maintenanceInterval),
            ("AlertGCInterval", "alerts.gc-interval", options.alertGCInterval),
            ("DispatchMaintenanceInterval", "dispatch.maintenance-interval", options.dispatchMaintenance),
        ])
    }

    /// Refuses times that are not positive. Each has the name that Alertmanager uses in the error, and its
    /// flag.
    static func checkPositive(
        _ times: [(name: String, flag: String, value: GoDuration)], _ condition: String = ""
    ) throws(StartFailure) {
        for time in times where time.value <= .zero {
            throw StartFailure(
                "alertmanager/app: Options.\(time.name) must be positive\(condition): --\(time.flag) is \(time.value)"
            )
        }
    }

    /// Checks the intervals and opens the journal, even if it cannot be written now.
    static func openJournal(_ options: ServerOptions) throws(StartFailure) -> sending SQLiteJournal {
        try checkIntervals(options)
        do throws(JournalFailure) {
            return try SQLiteJournal.start(
                directory: options.storagePath, options: options.journal, at: SystemClock.now().wall)
        } catch {
            throw StartFailure("unable to create data directory: \(error.text)")
        }
    }

    /// The context in which integrations run.
    static func integrationContext(
        _ client: HTTPClient, _ externalURL: String, _ log: @escaping @Sendable (LogLine) -> Void
    ) -> IntegrationContext {
        IntegrationContext(
            http: { request in
                do throws(TransportFailure) {
                    return .success(try await client.send(request))
                } catch {
                    return .failure(error)
                }
            },
            readFile: { path in
                await client.files.read(path).mapError { TextFailure($0.text, isTimeout: $0.isLate) }
            },
            externalURL: externalURL, userAgent: "Alertmanager/\(ProgramVersion.compatible)",
            millisecondsLeft: { notification in
                // A little longer than the flush itself: the engine decides when a flush ends.
                let left = notification.deadline - SystemClock.now().steady
                return max(1, Int(left.nanoseconds / 1_000_000)) + 250
            },
            log: log,
            machine: IntegrationContext.Machine(
                now: { SystemClock.now().wall },
                variable: { variable($0) },
                randomSource: {
                    var generator = SecureRandom()
                    return generator.next()
                },
                pause: { await Tasks.sleep(for: .milliseconds(Int64($0))) }))
    }

    static func webOptions(
        _ options: ServerOptions, _ features: FeatureFlags, _ externalPath: String, _ zones: ZoneDatabase,
        _ started: Now
    ) -> WebOptions {
        var web = WebOptions(
            routePrefix: options.routePrefix.isEmpty ? externalPath : options.routePrefix,
            version: Version.info, startedAt: started.wall)
        web.dialect = features.dialect
        web.hasAckLinks = !options.ackKeyFile.isEmpty
        web.localZone = zones.local
        web.integrations = IntegrationCatalogue.known.names
        web.namesReceivers = features.namesReceivers
        web.namesGroups = features.namesGroups
        web.namesAlerts = features.namesAlerts
        web.perAlertnameLimit = max(0, options.perAlertnameLimit)
        return web
    }

    /// The error of a failed start of the HTTP server. It names the address as it was given.
    static func listenFailure(_ error: HTTPServerError, _ options: ServerOptions) -> StartFailure {
        let isOfAddress = (error.kind == .bind || error.kind == .address) && !options.usesSystemdSocket
        guard isOfAddress else { return StartFailure("alertmanager/app: \(error.text)") }
        // The text names the address, or only its port if the address is invalid.
        let given = options.listenAddresses
        let address =
            given.first { error.text.hasPrefix("listen tcp \($0): ") }
            ?? given.first { address in
                guard let port = address.split(separator: ":").last else { return false }
                return error.text.contains(":\(port): ") || error.text.contains("address \(port): ")
                    || error.text.contains("address \(address): ") || error.text.contains("tcp/\(port): ")
            } ?? given.first ?? ""
        return StartFailure("alertmanager/app: listen \(Quote.quote(address)): \(error.text)")
    }

    static func makeAccessControl(
        _ path: String, _ log: @escaping @Sendable (LogLine) -> Void
    ) throws(StartFailure) -> WebAccessControl {
        do throws(ConfigError) {
            return try WebAccessControl(path: path, log: log)
        } catch {
            log(LogLine(.error, "Listen error", [LogField("err", error.text)]))
            throw StartFailure("alertmanager: HTTP listener failed: \(error.text)")
        }
    }

    static func engineOptions(
        _ options: ServerOptions, _ features: FeatureFlags, _ started: Now, _ cluster: ClusterSettings?,
        _ zones: ZoneDatabase
    ) -> EngineOptions {
        var engine = EngineOptions(dispatchAt: started.steady + options.dispatchDelay)
        engine.cluster = cluster
        engine.zones = zones
        engine.exportsFiles = true
        engine.retention = options.retention
        engine.maintenanceInterval = options.maintenanceInterval
        engine.alertGCInterval = options.alertGCInterval
        engine.perAlertnameLimit = max(0, options.perAlertnameLimit)
        engine.maxSilences = max(0, options.maxSilences)
        engine.maxSilenceSize = max(0, options.maxSilenceBytes)
        engine.logSilences = options.logsSilences
        engine.dialect = features.dialect
        engine.logLevel = options.logLevel
        return engine
    }

    static func webConfiguration(
        _ options: ServerOptions, _ accessControl: WebAccessControl, _ budget: DescriptorBudget,
        _ log: @escaping @Sendable (LogLine) -> Void
    ) throws(StartFailure) -> HTTPServerConfiguration {
        var configuration = HTTPServerConfiguration(
            listen: options.listenAddresses.map(HTTPServerConfiguration.Listen.address))
        if options.usesSystemdSocket {
            do throws(HTTPServerError) {
                configuration.listen = try SocketActivation.descriptors(
                    listenPID: variable("LISTEN_PID"), listenFDs: variable("LISTEN_FDS"), ownPID: getpid()
                ).map(HTTPServerConfiguration.Listen.descriptor)
            } catch {
                throw StartFailure("alertmanager/app: \(error.text)")
            }
        }
        configuration.limits.connections = min(configuration.limits.connections, budget.clients)
        // Without a limit of its own, a body may be as long as all bodies together.
        let all = max(configuration.limits.allBodiesBytes, options.maxBodyBytes)
        configuration.limits.allBodiesBytes = all
        configuration.limits.bodyBytes = options.maxBodyBytes > 0 ? options.maxBodyBytes : all
        if let timeout = RequestTimeout(options.webTimeout) {
            let milliseconds = options.webTimeout.nanoseconds / 1_000_000
            configuration.limits.answerMilliseconds = max(1, Int(milliseconds))
            configuration.lateAnswer = { timeout.response }
        }
        if accessControl.usesTLS { configuration.tls = { accessControl.tls() } }
        configuration.notice = { log($0.line) }
        return configuration
    }

    /// The limit of concurrent GET requests.
    static func concurrency(_ options: ServerOptions) -> Int {
        options.getConcurrency > 0 ? options.getConcurrency : max(8, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    }

    static func proxyEnvironment() -> [String: String] {
        var all = trustEnvironment()
        for name in ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "REQUEST_METHOD"] {
            all[name] = variable(name)
            all[name.lowercased()] = variable(name.lowercased())
        }
        return all
    }

    /// The variables that say which certificate authorities the process trusts.
    static func trustEnvironment() -> [String: String] {
        var all: [String: String] = [:]
        for name in ["SSL_CERT_FILE", "SSL_CERT_DIR"] { all[name] = variable(name) }
        return all
    }

    private static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

    /// A random seed.
    static func seed() -> UInt64 {
        var generator = SystemRandomNumberGenerator()
        return generator.next()
    }

    static func configurationFile(
        _ options: ServerOptions, _ features: FeatureFlags, _ zones: ZoneDatabase,
        _ log: @escaping @Sendable (LogLine) -> Void
    ) -> ConfigurationFile {
        ConfigurationFile(
            ConfigurationFile.Options(
                path: options.configFile, retention: options.retention,
                isStrictWithTemplates: options.isStrictWithTemplates, ackKeyFile: options.ackKeyFile,
                isReadOnly: options.interface.isReadOnly),
            environment: DecodingEnvironment(dialect: features.dialect, zones: zones), log: log)
    }

    /// Loads the first configuration.
    static func firstConfiguration(
        _ file: ConfigurationFile
    ) throws(StartFailure) -> LoadedConfiguration {
        do throws(LoadFailure) {
            return try file.load(isReload: false)
        } catch {
            throw error.asStartFailure
        }
    }
}

extension HTTPServerNotice {
    fileprivate var line: LogLine {
        switch self {
        case .handshakeFailed(let remote, let text):
            LogLine(
                .debug, "TLS handshake failed", [LogField("remote", remote), LogField("err", text)])
        case .tlsUnusable(let text):
            LogLine(.error, "Unable to parse configuration", [LogField("err", text)])
        case .acceptFailed(let text, let times):
            LogLine(
                .warn, "Connections could not be accepted",
                [LogField("err", text), LogField("times", .int(times))])
        case .connectionLimitReached(let limit, let times):
            LogLine(
                .warn, "All allowed connections are open; idle ones are closed for new ones",
                [LogField("limit", .int(limit)), LogField("times", .int(times))])
        }
    }
}
