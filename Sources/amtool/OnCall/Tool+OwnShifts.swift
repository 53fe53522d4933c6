import AMClient
import AMCore
import AMText

// `amtool oncall --me`.
extension Tool {
    func showOwnShifts() async throws(ToolError) {
        guard options.start.isEmpty, options.end.isEmpty else {
            throw ToolError("--me shows the next 90 days, and takes neither --start nor --end")
        }
        let own = readsFile ? ownShifts(in: try await settings()) : try await ownShiftsOfServer()
        guard !own.member.isEmpty else {
            let name = Quote.quote(own.user)
            throw ToolError(
                "no receiver belongs to \(name): give your receiver's user as --author, or set user: \(name) on it",
                hasBlankLine: false)
        }
        write(formats.text(own), isPainted: true)
        warnOfConflicts(own.conflicts)
    }

    private func ownShifts(in settings: Settings) -> APIOwnShifts {
        let (member, now) = (settings.receiver(ofUser: author), system.now())
        let shifts = (member.map { settings.shifts(of: $0, at: now) } ?? []).map { schedule, period in
            APIOwnShifts.Shift(
                receiver: schedule, startsAt: period.startsAt.map { APITime($0) },
                endsAt: period.endsAt.map { APITime($0) },
                isCurrent: period.startsAt ?? now <= now)
        }
        return APIOwnShifts(user: author, member: member ?? "", shifts: shifts, calendarURL: "")
    }

    private func ownShiftsOfServer() async throws(ToolError) -> APIOwnShifts {
        let client = try await client()
        do throws(ClientError) {
            return try await client.ownShifts(createdBy: author.isEmpty ? nil : author)
        } catch {
            throw ToolError(error.missingRouteMessage ?? error.description)
        }
    }
}

extension OutputFormats {
    fileprivate func text(_ own: APIOwnShifts) -> String {
        if output == .json { return Self.line(own.json) }
        let current = own.shifts.filter(\.isCurrent).map { shift in
            "You are on call for \(shift.receiver)\(shift.endsAt.map { " until " + date($0) } ?? "")."
        }
        let next = own.shifts.first.flatMap { shift in
            shift.startsAt.map { "Your next shift begins on \(date($0)), for \(shift.receiver)." }
        }
        let headlines = current.isEmpty ? [next ?? "You have no shift in the next 90 days."] : current
        let rows = own.shifts.map {
            [$0.receiver, own.member, $0.startsAt.map(date) ?? "-", $0.endsAt.map(date) ?? "-"]
        }
        let cells = ([["Receiver", "On Call", "Starts At", "Ends At"]] + rows).map {
            $0.map { FittedTable.Cell($0) }
        }
        var parts = [headlines.map { VisibleText.line($0) + "\n" }.joined()]
        if !rows.isEmpty { parts.append(table(cells)) }
        if !own.calendarURL.isEmpty { parts.append("Calendar: \(VisibleText.line(own.calendarURL))\n") }
        return parts.joined(separator: "\n")
    }
}
