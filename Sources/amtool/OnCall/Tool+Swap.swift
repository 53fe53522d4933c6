import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var onCallSwap: ToolCommand {
        leaf(
            "swap",
            """
            Let two people exchange their shifts in a range of time. Prints the ID.

                amtool oncall swap phone-1 phone-2 -r on-call --start='2026-05-04 09:00' --end='2026-05-18 09:00'

            `amtool silence expire ID` undoes the whole swap.
            """,
            flags: [
                .string("receiver", \.receiver, help: "The schedule.").short("r"),
                .string("start", \.start, help: "From this time: \(timeForms). Default: now."),
                .string(
                    "end", \.end, help: "Until this time, at most 90 days later; a date alone means 00:00."),
                .string(
                    "other-receiver", \.otherReceiver, help: "The second person's schedule, if it differs."),
                .string(
                    "other-start", \.otherStart,
                    help: "The start of the second person's range, if it differs."),
                .string("other-end", \.otherEnd, help: "The end of that range."),
                .toggle("dry-run", \.isDryRun, help: "Only show who would have the shifts."),
                .string("author", \.author, help: "The author. Default: the current user.").short("a"),
                .string("comment", \.comment, help: "A note for the others.").short("c"),
            ],
            arguments: [
                .one("member", \.argument, isRequired: true, help: "The receiver of the first person."),
                .one("other", \.secondArgument, isRequired: true, help: "The receiver of the second person."),
            ],
            action: Tool.swapShifts)
    }
}

// `amtool oncall swap`.
extension Tool {
    func swapShifts() async throws(ToolError) {
        if options.receiver.isEmpty { throw ToolError("say in which schedule they swap, with --receiver") }
        let start = try time(options.start, flag: "start") ?? APITime(system.now())
        guard let end = try time(options.end, flag: "end", from: start) else {
            throw ToolError("say until when they swap, with --end")
        }
        guard options.otherStart.isEmpty == options.otherEnd.isEmpty else {
            throw ToolError("--other-start and --other-end must be given together")
        }
        let otherStart = try time(options.otherStart, flag: "other-start") ?? start
        let first = APISwap.Shift(
            receiver: options.receiver, member: options.argument, startsAt: start, endsAt: end)
        let second = APISwap.Shift(
            receiver: options.otherReceiver.isEmpty ? options.receiver : options.otherReceiver,
            member: options.secondArgument, startsAt: otherStart,
            endsAt: try time(options.otherEnd, flag: "other-end", from: otherStart) ?? end)
        let client = try await client()
        let swap: APISwap
        do throws(ClientError) {
            swap = try await client.swap(
                first, with: second, createdBy: author, comment: options.comment, isDryRun: options.isDryRun)
        } catch {
            let hasReason = error.kind == .refused(status: 400) || error.kind == .refused(status: 409)
            throw ToolError(hasReason ? error.message : error.missingRouteMessage ?? error.description)
        }
        for warning in swap.warnings { warn("Warning: " + warning) }
        if options.isDryRun || options.output == .json { return write(formats.text(swap), isPainted: true) }
        if !swap.id.isEmpty { write(swap.id + "\n") }
        for shift in swap.shifts {
            warn(
                "\(shift.member) takes \(shift.receiver) from \(formats.date(shift.startsAt)) until \(formats.date(shift.endsAt))."
            )
        }
    }
}

extension OutputFormats {
    fileprivate func text(_ swap: APISwap) -> String {
        if output == .json { return Self.line(swap.json) }
        let rows = swap.shifts.map { [$0.receiver, $0.member, date($0.startsAt), date($0.endsAt)] }
        return table(
            ([["Receiver", "On Call", "Starts At", "Ends At"]] + rows).map { $0.map { FittedTable.Cell($0) } }
        )
    }
}
