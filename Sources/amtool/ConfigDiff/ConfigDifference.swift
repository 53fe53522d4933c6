import AMCore
import AMText

/// The differences between two configurations, and their effect on alerts.
struct ConfigDifference {
    /// Where the label sets come from.
    enum Origin: String { case file, server, samples }

    /// A difference with all label sets that it affects.
    struct Change {
        /// One difference per line.
        var lines: [String]
        /// The affected label sets, in the order in which they were compared.
        var labels: [LabelSet]
    }

    let old: String
    let new: String
    let structure: [StructureDiff.Entry]
    /// Only receivers with a changed shift, in the order of the new file.
    let shifts: [ChangedShifts]
    /// The overrides whose meaning changes, or nil if no server was asked for them.
    let overrides: [ChangedOverride]?
    /// Whether one of the files has an on-call receiver.
    let hasOnCall: Bool
    let changes: [Change]
    /// The number of compared label sets.
    let count: Int
    let origin: Origin

    init(
        _ old: ComparedConfiguration, _ new: ComparedConfiguration, _ labels: [LabelSet], from origin: Origin,
        _ stored: ServerOverrides?, at now: Timestamp
    ) {
        self.old = old.path
        self.new = new.path
        self.origin = origin
        structure = StructureDiff(old, new).entries
        var (oldRota, newRota): (Settings, Settings) = (old.settings, new.settings)
        oldRota.apply(stored?.all ?? [])
        newRota.apply(stored?.all ?? [])
        overrides = stored.map { ChangedOverride.all(of: $0, from: oldRota, to: newRota, at: now) }
        let shifts = ChangedShifts.all(from: oldRota, to: newRota, at: now)
        self.shifts = shifts
        hasOnCall = !old.settings.schedules.isEmpty || !new.settings.schedules.isEmpty
        count = labels.count
        var changes: [Change] = []
        var indexes: [[String]: Int] = [:]
        let (before, after) = (ConfigBehaviour(old.settings), ConfigBehaviour(new.settings))
        for set in labels {
            let treatment = AlertTreatment(after, set)
            let lines =
                treatment.differences(from: AlertTreatment(before, set))
                + shifts.filter { treatment.notifies($0.receiver) }.map(\.summary)
            if lines.isEmpty { continue }
            if let index = indexes[lines] {
                changes[index].labels.append(set)
            } else {
                indexes[lines] = changes.count
                changes.append(Change(lines: lines, labels: [set]))
            }
        }
        self.changes = changes
    }

    var isSame: Bool { structure.isEmpty && shifts.isEmpty && changes.isEmpty && overrides?.isEmpty != false }

    private var noun: String { origin == .samples ? "made-up alert" : "alert" }
}

extension ConfigDifference {
    /// The maximum number of label sets that the short text shows for one change.
    private static let maxShown = 3

    /// The maximum number of shifts that the short text shows for one receiver.
    private static let maxShiftsShown = 10

    /// The extended output shows all shifts and label sets.
    func text(_ formats: OutputFormats) -> String {
        let (paint, isLong) = (formats.paint, formats.output == .extended)
        if isSame {
            return "\(paint("same", .green)): "
                + paint("\(old) and \(new) do the same with \(count) \(plural(count))\n", nil)
        }
        var out = ""
        if !structure.isEmpty {
            out += "\(paint("What differs between \(old) and \(new):", .bold))\n"
            for entry in structure {
                let sign = ["added": "+", "removed": "-"][entry.kind.rawValue] ?? "~"
                let style: TerminalStyle.Style = sign == "+" ? .green : sign == "-" ? .red : .yellow
                let name = entry.name.isEmpty ? "" : " \(entry.name)"
                let suffix = sign == "~" ? "" : " \(entry.kind.rawValue)"
                out += "  \(paint("\(sign) \(entry.what)\(name)\(suffix)", style))\n"
                out += entry.details.map { "      \(paint($0, nil))\n" }.joined()
            }
            out += "\n"
        }
        if hasOnCall { out += shiftsText(formats) + "\n" }
        if let overrides, !overrides.isEmpty { out += ChangedOverride.text(overrides, formats) + "\n" }
        let affected = changes.reduce(0) { $0 + $1.labels.count }
        out += paint("What that means for alerts: \(affected) of \(count) \(plural(count)) differ", .bold)
        out += changes.isEmpty ? ".\n" : ":\n"
        for change in changes {
            out += "  \(change.labels.count) \(plural(change.labels.count)):\n"
            out += change.lines.map { "      \(paint($0, nil))\n" }.joined()
            let shown = isLong ? change.labels.count : min(Self.maxShown, change.labels.count)
            out += change.labels.prefix(shown).map { "    \(paint("\($0)", .faint))\n" }.joined()
            if shown < change.labels.count {
                out += "    \(paint("and \(change.labels.count - shown) more", .faint))\n"
            }
        }
        return out
    }

    private func shiftsText(_ formats: OutputFormats) -> String {
        let paint = formats.paint
        let count = shifts.reduce(0) { $0 + $1.shifts.count }
        var out = paint("What that means for on-call: \(ChangedShifts.countText(count: count))", .bold)
        out += shifts.isEmpty ? ".\n" : ":\n"
        for changed in shifts {
            out += "  \(paint(changed.receiver, nil)):\n"
            let shown = changed.shifts.prefix(formats.output == .extended ? .max : Self.maxShiftsShown)
            out += shown.map { "      \(paint($0.text(formats), nil))\n" }.joined()
            if shown.count < changed.shifts.count {
                out += "    \(paint("and \(changed.shifts.count - shown.count) more", .faint))\n"
            }
        }
        return out
    }

    private func plural(_ count: Int) -> String { count == 1 ? noun : noun + "s" }

    var json: JSONObject {
        var out = JSONObject()
        out.text("old", old)
        out.text("new", new)
        out.bool("same", isSame)
        out.text("origin", origin.rawValue)
        out.integer("alerts", count)
        out.objects(
            "structure",
            structure.map { entry in
                var one = JSONObject()
                one.text("change", entry.kind.rawValue)
                one.text("what", entry.what)
                one.text("name", entry.name)
                one.texts("details", entry.details)
                return one
            })
        out.objects("turns", shifts.flatMap(\.json))
        if let overrides { out.objects("overrides", overrides.map(\.json)) }
        out.objects(
            "changes",
            changes.map { change in
                var one = JSONObject()
                one.texts("differences", change.lines)
                one.objects(
                    "labels",
                    change.labels.map { set in
                        var labels = JSONObject()
                        labels.map("labels", set.labels.map { ($0.name, $0.value) })
                        return labels
                    })
                return one
            })
        return out
    }
}
