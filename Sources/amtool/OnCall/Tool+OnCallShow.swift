import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var onCallShow: ToolCommand {
        leaf(
            "show", "Show who is on call.",
            flags: [
                .toggle(
                    "me", \.showsOwnShifts,
                    help: "Show your own shifts over all schedules, and your calendar."),
                .string(
                    "author", \.author,
                    help: "With --me and no login: who you are. Default: the current user."
                ).short("a"),
                .string("start", \.start, help: "From this time: \(timeForms). Default: now."),
                .string("end", \.end, help: "Until this time, at most 90 days later. Default: the start."),
                .string(
                    "config.file", \.configFile, help: "Use this configuration file instead of a server."),
            ] + additionFlags, isDefault: true,
            action: Tool.showOnCall)
    }
}

// `amtool oncall show`.
extension Tool {
    func showOnCall() async throws(ToolError) {
        if options.showsOwnShifts { return try await showOwnShifts() }
        // Read the clock before `--start` does, so that `--start=0s` is not in the past.
        let now: Timestamp = system.now()
        let start = try time(options.start, flag: "start")
        let end = try time(options.end, flag: "end", from: start)
        let first = start?.moment ?? now
        let last = end?.moment ?? first
        if let text = Schedule.rangeError(from: first, to: last) { throw ToolError(text) }
        let all: [APIOnCall]
        if !readsFile {
            all = try await onCall(try await client(), from: start, to: end)
        } else {
            let settings = try await settings()
            all = zip(settings.schedules, settings.participantsWhoMayStandIn).map { schedule, members in
                let shifts = schedule.periods(from: first, to: last).map {
                    APIOnCall.Shift(
                        member: $0.participant, startsAt: $0.startsAt.map { APITime($0) },
                        endsAt: $0.endsAt.map { APITime($0) })
                }
                return APIOnCall(receiver: schedule.name, shifts: shifts, members: members)
            }
        }
        write(formats.text(all), isPainted: true)
        warnOfConflicts(all.flatMap(\.conflicts))
        if readsFile, first < now {
            warn("Warning: past shifts are computed from this file. Only a server knows who was on call.")
        }
        if all.isEmpty { warn("Warning: no receiver of the configuration has on_call.") }
    }
}

extension OutputFormats {
    fileprivate func text(_ all: [APIOnCall]) -> String {
        if output == .json { return Self.list(all.map(\.json)) }
        let header = ["Receiver", "On Call", "Starts At", "Ends At", "Instead Of"]
        let rows = all.flatMap { one in
            one.shifts.map {
                [
                    one.receiver, $0.member.isEmpty ? "(not known)" : $0.member, $0.startsAt.map(date) ?? "-",
                    $0.endsAt.map(date) ?? "-",
                    $0.override?.replaces ?? "",
                ]
            }
        }
        let hasOverrides = all.contains { $0.shifts.contains { $0.override != nil } }
        return table(([header] + rows).map { $0.dropLast(hasOverrides ? 0 : 1).map { FittedTable.Cell($0) } })
    }
}
