import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var silenceAdd: ToolCommand {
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
                silenceStart, silenceEnd,
                .string("comment", \.comment, help: "The reason.").short("c"), annotation,
                .string(
                    "until-resolved", \.untilResolved,
                    help: "End early when its alerts have been over for this long: 10m."),
                .string(
                    "repeat", \.repetition,
                    help:
                        "Return on these days at the same times: 'daily UTC', 'mon-fri Asia/Tokyo', "
                        + "'tue,thu Europe/Berlin'. The time zone is required unless local time is UTC."
                ),
                .toggle("quiet", \.isQuiet, help: "Print the ID without a summary.").short("q"),
            ],
            arguments: [matchers],
            action: Tool.addSilence)
    }
}

// `amtool silence add`.
extension Tool {
    /// Source: cli/silence_add.go.
    func addSilence() async throws(ToolError) {
        let matchers = try matchers()
        if matchers.isEmpty { throw ToolError("no matchers specified") }
        let start = try compatibleTime(options.start) ?? APITime(system.now())
        let named = try compatibleTime(options.end, from: start)
        let end = if let named { named } else { try Self.end(of: start, after: options.duration) }
        if end.moment < start.moment { throw ToolError("silence cannot start after it ends") }
        if options.requiresComment && options.comment.isEmpty {
            throw ToolError("comment required by config")
        }
        if repeatsInUnexpectedZone(from: start.moment) {
            throw ToolError(
                "--repeat needs a time zone, because your local time is not UTC. Name one after the days, "
                    + "as in --repeat='\(options.repetition) Europe/Berlin' or '\(options.repetition) UTC'")
        }
        let own = [
            (SilenceAnnotation.untilResolved, options.untilResolved),
            (SilenceAnnotation.repetition, options.repetition),
        ].filter { !$0.1.isEmpty }
        let silence = PostableSilence(
            matchers: matchers.map(APIMatcher.init), startsAt: start, endsAt: end, createdBy: author,
            comment: options.comment,
            annotations: APILabels(try annotations().pairs.map { ($0.name, $0.value) } + own))
        let client = try await client()
        if !own.isEmpty { try await requireOnCall(client) }
        let id = try await ask { () async throws(ClientError) in try await client.post(silence) }
        if let text = SilenceContradiction.warning(about: matchers) { warn("Warning: " + text) }
        warnOfUnchosenStart(of: silence)
        write(id + "\n")
        await noteWrites([WrittenSilence(id: id, content: silence)], client)
    }

    /// Whether `--repeat` would count in UTC although local time differs from it. London's does only in summer,
    /// when the series would shift by an hour, so each month of the next year counts.
    private func repeatsInUnexpectedZone(from start: Timestamp) -> Bool {
        if options.repetition.isEmpty || Repetition.namesZone(options.repetition) { return false }
        let local: Zone = system.zones().local
        return (0..<12).contains { (month: Int64) in
            local.offset(at: start + .seconds(month * 30 * 86_400)) != 0
        }
    }
}
