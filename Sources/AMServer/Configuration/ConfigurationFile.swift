import AMConfig
import AMCore
import AMHTTPClient
import AMMessages
import AMNotify
import AMTemplate
import AMText
import AMWeb
import CMemory

/// The configuration file of the server. Loads it and logs what is wrong with it.
struct ConfigurationFile: Sendable {
    /// Loading a configuration of more than this many bytes uses megabytes of temporary memory. That memory
    /// is returned to the system afterwards.
    private static let largeSize = 16 << 10

    private let options: ServerOptions
    private let recordsEvents: Bool
    private let loader: ConfigurationLoader<any Integration>
    private let templateLoading: TemplateLoading
    private let zones: ZoneDatabase
    private let log: @Sendable (LogLine) -> Void

    init(
        _ options: ServerOptions, _ features: FeatureFlags, _ zones: ZoneDatabase,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.options = options
        self.zones = zones
        self.log = log
        recordsEvents = features.recordsEvents
        loader = ConfigurationLoader(
            catalogue: .known, environment: DecodingEnvironment(dialect: features.dialect, zones: zones))
        templateLoading = TemplateLoading(zones: zones)
    }

    /// Loads the configuration with which the server starts.
    func loadFirst() throws(StartFailure) -> LoadedConfiguration {
        do throws(LoadFailure) {
            return try load(isReload: false)
        } catch {
            throw error.asStartFailure
        }
    }

    /// Reads the file and its templates, and creates the integrations.
    /// - Throws: `LoadFailure` with Alertmanager's error message.
    /// Source: config/coordinator.go Reload, app/reloader.go.
    func load(isReload: Bool) throws(LoadFailure) -> LoadedConfiguration {
        do throws(LoadFailure) {
            if isReload { logProgress("Loading configuration file") }
            let loaded = try build(isReload: isReload)
            // Return freed memory to the system. The allocator would keep it for this thread, but the next
            // load runs on another thread.
            if loaded.size > Self.largeSize { am_release_free_heap() }
            if isReload { logProgress("Completed loading of configuration file") }
            return loaded
        } catch {
            let message =
                switch error.step {
                case .reading: "Loading configuration file failed"
                case .applying: "one or more config change subscribers failed to apply new config"
                }
            // Skip read errors at startup: they are logged when the process exits.
            if isReload || error.step == .applying {
                let fields = [LogField("file", options.configFile), LogField("err", error.text)]
                log(LogLine(.error, message, component: "configuration", fields))
            }
            throw error
        }
    }

    private func build(isReload: Bool) throws(LoadFailure) -> LoadedConfiguration {
        let configuration = try read()
        if let line = configuration.directoryLine { log(line) }
        for line in configuration.warnings { log(line) }
        let templates = TemplateCache(try loadTemplates(configuration))
        try checkTemplates(configuration, templates)
        let inboundWebhooks = try inboundWebhooks(of: configuration)
        let used = Set(configuration.usedReceivers)
        for receiver in configuration.receivers where !used.contains(receiver.name) {
            let message = "skipping creation of receiver not referenced by any route"
            log(LogLine(.info, message, component: "configuration", [LogField("receiver", receiver.name)]))
        }
        if options.isShadow { warnOfUnreadable(configuration.namedFiles + [options.ackKeyFile]) }
        let ackKeys = options.isShadow ? try ackKeysOfShadow() : try readAckKeys()
        if ackKeys == nil { try rejectButtons(configuration.settings) }
        let collector = try collector(options.isShadow ? nil : configuration.tracing)
        let problems: [ReviewFinding] =
            try checkLibcurl(configuration, isReload: isReload) + problems(of: configuration, templates)
        for finding in problems + configuration.silentReceiverWarnings() { log(finding.logLine) }
        let loaded: LoadedConfiguration
        do throws(LoadedConfiguration.ReceiverError) {
            // A read-only server rejects acknowledgements, so its messages get no acknowledgement links. A
            // shadow is read-only too, but still renders the links.
            loaded = try LoadedConfiguration(
                configuration,
                IntegrationResources(
                    files: options.isShadow ? .system.withMadeUpFiles : .system, cache: templates),
                collector: collector, ackKeys: ackKeys,
                offersLinks: !options.interface.isReadOnly || options.isShadow,
                problems: problems, inboundWebhooks: inboundWebhooks)
        } catch {
            throw LoadFailure(step: .applying, text: error.text)
        }
        for line in configuration.routeWarnings() { log(line) }
        // A read-only server sends no links even with a key.
        if !isReload, ackKeys == nil, !options.interface.isReadOnly,
            let line = configuration.settings.missingAckKeyWarning
        {
            log(line)
        }
        return loaded
    }

    private func read() throws(LoadFailure) -> Configuration<any Integration> {
        do throws(ConfigError) {
            return try loader.load(path: options.configFile, adding: options.configAdditions, files: .system)
        } catch {
            throw LoadFailure(step: .reading, text: error.text)
        }
    }

    private func inboundWebhooks(
        of configuration: Configuration<any Integration>
    ) throws(LoadFailure) -> [String: InboundWebhook] {
        do throws(ConfigError) {
            return try InboundWebhook.all(of: configuration, zones: zones)
        } catch {
            throw LoadFailure(step: .reading, text: error.text)
        }
    }

    /// Returns a problem if the configuration needs libcurl and the system lacks it.
    /// - Throws: At startup, if nobody could be notified, because installers take a running server for a
    ///   working one.
    private func checkLibcurl(
        _ configuration: Configuration<any Integration>, isReload: Bool
    ) throws(LoadFailure) -> [ReviewFinding] {
        guard !options.isShadow, let cause = HTTPClient.libraryFailure,
            let missing = MissingLibcurl(configuration, recordsEvents: recordsEvents, cause: cause)
        else { return [] }
        if missing.notifiesNobody, !isReload {
            throw LoadFailure(step: .applying, text: "no receiver can be notified, because \(cause)")
        }
        return [missing.finding]
    }

    /// Returns the problems of a valid configuration that can lose notifications or acknowledgements.
    private func problems(
        of configuration: Configuration<any Integration>, _ templates: TemplateCache
    ) -> [ReviewFinding] {
        var review = ReviewOptions()
        review.linkBase = options.ackURL.isEmpty ? options.externalURL : options.ackURL
        return configuration.problems(review) + EscapingCheck(templates).findings(configuration)
    }

    private func readAckKeys() throws(LoadFailure) -> AckKeys? {
        guard !options.ackKeyFile.isEmpty else { return nil }
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try FileAccess.system.read(options.ackKeyFile)
        } catch {
            throw LoadFailure(step: .reading, text: "--web.ack-key-file: \(error.text)")
        }
        do throws(AckKeys.Invalid) {
            return try AckKeys(file: bytes)
        } catch {
            throw LoadFailure(
                step: .reading, text: "--web.ack-key-file: \(options.ackKeyFile): \(error.text)")
        }
    }

    /// Warns about files that exist but cannot be read. A shadow does not need the secret files, but the
    /// server will need them once it is restarted without `--shadow`.
    private func warnOfUnreadable(_ paths: [String]) {
        for path in Set(paths).sorted() where !path.isEmpty {
            do throws(FileAccess.Failure) {
                _ = try FileAccess.system.read(path)
            } catch {
                if error.isMissing { continue }
                let message =
                    "Failed to read a file; the shadow runs without it, but needs it once it is promoted"
                log(LogLine(.warn, message, component: "configuration", [LogField("err", error.text)]))
            }
        }
    }

    /// Returns the signing keys that a shadow needs to render buttons. If the key file cannot be read, a
    /// random key is used. An invalid key is rejected, as it would be without `--shadow`.
    private func ackKeysOfShadow() throws(LoadFailure) -> AckKeys {
        let hasFile = (try? FileAccess.system.read(options.ackKeyFile)) != nil
        if hasFile, let keys = try readAckKeys() { return keys }
        var generator = SystemRandomNumberGenerator()
        do throws(AckKeys.Invalid) {
            return try AckKeys(file: (0..<64).map { _ in UInt8.random(in: 0x41...0x5A, using: &generator) })
        } catch {
            throw LoadFailure(step: .applying, text: error.text)
        }
    }

    /// Rejects a configuration with `ack_button`. Call this if there are no keys to sign the button's token.
    private func rejectButtons(_ settings: Settings) throws(LoadFailure) {
        for receiver in settings.receivers {
            guard let entry = receiver.integrations.first(where: { $0.ackDuration != nil }) else { continue }
            let name = IntegrationID(receiver: receiver.name, kind: entry.kind, index: entry.index).name
            throw LoadFailure(step: .applying, text: "\(name): ack_button needs --web.ack-key-file")
        }
    }

    private func collector(_ settings: TracingSettings?) throws(LoadFailure) -> TraceCollector? {
        guard let settings else { return nil }
        do throws(ConfigError) {
            return try TraceCollector(settings, .system)
        } catch {
            throw LoadFailure(step: .applying, text: "failed to apply tracing config: \(error.text)")
        }
    }

    private func loadTemplates(
        _ configuration: Configuration<any Integration>
    ) throws(LoadFailure) -> TemplateSet {
        do throws(TextFailure) {
            return try templateLoading.load(configuration.templates, files: .system) { path, problem in
                let message = "A template file is not UTF-8, so notifications may show wrong characters"
                let fields = [LogField("file", path), LogField("err", problem.message)]
                log(LogLine(.warn, message, component: "configuration", fields))
            }
        } catch {
            throw LoadFailure(step: .applying, text: "failed to parse templates: \(error.text)")
        }
    }

    /// Logs the templates of receivers and routes that cannot work. With `--config.strict-templates`, rejects
    /// the configuration instead.
    private func checkTemplates(
        _ configuration: Configuration<any Integration>, _ templates: TemplateCache
    ) throws(LoadFailure) {
        let faults = TemplateCheck(templates).faults(of: configuration)
        if options.isStrictWithTemplates, let first = faults.first {
            let more = faults.count > 1 ? " (and \(faults.count - 1) more)" : ""
            throw LoadFailure(step: .applying, text: "template check: \(first.rejection)\(more)")
        }
        for fault in faults { log(fault.logLine) }
    }

    private func logProgress(_ message: String) {
        log(LogLine(.info, message, component: "configuration", [LogField("file", options.configFile)]))
    }
}

/// Why a configuration was not loaded.
struct LoadFailure: Error, Equatable {
    /// The step that failed.
    enum Step { case reading, applying }

    var step: Step
    /// Alertmanager's error message.
    var text: String

    /// This error as a startup failure.
    var asStartFailure: StartFailure {
        switch step {
        case .reading: StartFailure("error loading configuration file: \(text)")
        case .applying: StartFailure("failed to apply initial configuration: \(text)")
        }
    }
}
