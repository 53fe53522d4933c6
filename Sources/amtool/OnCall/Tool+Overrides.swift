import AMClient
import AMCore
import AMText

// `amtool oncall override`, `overrides` and `calendar`.
extension Tool {
    func addOverride() async throws(ToolError) {
        let (receiver, member) = (Self.given(options.receiver), Self.given(options.member))
        if receiver == nil, member == nil {
            throw ToolError("say which shifts it takes, with --receiver, --for or both")
        }
        let start = try time(options.start, flag: "start") ?? APITime(system.now())
        let named = try time(options.end, flag: "end", from: start)
        if named == nil, options.duration.isEmpty {
            throw ToolError("say when the override ends, with --end or --duration")
        }
        let end = if let named { named } else { try Self.end(of: start, after: options.duration) }
        if end.moment <= start.moment { throw ToolError("an override must end after its start") }
        try await postForOnCall(
            .override(
                by: options.argument, of: receiver, for: member, startsAt: start, endsAt: end,
                createdBy: author,
                comment: options.comment))
        warn("\(options.argument) stands in from \(formats.date(start)) until \(formats.date(end)).")
    }

    func listOverrides() async throws(ToolError) {
        var filter = SilenceFilter(options, now: system.now())
        filter.showsOverrides = true
        let all = filter.chosen(of: try await silences(expired: options.showsExpired)).filter(
            \.content.isOverride)
        let listed = Set(all.map(\.id))
        let originals = all.filter {
            !listed.contains($0.content.annotations[SilenceAnnotation.copyOf] ?? "")
        }
        let sorted = originals.sorted {
            ($0.content.startsAt.moment, $0.id) < ($1.content.startsAt.moment, $1.id)
        }
        write(
            options.isQuiet ? sorted.map { $0.id + "\n" }.joined() : formats.text(overrides: sorted),
            isPainted: true)
        warnOfIgnoredOverrides(among: sorted)
    }

    func warnOfIgnoredOverrides(among silences: [APISilence]) {
        for silence in silences where !silence.ignoredReason.isEmpty {
            warn(
                VisibleText.line("Warning: the override \(silence.id) is ignored: \(silence.ignoredReason)."))
        }
    }

    /// Prints one line for each absence and schedule.
    func warnOfConflicts(_ conflicts: [APIOnCall.Conflict]) {
        var remaining = Dictionary(grouping: conflicts) { [$0.absenceID, $0.shift.receiver] }
        for conflict in conflicts {
            let shift = conflict.shift
            guard let count = remaining.removeValue(forKey: [conflict.absenceID, shift.receiver])?.count
            else { continue }
            let times = "from \(formats.date(shift.startsAt)) until \(formats.date(shift.endsAt))"
            let more = count > 1 ? " (the first of \(count) shifts)" : ""
            warn(
                VisibleText.line(
                    "Warning: \(shift.member) is away, but on call for \(shift.receiver) \(times)\(more)."))
        }
    }

    func showCalendarURL() async throws(ToolError) {
        let client = try await client()
        try await requireOnCall(client)
        do throws(ClientError) {
            write(
                try await client.calendarURL(
                    receiver: Self.given(options.receiver), member: Self.given(options.member)) + "\n")
        } catch {
            throw ToolError(error.kind == .refused(status: 404) ? error.message : error.description)
        }
    }

    private static func given(_ name: String) -> String? { name.isEmpty ? nil : name }
}

extension PostableSilence {
    /// Who covers the shifts, or nil if the silence is not an override.
    var standIn: String? {
        let namesShifts = matchers.allSatisfy {
            $0.isEqual && !$0.isRegex
                && [Override.receiverLabel, Override.participantLabel].contains($0.name)
        }
        return namesShifts ? annotations[SilenceAnnotation.override] : nil
    }

    var isOverride: Bool { standIn != nil }
}

extension OutputFormats {
    fileprivate func text(overrides: [APISilence]) -> String {
        if output == .json { return Self.list(overrides.map(\.json)) }
        let rows = overrides.map { silence -> [String] in
            let content = silence.content
            let shifts = [Override.receiverLabel, Override.participantLabel].map { name in
                content.matchers.first { $0.name == name }?.value ?? "-"
            }
            let times = [date(content.startsAt), date(content.endsAt)]
            return [silence.id, content.standIn ?? ""] + shifts + times + [
                content.createdBy, content.comment, silence.ignoredReason.isEmpty ? "" : "ignored",
            ]
        }
        let header = [
            "ID", "On Call", "Receiver", "For", "Starts At", "Ends At", "Created By", "Comment", "Problem",
        ]
        let hasProblems = overrides.contains { !$0.ignoredReason.isEmpty }
        return table(([header] + rows).map { $0.dropLast(hasProblems ? 0 : 1).map { FittedTable.Cell($0) } })
    }
}

extension ToolOptions {
    static var addOverride: ToolCommand {
        leaf(
            "override",
            """
            Let somebody take the shifts of others, and print the ID.

                amtool oncall override phone-2 --receiver=on-call --end='2026-05-05 09:00'
                amtool oncall override phone-3 --for=phone-1 --start=2026-05-04 -d 14d -c holiday

            `amtool silence expire ID` ends it.
            """,
            flags: [
                .string("receiver", \.receiver, help: "Take the shifts of this schedule.").short("r"),
                .string(
                    "for", \.member, help: "Take all shifts of this person, also those that they took over."),
                .string(
                    "start", \.start,
                    help: "From this time: \(timeForms). Default: now."),
                .string(
                    "end", \.end, help: "Until this time; a date alone means 00:00. Overrides the duration."),
                .string("duration", \.duration, help: "The duration from its start: 1w2d3h4m5s.").short("d"),
                .string("author", \.author, help: "The author. Default: the current user.").short("a"),
                .string("comment", \.comment, help: "A note for the others.").short("c"),
            ],
            arguments: [
                .one("member", \.argument, isRequired: true, help: "The receiver that takes the shifts.")
            ])
    }

    static var listOverrides: ToolCommand {
        leaf(
            "overrides", "Show active and pending overrides.",
            flags: [
                .toggle("expired", \.showsExpired, help: "Show ended overrides instead."),
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
            ])
    }

    static var calendarURL: ToolCommand {
        leaf(
            "calendar", "Print the URL of a calendar with the shifts. Whoever has it can read them.",
            flags: [
                .string("member", \.member, help: "Only the shifts of this participant."),
                .string("receiver", \.receiver, help: "Only the shifts of this schedule.").short("r"),
            ])
    }
}
