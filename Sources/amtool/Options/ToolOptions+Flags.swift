import AMCore
import AMNotify
import AMText

// The command line.
extension ToolOptions {
    typealias ToolFlag = Flag<ToolOptions>
    typealias ToolCommand = Command<ToolOptions>

    static func flagSet() -> FlagSet<ToolOptions> {
        var program = Command<ToolOptions>("amtool", help: Self.help)
        program.runsAlone = false
        program.flags = globalFlags
        program.commands = [
            alert, silence, ack, onCall, page, heartbeat, historyCommand, checkConfig, cluster, config,
            template,
            token, inbound, shadow, ping,
        ]
        return FlagSet(program, version: ProgramVersion.text(of: "amtool"), initial: ToolOptions())
    }

    /// The keys that a settings file may have: all long flags, and the old name of `require-comment`.
    static func settingNames(_ flags: FlagSet<ToolOptions>) -> Set<String> {
        Set(names(of: flags.program) + [SettingsFile.oldRequireComment])
    }

    private static func names(of command: Command<ToolOptions>) -> [String] {
        command.flags.map(\.name) + command.commands.flatMap { names(of: $0) }
    }

    private static let help = """
        Manages alerts and silences of an Alertmanager, and checks, tests and compares configurations.

        The server is the one of --alertmanager.url, else of the variable ALERTMANAGER_URL, else \
        http://localhost:9093. An argument @FILE stands for the lines of that file, one argument each.

        Settings files can set flags: YAML maps from the long names of flags to values. Of each flag, the \
        first value in these files counts: $HOME/.config/amtool/config.yml, /etc/amtool/config.yml, \
        $HOME/.config/prometheus/amtool.yml, /etc/prometheus/amtool.yml.
        """

    private static var globalFlags: [ToolFlag] {
        [
            .string(
                "date.format", \.dateFormat, default: "2006-01-02 15:04:05 MST",
                help: "The format of dates in tables, as a layout of Go's time package."),
            .toggle("verbose", \.isVerbose, help: "Log the requests to the server on standard error.")
                .short("v"),
            .string(
                "alertmanager.url", \.url,
                help: "The URL of the server, with its route prefix."),
            .value(
                "output", \.output, default: "simple", help: "The output format: simple, extended, json."
            ) {
                let word = try FlagError.oneOf(["simple", "extended", "json"])($0)
                return Output(rawValue: word) ?? .simple
            }.short("o"),
            .value(
                "color", \.color, default: "auto",
                help: "Colours: auto (on a terminal, unless NO_COLOR is set), always, never."
            ) {
                let word = try FlagError.oneOf(["auto", "always", "never"])($0)
                return TerminalStyle.Choice(rawValue: word) ?? .auto
            },
            .value(
                "timeout", \.timeout, default: "30s",
                help: "The time limit of the whole command. 0: no limit."
            ) { text in
                let limit = try duration(text)
                if limit < .zero { throw FlagError("--timeout must not be negative") }
                return limit == .zero ? GoDuration(nanoseconds: .max) : limit
            },
            .string(
                "http.config.file", \.httpConfigFile,
                help: "A file with HTTP client settings, in the format of http_config."
            ).placeholder("<filename>"),
            .string(
                "token-file", \.tokenFile,
                help: "A file with a token for the server. Default: the token in ALERTMANAGER_TOKEN."
            ).placeholder("<filename>"),
            .toggle(
                "version-check", \.checksVersion, default: true,
                help: "Warn if the server has another version."),
            .string(
                "enable-feature", \.features, default: "",
                help: "Features of the server that affect matchers: classic-mode, utf8-strict-mode."),
        ]
    }

    @Sendable private static func duration(_ text: String) throws -> GoDuration {
        do throws(TimeError) {
            return try GoDuration.parseFlag(text)
        } catch {
            throw FlagError(error.text)
        }
    }

    static func group(_ name: String, _ help: String, _ commands: [ToolCommand]) -> ToolCommand {
        var command = ToolCommand(name, help: help)
        command.runsAlone = false
        command.commands = commands
        return command
    }

    static func leaf(
        _ name: String, _ help: String, flags: [ToolFlag] = [], arguments: [ToolCommand.Argument] = [],
        isDefault: Bool = false
    ) -> ToolCommand {
        var command = ToolCommand(name, help: help)
        command.flags = flags
        command.arguments = arguments
        command.isDefault = isDefault
        return command
    }

    static func all(_ name: String, _ help: String) -> ToolCommand.Argument {
        .all(name, \.arguments, help: help)
    }
}

// The commands.
extension ToolOptions {
    static var matchers: ToolCommand.Argument {
        all("matcher-groups", "Matchers such as severity=critical, or lists of them in braces.")
    }

    /// The help of a command that takes matchers.
    /// - Parameter flags: What each example has after its matchers.
    static func help(_ summary: String, matchersOf command: String, flags: String = "") -> String {
        """
        \(summary)

        Each argument is a matcher, and all of them must match:

            amtool \(command) alertname=DiskFull instance=db1\(flags)
            amtool \(command) DiskFull severity!=info\(flags)
            amtool \(command) 'instance=~"db.*"' 'job!~"test|dev"'\(flags)
            amtool \(command) '{severity="critical", team="db"}'\(flags)

        A first argument without an operator is the name of an alert: DiskFull means alertname=DiskFull. \
        =~ and !~ compare with a regular expression, which must match the whole value. Quote what the shell \
        would change.
        """
    }

    private static var alert: ToolCommand {
        group(
            "alert", "Show, explain and send alerts.",
            [
                leaf(
                    "query",
                    help(
                        "Show alerts. Without a flag for a state, only active ones.",
                        matchersOf: "alert query"),
                    flags: [
                        .toggle("inhibited", \.showsInhibited, help: "Show inhibited alerts.").short("i"),
                        .toggle("silenced", \.showsSilenced, help: "Show silenced alerts.").short("s"),
                        .toggle("active", \.showsActive, help: "Show active alerts.").short("a"),
                        .toggle(
                            "unprocessed", \.showsUnprocessed,
                            help: "Show alerts that no group has processed yet."
                        )
                        .short("u"),
                        .string(
                            "receiver", \.receiver,
                            help: "Only alerts for receivers whose name matches this regular expression."
                        ).short("r"),
                    ],
                    arguments: [matchers], isDefault: true),
                leaf(
                    "add", "Send an alert.",
                    flags: [
                        .string("generator-url", \.generatorURL, help: "The URL of the alert's source."),
                        .string("start", \.start, help: "When the alert started: 2006-01-02T15:04:05Z."),
                        .string("end", \.end, help: "When the alert ends: \(timeForms)."),
                        annotation,
                    ],
                    arguments: [
                        all(
                            "labels",
                            "Labels name=value. A first argument without = is the name of the alert.")
                    ]),
                escalateAlerts,
                leaf(
                    "explain",
                    help(
                        """
                        Show why alerts notify or not: their silences, inhibitions, groups, receivers and \
                        notifications.
                        """, matchersOf: "alert explain"),
                    flags: [
                        .string(
                            "config.file", \.configFile,
                            help: """
                                Explain what this configuration file does with an alert, without a server. \
                                The arguments are then labels name=value.
                                """
                        )
                    ] + additionFlags,
                    arguments: [all("matchers", "Matchers, or labels with --config.file.")]),
                alertResolve,
            ])
    }

    private static var annotation: ToolFlag {
        .strings("annotation", \.annotations, help: "An annotation name=value. Can be repeated.")
    }

    private static var startFlag: ToolFlag {
        .string("start", \.start, help: "When the silence starts: \(timeForms).")
    }

    private static var endFlag: ToolFlag {
        .string("end", \.end, help: "When the silence ends, in the same format. Overrides the duration.")
    }

    private static var silence: ToolCommand {
        group(
            "silence", "Show, create, change and expire silences.",
            [
                silenceAdd, silenceExpire, silenceExport, silenceExtend, silenceImport, silencePreview,
                silenceQuery,
                silenceUpdate,
            ])
    }

    private static var silenceAdd: ToolCommand {
        leaf(
            "add",
            help(
                "Create a silence and print its ID.", matchersOf: "silence add",
                flags: " -c cleanup"),
            flags: [
                .string("author", \.author, help: "The author. Default: the current user.")
                    .short("a"),
                .toggle(
                    "require-comment", \.requiresComment, default: true, help: "Refuse an empty comment."
                ).hidden(),
                .string(
                    "duration", \.duration, default: "1h", help: "The duration from its start: 1w2d3h4m5s."
                )
                .short("d"),
                startFlag, endFlag,
                .string("comment", \.comment, help: "The reason.").short("c"), annotation,
                .string(
                    "until-resolved", \.untilResolved,
                    help: "End early when its alerts have been over for this long: 10m."),
                .string(
                    "repeat", \.repetition,
                    help:
                        "Return on these days at the same local times: daily, mon-fri, 'tue,thu Europe/Berlin'."
                ),
            ],
            arguments: [matchers])
    }

    private static var silenceExpire: ToolCommand {
        leaf("expire", "Expire silences.", arguments: [all("silence-ids", "The IDs.")])
    }

    private static var silenceExport: ToolCommand {
        leaf(
            "export",
            help(
                "Write active and pending silences as JSON, for import. Without matchers, all of them.",
                matchersOf: "silence export"),
            arguments: [matchers])
    }

    private static var silenceExtend: ToolCommand {
        leaf(
            "extend", "Extend silences and print them. Expired ones start again.",
            flags: [
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
                .string("comment", \.comment, help: "The reason.").short("c"),
            ],
            arguments: [all("silence-ids", "The IDs, then the additional duration: 1w2d3h4m5s.")])
    }

    private static var silencePreview: ToolCommand {
        leaf(
            "preview",
            help("Show the alerts that a silence would match.", matchersOf: "silence preview"),
            arguments: [matchers])
    }

    private static var silenceImport: ToolCommand {
        leaf(
            "import",
            "Create silences from the JSON of `amtool silence export`. Prints their IDs.",
            flags: [
                .toggle("force", \.createsAll, help: "Create new silences, even if the IDs exist.").short(
                    "f"),
                .value(
                    "worker", \.workers, default: "32",
                    help: "The number of parallel requests. 0: the default."
                ) { text in
                    // Go's parser accepts fractions and truncates them.
                    let number = try GoNumber.parseTruncated(text)
                    if number < 0 { throw FlagError("--worker must not be negative") }
                    return number == 0 ? 32 : number
                }.short("w"),
            ],
            arguments: [
                .one("input-file", \.argument, help: "The file. Default: standard input.")
            ])
    }

    private static var silenceQuery: ToolCommand {
        leaf(
            "query",
            help(
                """
                Show active and pending silences. With matchers, only silences that have exactly these \
                among their own.
                """, matchersOf: "silence query"),
            flags: [
                .toggle("expired", \.showsExpired, help: "Show expired silences instead."),
                .toggle("overrides", \.showsOverrides, help: "Also show the overrides of on-call shifts."),
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
                .string("created-by", \.createdBy, help: "Only silences of this author."),
                .string("id", \.id, help: "Only the silence with this ID."),
                .value(
                    "within", \.within, default: "0s",
                    help: "Only silences that end within this time; with --expired, that ended within it.",
                    parse: duration),
            ],
            arguments: [matchers], isDefault: true)
    }

    private static var silenceUpdate: ToolCommand {
        leaf(
            "update", "Change silences and print them.",
            flags: [
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
                .string(
                    "duration", \.duration,
                    help: "The new duration, from the start of the silence and not from now."
                ).short("d"),
                startFlag, endFlag, .string("comment", \.comment, help: "The reason.").short("c"),
            ],
            arguments: [all("update-ids", "The IDs.")])
    }

    private static var checkConfig: ToolCommand {
        leaf(
            "check-config", "Check configuration files and their templates.",
            flags: additionFlags + CheckConfigOptions.reportFlags(\.check)
                + CheckConfigOptions.serverFlags(\.check),
            arguments: [all("check-files", "The files. Default: standard input.")])
    }

    private static var token: ToolCommand {
        leaf(
            "token", "Print a new token, and then its line for --web.access-file.",
            arguments: [.one("name", \.argument, isRequired: true, help: "The name that grants call it by.")])
    }

    private static var cluster: ToolCommand {
        group(
            "cluster", "Show the cluster.",
            [leaf("show", "Show the state of the cluster and its nodes.", isDefault: true)])
    }

    private static var config: ToolCommand {
        var routes = group(
            "routes", "Show the routing tree, or the receivers of an alert.",
            [
                leaf("show", "Show the routing tree.", isDefault: true),
                leaf(
                    "test", "Print the receivers of an alert with these labels.",
                    flags: [
                        .string(
                            "verify.receivers", \.expectedReceivers,
                            help: "Fail unless these are the receivers, in this order, separated by commas."),
                        .toggle("tree", \.showsTree, help: "Also show the matching part of the tree."),
                    ],
                    arguments: [all("labels", "Labels name=value.")]),
            ])
        routes.flags =
            [
                .string(
                    "config.file", \.configFile,
                    help: "Use this configuration file instead of the server's configuration.")
            ] + additionFlags
        return group(
            "config", "Show, test and compare configurations.",
            [
                configDiff, routes,
                leaf("show", "Show the configuration of the server.", isDefault: true),
                configTest,
            ])
    }

    private static var template: ToolCommand {
        group(
            "template", "Render templates.",
            [
                leaf(
                    "render", "Render a text with templates and print the result.",
                    flags: [
                        .strings(
                            "template.glob", \.templateGlobs, help: "Template files. Can be repeated."
                        )
                        .required(),
                        .string("template.text", \.templateText, help: "The text to render.").required(),
                        .value(
                            "template.type", \.templateType, default: "text", help: "text or html.",
                            parse: FlagError.oneOf(["html", "text"])),
                        .string(
                            "template.data", \.templateDataFile,
                            help: "A JSON file with the data of the templates. Default: an example."),
                    ])
            ])
    }
}
