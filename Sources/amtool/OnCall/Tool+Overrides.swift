import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var onCallOverrides: ToolCommand {
        leaf(
            "overrides", "Show active and pending overrides.",
            flags: [
                .toggle("expired", \.showsExpired, help: "Show ended overrides instead."),
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
            ],
            action: Tool.listOverrides)
    }
}

// `amtool oncall overrides`.
extension Tool {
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
