import AMConfig
import AMCore
import AMNet
import AMStore
import AMText
import AMWeb

/// The values of the server's command line flags.
struct ServerOptions {
    var configFile = ""
    var configAdditions = ConfigAdditions.ofProcess
    var isStrictWithTemplates = false
    var storagePath = ""
    var retention = GoDuration.zero
    var history = HistoryOptions()
    var maintenanceInterval = GoDuration.zero
    var maxSilences = 0
    var maxSilenceBytes = 0
    var hidesOverrides = true
    var logsSilences = false
    var alertGCInterval = GoDuration.zero
    var resolveGrace = GoDuration.zero
    var perAlertnameLimit = 0
    /// Nil if the limit is derived from the memory limit.
    var totalAlertLimit: Int?
    var dispatchMaintenance = GoDuration.zero
    var dispatchDelay = GoDuration.zero
    var listenAddresses: [String] = []
    var usesSystemdSocket = false
    var webConfigFile = ""
    var accessFile = ""
    /// Nil if `--web.cors.origin` was not given.
    var corsOrigin: Regexp?
    var ackKeyFile = ""
    var ackURL = ""
    /// Whether `--web.ui-path` was given: see `DebianFlags`.
    var namesUIPath = false
    var externalURL = ""
    var routePrefix = ""
    var getConcurrency = 0
    var webTimeout = GoDuration.zero
    var maxBodyBytes = 0
    var interface = InterfaceOptions()
    var interfaceDefaultsFile = ""
    /// The values of all flags as they were given, or their defaults.
    var flagValues: [String: [String]] = [:]
    var limitsGoMemory = false
    var memoryRatio = 0.0
    var memoryRefresh = GoDuration.zero
    /// Whether a flag of `ConnectFlags` was given.
    var namesConnectAPI = false
    var cluster = ClusterOptions()
    var isShadow = false
    var shadowWarmUp = GoDuration.zero
    var features = ""
    var logLevel = LogLevel.info
    var logForm = LogSink.Form.logfmt
    /// The limits of the journal. No flag sets them.
    var journal = JournalOptions()
    /// How often a failed journal is retried. No flag sets it.
    var journalProbe = GoDuration.seconds(5)
    /// The parameters of overload protection, such as the detection of crash loops. No flag sets them.
    var overload = OverloadLimits()
}

struct ClusterOptions {
    /// Whether the command line has a `--cluster.*` flag, even one with its default value. An
    /// unspecified advertise address does not count.
    var hasFlag: Bool = false
    /// Whether `--cluster.tls-config=` is written with an empty value, which says that any node may join.
    var trustsNetwork: Bool = false
    var listenAddress = ""
    var advertiseAddress = ""
    var peerName = ""
    /// A prefix for the node's name, which marks a shadow. No flag sets it.
    var namePrefix = ""
    var peers: [String] = []
    var peerTimeout = GoDuration.zero
    var resolveTimeout = GoDuration.zero
    var gossipInterval = GoDuration.zero
    var pushPullInterval = GoDuration.zero
    var tcpTimeout = GoDuration.zero
    var probeTimeout = GoDuration.zero
    var probeInterval = GoDuration.zero
    var settleTimeout = GoDuration.zero
    var reconnectInterval = GoDuration.zero
    var reconnectTimeout = GoDuration.zero
    var tlsConfig = ""
    var allowsPublicAddress = false
    var label = ""
    var sharesAlerts = true

    /// Whether a `--cluster.peer` names a node.
    var hasPeers: Bool { peers.contains { !$0.isEmpty } }
}

extension ServerOptions {
    static func flagSet(program: String, version: String) -> FlagSet<ServerOptions> {
        var command = Command<ServerOptions>(
            program,
            help: """
                Receives alerts, groups and silences them, and sends notifications.

                With a command as its first argument, it starts no server (see COMMAND --help):

                    check-config   Check configuration files and their templates.
                    test-receiver  Send a test notification to a receiver.
                    export-state   Write the silences and the notification log for Alertmanager.
                    backup         Copy the state and the history into a new directory.

                The manual is in docs/ of the release archive or the source. The Debian package has it in \
                /usr/share/doc/prometheus-alertmanager/docs.
                """)
        command.flags =
            stateFlags + historyFlags + webFlags + interfaceFlags + clusterFlags + shadowFlags + logFlags
        command.flags += ConnectFlags.all
        if program == DebianFlags.program { command.flags = DebianFlags.adapt(command.flags) }
        command.flags = command.flags.map { $0.recorded(in: \.flagValues) }
        return FlagSet(command, version: version, initial: ServerOptions())
    }

    /// Parses the arguments after the program's name.
    static func parse(
        _ arguments: [String], program: String, version: String,
        readFile: @escaping (String) -> Result<[UInt8], FlagError>
    ) throws(FlagError) -> FlagSet<ServerOptions>.Outcome {
        let outcome = try flagSet(program: program, version: version).parse(arguments, readFile: readFile)
        guard case .run(var options, let command, let given) = outcome else { return outcome }
        var givenForCluster: Set<String> = given.intersection(clusterFlags.map(\.name))
        // People set 0.0.0.0:9094 to cure "no private IP address found", not because they want peers.
        if GossipAddresses.isUnspecified(options.cluster.advertiseAddress) {
            givenForCluster.remove("cluster.advertise-address")
        }
        options.cluster.hasFlag = !givenForCluster.isEmpty
        options.cluster.trustsNetwork =
            given.contains("cluster.tls-config") && options.cluster.tlsConfig.isEmpty
        // Alertmanager has no grace, so with one, a shadow would report each expiry as a difference.
        if options.isShadow, !given.contains("alerts.resolve-grace") {
            (options.resolveGrace, options.flagValues["alerts.resolve-grace"]) = (.zero, ["0s"])
        }
        return .run(options, command: command, given: given)
    }

    private typealias ServerFlag = Flag<ServerOptions>

    private static func duration(
        _ name: String, _ path: WritableKeyPath<ServerOptions, GoDuration>, _ text: String, _ help: String
    ) -> Flag<ServerOptions> {
        .value(name, path, default: text, help: help) { text in
            do throws(TimeError) {
                return try GoDuration.parseFlag(text)
            } catch {
                throw FlagError(error.text)
            }
        }
    }

    private static func int(
        _ name: String, _ path: WritableKeyPath<ServerOptions, Int>, _ text: String, _ help: String
    ) -> Flag<ServerOptions> {
        .value(name, path, default: text, help: help) { try parseInteger($0, name) }
    }

    /// Parses an integer. A fraction is truncated, as in Alertmanager.
    private static func parseInteger(_ text: String, _ name: String) throws(FlagError) -> Int {
        let value: Double
        do throws(GoNumber.Failure) {
            value = try GoNumber.parse(text)
        } catch {
            throw FlagError(error.text)
        }
        guard let number = Int(exactly: value.rounded(.towardZero)) else {
            throw FlagError("--\(name) must be a whole number of at most 64 bits, not \(text)")
        }
        return number
    }

    private static var stateFlags: [ServerFlag] {
        [
            .string(
                "config.file", \.configFile, default: "alertmanager.yml", help: "The configuration file.")
        ] + ConfigAdditions.flags(\.configAdditions) + [
            .toggle(
                "config.strict-templates", \.isStrictWithTemplates,
                help: """
                    Reject a configuration in which a template cannot be parsed or calls an undefined \
                    template. Without this flag, the server logs a warning.
                    """ + FlagHelp.own),
            .string(
                "storage.path", \.storagePath, default: "data/", help: "The directory that holds all state."),
            duration(
                "data.retention", \.retention, "120h",
                "How long ended silences and old entries of the notification log are kept."),
            duration(
                "data.maintenance-interval", \.maintenanceInterval, "15m",
                "How often old silences and log entries are deleted, and Alertmanager's files are written."),
            int(
                "silences.max-silences", \.maxSilences, "0",
                "The maximum number of silences, including expired ones that are still kept; 0: no limit."),
            int(
                "silences.max-silence-size-bytes", \.maxSilenceBytes, "0",
                "The maximum size of one silence; 0: no limit."),
            int("silences.max-per-silence-bytes", \.maxSilenceBytes, "0", "The same under another name.")
                .hidden(),
            .toggle(
                "silences.hide-overrides", \.hidesOverrides, default: true,
                help:
                    "Omit on-call overrides from GET /api/v2/silences, so that expiring all silences keeps them."
                    + " On by default." + FlagHelp.own),
            .toggle("log.silences", \.logsSilences, help: "Log changes of silences."),
            duration(
                "alerts.gc-interval", \.alertGCInterval, "30m",
                """
                How often resolved alerts are deleted. An alert is kept for at least six minutes after it was \
                last posted as resolved.
                """),
            int(
                "alerts.per-alertname-limit", \.perAlertnameLimit, "0",
                "The maximum number of alerts with the same alertname; 0: no limit."),
            .value(
                "alerts.resolve-grace", \.resolveGrace,
                default: EngineOptions.defaultResolveGrace.prometheusText,
                help: """
                    How long an expired alert of a rule evaluator waits for its sender before it is resolved, so \
                    that a restart of Prometheus resolves nothing. A shadow's default is 0s.
                    """ + FlagHelp.own
            ) { text in
                guard let grace = try? GoDuration.parseFlag(text), grace >= .zero, grace <= .hours(7 * 24)
                else {
                    throw FlagError("\(Quote.quote(text)) is not a duration between 0s and 168h")
                }
                return grace
            },
            .value(
                "alerts.total-limit", \.totalAlertLimit, default: "auto",
                help: """
                    The maximum number of alerts. New alerts of the most frequent alertnames are rejected \
                    first. auto: what fits into the cgroup's memory limit; 0: no limit.
                    """ + FlagHelp.own
            ) { text in
                if text == "auto" { return nil }
                guard let limit = Int(text), limit >= 0 else {
                    throw FlagError("--alerts.total-limit must be auto or a number, not \(Quote.quote(text))")
                }
                return limit
            },
            duration(
                "dispatch.maintenance-interval", \.dispatchMaintenance, "30s",
                "Has no effect, because empty groups are deleted at once."),
            duration(
                "dispatch.start-delay", \.dispatchDelay, "0s",
                "How long after its start the program sends no notifications."),
        ]
    }

    private static var webFlags: [ServerFlag] {
        [
            .strings(
                "web.listen-address", \.listenAddresses, default: [":9093"],
                help: "An address to listen on for HTTP; may be repeated."),
            .toggle(
                "web.systemd-socket", \.usesSystemdSocket,
                help: "Listen on the sockets that the service manager passes, in place of addresses."),
            .string(
                "web.config.file", \.webConfigFile, default: "",
                help: "A file with TLS, users and headers for HTTP."),
            .string(
                "web.access-file", \.accessFile,
                help:
                    "A file with tokens, a reverse proxy's users and groups, and their permissions."
                    + FlagHelp.own
            ).placeholder("FILE"),
            .value(
                "web.cors.origin", \.corsOrigin,
                help: """
                    The other origins whose pages may call the API; by default none. Alertmanager 0.33 refuses \
                    this flag.
                    """
            ) { text in
                do throws(RegexpError) {
                    return try Regexp(text)
                } catch {
                    throw FlagError("error parsing --web.cors.origin: \(error.text)")
                }
            }.placeholder("REGEXP"),
            .string(
                "web.ack-key-file", \.ackKeyFile,
                help: "A file with the keys that sign acknowledgement links and other URLs, one per line."
                    + FlagHelp.own),
            .string(
                "web.ack-url", \.ackURL,
                help: "The URL under which signed links reach this server; by default --web.external-url."
                    + FlagHelp.own
            ).placeholder("URL"),
            .string(
                "web.external-url", \.externalURL,
                help: "The URL under which people reach this server, for links in messages."),
            .string(
                "web.route-prefix", \.routePrefix,
                help: "The prefix of all paths; by default the path of --web.external-url."),
            int(
                "web.get-concurrency", \.getConcurrency, "0",
                "The maximum number of concurrent GET requests; 0: the number of processors, at least 8."),
            .value(
                "web.timeout", \.webTimeout, default: "0s",
                help: "The time limit of a request; 0: no limit. A bare number is seconds."
            ) { text in
                if let seconds = Int64(text) { return GoDuration.seconds(seconds) }
                do throws(TimeError) {
                    return try GoDuration.parseFlag(text)
                } catch {
                    throw FlagError(error.text)
                }
            },
            .value(
                "web.max-body-bytes", \.maxBodyBytes, default: "134217728",
                help: "The maximum size of a request body; larger ones get status 413. 0: no limit."
                    + FlagHelp.own
            ) { text in
                let bytes = try parseInteger(text, "web.max-body-bytes")
                guard 0...(1 << 40) ~= bytes else {
                    throw FlagError("--web.max-body-bytes must be between 0 and \(1 << 40)")
                }
                return bytes
            },
        ]
    }

    private static var clusterFlags: [ServerFlag] {
        [
            .string(
                "cluster.listen-address", \.cluster.listenAddress, default: "0.0.0.0:9094",
                help: "The address to listen on for peers. An empty one turns clustering off."),
            .string(
                "cluster.advertise-address", \.cluster.advertiseAddress,
                help: "The IP address and port that peers connect to, if not those that are detected."),
            .string(
                "cluster.peer-name", \.cluster.peerName,
                help: "This node's name, which decides its position. By default a new one at each start."),
            .strings("cluster.peer", \.cluster.peers, help: "An initial peer, host:port; may be repeated."),
            duration(
                "cluster.peer-timeout", \.cluster.peerTimeout, "15s",
                "Before it notifies, a node waits this long multiplied by its position (0 for the first)."),
            duration(
                "cluster.peers-resolve-timeout", \.cluster.resolveTimeout, "15s",
                "The time limit for looking up the peers' host names."),
            duration(
                "cluster.gossip-interval", \.cluster.gossipInterval, "200ms",
                "How often changes are gossiped to peers."),
            duration(
                "cluster.pushpull-interval", \.cluster.pushPullInterval, "1m0s",
                "How often all silences and the whole notification log are exchanged with a peer."),
            duration(
                "cluster.tcp-timeout", \.cluster.tcpTimeout, "10s",
                "The time limit of an exchange with a peer over TCP."),
            duration(
                "cluster.probe-timeout", \.cluster.probeTimeout, "500ms",
                "How long to wait for a peer's answer to a probe. Keep it above the round-trip time."),
            duration(
                "cluster.probe-interval", \.cluster.probeInterval, "1s",
                "How often a peer is probed to see whether it is alive."),
            duration(
                "cluster.settle-timeout", \.cluster.settleTimeout, "1m0s",
                "The maximum time that a node waits for its peers at startup, without sending notifications."),
            duration(
                "cluster.reconnect-interval", \.cluster.reconnectInterval, "10s",
                "How often to try to reconnect to a failed peer."),
            duration(
                "cluster.reconnect-timeout", \.cluster.reconnectTimeout, "6h0m0s",
                "How long to keep trying to reconnect to a failed peer."),
            .string(
                "cluster.tls-config", \.cluster.tlsConfig, default: "",
                help: """
                    A file with the settings for mutual TLS between nodes. A server with a login admits peers only \
                    with that, or if this flag is written with an empty value, which trusts the network.
                    """),
            .toggle(
                "cluster.allow-insecure-public-advertise-address-discovery", \.cluster.allowsPublicAddress,
                help: "Advertise a public address if the machine has no private one."),
            .string(
                "cluster.label", \.cluster.label, default: "",
                help: "A name for the cluster. Gossip from nodes with another label is refused."),
            .toggle(
                "cluster.share-alerts", \.cluster.sharesAlerts, default: true,
                help: """
                    Share alerts with the other AMServer nodes, so that a sender needs to reach only one of \
                    them. On by default.
                    """ + FlagHelp.own),
        ]
    }

    private static var logFlags: [ServerFlag] {
        [
            .toggle(
                "auto-gomemlimit", \.limitsGoMemory,
                help: "Has no effect, because it sets a limit of Go's runtime."),
            duration("auto-gomemlimit.refresh-interval", \.memoryRefresh, "0s", "Has no effect."),
            .value(
                "auto-gomemlimit.ratio", \.memoryRatio, default: "0.9", help: "Has no effect."
            ) { text in
                do throws(GoNumber.Failure) {
                    return try GoNumber.parse(text)
                } catch {
                    throw FlagError(error.text)
                }
            },
            .string(
                "enable-feature", \.features, default: "",
                help:
                    """
                    Features to switch on, comma-separated: alert-names-in-metrics, \
                    receiver-name-in-metrics, group-key-in-metrics, classic-mode, utf8-strict-mode, \
                    auto-gomemlimit, event-recorder.
                    """
            ),
            .value(
                "log.level", \.logLevel, default: "info",
                help: "The lowest level that is logged: debug, info, warn, error."
            ) { text in
                switch text.lowercased() {
                case "debug": return .debug
                case "info": return .info
                case "warn": return .warn
                case "error": return .error
                default: throw FlagError("unrecognized log level \(text)")
                }
            },
            .value("log.format", \.logForm, default: "logfmt", help: "The format of the log: logfmt, json.") {
                text in
                switch text {
                case "logfmt": return .logfmt
                case "json": return .json
                default: throw FlagError("unrecognized log format \(text)")
                }
            },
        ]
    }
}
