import AMClient
import AMCore
import AMText

/// A takeover, an absence or a swap whose meaning the new configuration changes.
struct ChangedOverride {
    /// The maximum number of lines that the short text shows for one override.
    private static let maxLinesShown: Int = 10

    /// The ID that ends all of it.
    private let id: String
    private let title: String
    private var shifts: [(standIn: String, change: OverrideComparison.Change)] = []
    private var addedWarnings: [String] = []
    private var removedWarnings: [String] = []

    private init(id: String, title: String) { (self.id, self.title) = (id, title) }

    /// Both settings must have the overrides applied. The result is ordered by start.
    static func all(of stored: ServerOverrides, from old: Settings, to new: Settings, at now: Timestamp)
        -> [ChangedOverride]
    {
        func changeID(_ part: Override) -> String { stored.swapIDs[part.id] ?? part.id }
        let originals: [Override] = stored.originals
        var remaining: [String: [Override]] = Dictionary(grouping: originals, by: changeID)
        return originals.compactMap { first -> ChangedOverride? in
            guard let parts = remaining.removeValue(forKey: changeID(first)) else { return nil }
            var changed = ChangedOverride(id: changeID(first), title: title(of: parts))
            for part in parts {
                changed.add(OverrideComparison(of: part, from: old, to: new, at: now), of: part)
            }
            let isSame: Bool =
                changed.shifts.isEmpty && changed.addedWarnings.isEmpty && changed.removedWarnings.isEmpty
            return isSame ? nil : changed
        }
    }

    private static func title(of parts: [Override]) -> String {
        let (first, standIns): (Override, [String]) = (parts[0], Set(parts.map(\.standIn)).sorted())
        let what: String =
            if standIns.count > 1 {
                "swap of " + standIns.joined(separator: " and ")
            } else if let replaced = first.replaced {
                "\(first.standIn) stands in for \(replaced)"
            } else {
                "\(first.standIn) takes \(first.receiver ?? "")"
            }
        return first.comment.isEmpty ? what : "\(what): \(first.comment)"
    }

    private mutating func add(_ comparison: OverrideComparison, of part: Override) {
        shifts += comparison.changes.map { (part.standIn, $0) }
        addedWarnings += comparison.addedWarnings.filter { !addedWarnings.contains($0) }
        removedWarnings += comparison.removedWarnings.filter { !removedWarnings.contains($0) }
    }

    /// The extended output shows all lines.
    static func text(_ all: [ChangedOverride], _ formats: OutputFormats) -> String {
        let paint: TerminalStyle = formats.paint
        let count: String = all.count == 1 ? "1 override changes its" : "\(all.count) overrides change their"
        var out: String = paint("What that means for overrides: \(count) meaning", .bold) + ":\n"
        for changed in all {
            let lines: [String] = changed.lines(formats)
            let shown: ArraySlice<String> = lines.prefix(formats.output == .extended ? .max : maxLinesShown)
            out += "  \(paint(VisibleText.line("\(changed.id) (\(changed.title))"), nil)):\n"
            out += shown.map { "      \(paint(VisibleText.line($0), nil))\n" }.joined()
            if shown.count < lines.count {
                out += "    \(paint("and \(lines.count - shown.count) more", .faint))\n"
            }
        }
        return out
    }

    private func lines(_ formats: OutputFormats) -> [String] {
        let moved: [String] = shifts.map { standIn, change in
            func effect(_ replaced: String?) -> String {
                replaced.map { "\(standIn) for \($0)" } ?? "no effect"
            }
            let shift = ChangedShifts.Shift(
                startsAt: change.span.lowerBound, endsAt: change.span.upperBound, old: effect(change.old),
                new: effect(change.new))
            return "\(change.schedule), \(shift.text(formats))"
        }
        return addedWarnings.map { "new warning: " + $0 } + moved + removedWarnings.map { "no longer: " + $0 }
    }

    var json: JSONObject {
        var out = JSONObject()
        out.text("id", id)
        out.objects(
            "shifts",
            shifts.map { standIn, change in
                var one = JSONObject()
                one.text("receiver", change.schedule)
                one.text("member", standIn)
                one.text("startsAt", APITime(change.span.lowerBound).description)
                one.text("endsAt", APITime(change.span.upperBound).description)
                one.text("old", change.old ?? "")
                one.text("new", change.new ?? "")
                return one
            })
        out.texts("addedWarnings", addedWarnings)
        out.texts("removedWarnings", removedWarnings)
        return out
    }
}
