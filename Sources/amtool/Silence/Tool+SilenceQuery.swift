import AMClient
import AMText

extension ToolCommand {
    static var silenceQuery: ToolCommand {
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
            arguments: [matchers], isDefault: true,
            action: Tool.querySilences)
    }
}

// `amtool silence query`.
extension Tool {
    /// Source: cli/silence_query.go.
    func querySilences() async throws(ToolError) {
        let all = try await silences(expired: options.showsExpired)
        let shown = SilenceFilter(options, now: system.now()).chosen(of: all)
        if options.isQuiet {
            write(shown.map { $0.id + "\n" }.joined())
        } else {
            write(try originalFormats.text(shown), isPainted: true)
        }
        if shown.isEmpty { noteEmptyResult() }
        warnOfIgnoredOverrides(among: shown)
    }
}
