import AMConfig
import AMText

// The commands that test and compare configurations.
extension ToolOptions {
    /// `--config.dir` and `--config.expand-env`.
    static var additionFlags: [ToolFlag] { ConfigAdditions.flags(\.additions) }

    static var configTest: ToolCommand {
        leaf(
            "test",
            """
            Run test suites: they send alerts to a configuration in simulated time, and compare the \
            notifications with the expected ones. Nothing leaves this machine. Exit codes: 0 if all tests \
            pass, 1 if one fails, 2 if a suite cannot run.
            """,
            flags: [
                .string(
                    "run", \.testFilter, help: "Only tests whose name matches this regular expression."
                ).placeholder("REGEX"),
                .string("junit", \.junitFile, help: "Write the results to this file, as JUnit XML.")
                    .placeholder("<filename>"),
            ] + additionFlags,
            arguments: [.all("suites", \.arguments, isRequired: true, help: "The suites.")])
    }

    static var configDiff: ToolCommand {
        leaf(
            "diff",
            """
            Compare two configurations: show what the new one changes for the shifts of on-call receivers \
            and for alerts (those of a file, those of the server, or else examples made for each route). Exit \
            codes: 0 if nothing changes, 1 if something does, 2 if a file cannot be read.
            """,
            flags: [
                // The parser reads a lone dash as an empty value; here it means standard input.
                .value(
                    "alerts", \.alertsFile,
                    help: "A file with a response of GET /api/v2/alerts. -: standard input."
                ) { $0.isEmpty ? "-" : $0 }.placeholder("<filename>"),
                .toggle(
                    "live", \.asksServer, default: true,
                    help: "Use the alerts of the server, if one is configured."),
                .value(
                    "config.old-dir", \.oldConfigFolder,
                    help: "The --config.dir of the current configuration, if it has another. Empty: none."
                ) { $0 }.placeholder("DIR"),
                .value(
                    "replay", \.replaySpan,
                    help: "Play this much of the server's history through both, and count notifications."
                ) { $0 }.placeholder("DURATION"),
                .value(
                    "replay-file", \.replayFile,
                    help: "Play an export of the history (format=ndjson) instead. -: standard input."
                ) { $0.isEmpty ? "-" : $0 }.placeholder("<filename>"),
                .toggle(
                    "fail-on-unnotified", \.failsOnUnnotified,
                    help: """
                        Exit with 1 only if a replayed alert would notify nobody any more, and with 2 if records \
                        are missing.
                        """),
            ] + additionFlags,
            arguments: [
                .one("old", \.argument, isRequired: true, help: "The current configuration."),
                .one("new", \.secondArgument, isRequired: true, help: "The new configuration."),
            ])
    }
}
