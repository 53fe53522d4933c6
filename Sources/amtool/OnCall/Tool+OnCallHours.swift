import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var onCallHours: ToolCommand {
        leaf(
            "hours", "Show each person's recorded on-call hours in a month.",
            flags: [
                .string(
                    "month", \.month, help: "The month in local time: 2006-01. Default: this one, until now.")
            ],
            action: Tool.showOnCallHours)
    }
}

// `amtool oncall hours`.
extension Tool {
    func showOnCallHours() async throws(ToolError) {
        let range = try month(options.month)
        let all = try await onCall(
            try await client(), from: APITime(range.lowerBound), to: APITime(range.upperBound))
        let hours = OnCallHours(all, in: range)
        write(formats.text(hours), isPainted: true)
        if all.isEmpty { warn("Warning: no receiver of the configuration has on_call.") }
        if hours.rows.contains(where: \.member.isEmpty) {
            warn(
                "Warning: the server has no record of some of this time. Another node of a cluster may have one."
            )
        }
    }

    /// The elapsed part of a month, in the local time zone.
    private func month(_ text: String) throws(ToolError) -> Range<Timestamp> {
        let (zone, now) = (system.zones().local, system.now())
        let layout = GoTimeLayout("2006-01")
        guard let first = LocalTime(text.isEmpty ? layout.format(now, in: zone) : text, layouts: ["2006-01"]),
            let next = LocalTime(
                layout.format(first.moment(in: .utc) + .hours(31 * 24), in: .utc), layouts: ["2006-01"])
        else { throw ToolError("--month must be like 2026-05, not \(Quote.quote(text))") }
        let start = first.moment(in: zone)
        guard start <= now else { throw ToolError("the month \(text) has not begun") }
        return start..<min(next.moment(in: zone), now)
    }
}

/// How long each participant was on call for each on-call receiver.
struct OnCallHours {
    struct Row {
        /// The participant, or empty for time without a record.
        var member: String
        var receiver: String
        var total = GoDuration.zero
        /// The part of `total` that the configuration assigned to somebody else.
        var asStandIn = GoDuration.zero
    }

    /// Sorted by participant, then by receiver; what is not known comes last.
    private(set) var rows: [Row] = []

    init(_ all: [APIOnCall], in range: Range<Timestamp>) {
        for schedule in all {
            var byMember: [String: Row] = [:]
            for shift in schedule.shifts {
                let start = max(shift.startsAt?.moment ?? range.lowerBound, range.lowerBound)
                let end = min(shift.endsAt?.moment ?? range.upperBound, range.upperBound)
                guard start < end else { continue }
                var row = byMember[shift.member] ?? Row(member: shift.member, receiver: schedule.receiver)
                row.total = row.total + (end - start)
                if let cover = shift.override, cover.replaces != shift.member {
                    row.asStandIn = row.asStandIn + (end - start)
                }
                byMember[shift.member] = row
            }
            rows += byMember.values
        }
        rows.sort {
            ($0.member.isEmpty ? 1 : 0, $0.member, $0.receiver) < (
                $1.member.isEmpty ? 1 : 0, $1.member, $1.receiver
            )
        }
    }
}

extension OutputFormats {
    fileprivate func text(_ hours: OnCallHours) -> String {
        func hundredths(_ duration: GoDuration) -> Int { Int((duration.inSeconds / 36).rounded()) }
        func figure(_ duration: GoDuration) -> String {
            "\(hundredths(duration) / 100)." + String(100 + hundredths(duration) % 100).dropFirst()
        }
        if output == .json {
            return Self.list(
                hours.rows.map { row in
                    var out = JSONObject(sorting: [("member", row.member), ("receiver", row.receiver)])
                    out.number("hours", Double(hundredths(row.total)) / 100)
                    out.number("hoursAsStandIn", Double(hundredths(row.asStandIn)) / 100)
                    if row.member.isEmpty { out.bool("unknown", true) }
                    return out
                })
        }
        let rows = hours.rows.map {
            $0.member.isEmpty
                ? ["(not known)", $0.receiver, figure($0.total), "-"]
                : [$0.member, $0.receiver, figure($0.total), figure($0.asStandIn)]
        }
        return table(
            ([["On Call", "Receiver", "Hours", "As Stand-In"]] + rows).map { $0.map { FittedTable.Cell($0) } }
        )
    }
}
