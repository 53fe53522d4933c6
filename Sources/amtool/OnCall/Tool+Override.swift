import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var onCallOverride: ToolCommand {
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
                    "for", \.member,
                    help:
                        "Take all shifts of this person, also those that they took over. Without --receiver, also their escalation steps."
                ),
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
            ],
            action: Tool.addOverride)
    }
}

// `amtool oncall override`.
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
}
