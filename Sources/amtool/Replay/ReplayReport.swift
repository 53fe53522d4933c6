import AMClient
import AMCore
import AMText

/// The result of playing the history through two configurations.
struct ReplayReport {
    /// The maximum number of alerts that the short text shows.
    private static let maxShown = 3
    private static let assumptions = [
        "every delivery succeeds", "silences and acknowledgements come when they came",
        "older alerts count as notified", "heartbeats are off",
    ]

    private let inputs: ReplayInputs
    /// The name of the export, or nil if the history came from the server.
    private let file: String?
    /// Why the result may be wrong.
    private let warnings: [String]
    /// The notification counts of the receivers that were notified, sorted by name.
    private let receivers: [(name: String, before: Int, after: Int)]
    /// The alerts that notified somebody before and nobody after. Sorted by their text.
    private let unnotified: [LabelSet]

    /// - Parameter wanted: What `--replay` has asked for.
    init(
        _ inputs: ReplayInputs, of past: RecordedPast, before: ReplayRun, after: ReplayRun,
        file: String?, wanted: GoDuration?
    ) {
        (self.inputs, self.file) = (inputs, file)
        warnings = Self.warnings(inputs, past, wanted: wanted)
        receivers = Set(before.notifications.keys).union(after.notifications.keys).sorted().map {
            ($0, before.notifications[$0] ?? 0, after.notifications[$0] ?? 0)
        }
        unnotified = before.notified.subtracting(after.notified).compactMap { past.labels[$0] }
            .map { (text: "\($0)", labels: $0) }.sorted { $0.text < $1.text }.map(\.labels)
    }

    private static func warnings(_ inputs: ReplayInputs, _ past: RecordedPast, wanted: GoDuration?)
        -> [String]
    {
        var found: [String] = []
        if let wanted, wanted > inputs.window.upperBound - inputs.window.lowerBound {
            found.append("The history does not reach back \(durationText(wanted)).")
        }
        let lacking = [
            (inputs.missing.alerts, "notified alert"), (inputs.missing.silences, "muting silence"),
        ]
        found += lacking.filter { $0.0 > 0 }.map { "Left out for lack of records: \(counted($0.0, $0.1))." }
        if !past.unknownKinds.isEmpty {
            let kinds = past.unknownKinds.sorted().prefix(maxShown).map { Quote.quote($0) }
            found.append("Left out: records of unknown kinds, such as \(kinds.joined(separator: ", ")).")
        }
        if past.alteredAlerts > 0 {
            found.append("The labels do not fit the fingerprint in \(counted(past.alteredAlerts, "record")).")
        }
        return found
    }

    /// For `--fail-on-unnotified`.
    /// - Throws: With exit code 1 if an alert would no longer notify anybody, and 2 if the replay is
    ///   inconclusive.
    func checkAsGate() throws(ToolError) {
        if let doubt = warnings.first ?? (inputs.alerts.isEmpty ? "No alert fired in this time." : nil) {
            throw ToolError("the replay proves nothing. \(doubt)", hasBlankLine: false, code: 2)
        }
        if !unnotified.isEmpty { throw ToolError("", hasBlankLine: false, code: 1) }
    }

    var json: JSONObject {
        var out = JSONObject()
        out.integer("alerts", inputs.alerts.count)
        out.objects(
            "receivers",
            receivers.map { receiver in
                var one = JSONObject()
                one.text("name", receiver.name)
                one.integer("before", receiver.before)
                one.integer("after", receiver.after)
                return one
            })
        out.objects(
            "unnotified", unnotified.map { JSONObject(sorting: $0.labels.map { ($0.name, $0.value) }) })
        out.integer("incidents", inputs.incidentCount)
        out.integer("silences", inputs.silenceCount)
        out.integer("recorded", inputs.recordedNotifications)
        out.text("from", inputs.window.lowerBound.apiText())
        out.text("to", inputs.window.upperBound.apiText())
        out.texts("assumptions", Self.assumptions)
        out.texts("warnings", warnings)
        return out
    }

    /// The extended output shows all alerts.
    func text(_ formats: OutputFormats, in zone: Zone) -> String {
        let (paint, window) = (formats.paint, inputs.window)
        let played =
            "The last \(Self.durationText(window.upperBound - window.lowerBound))\(file.map { " of \($0)" } ?? "")"
        let counts =
            "\(Self.counted(inputs.alerts.count, "alert")), \(Self.counted(inputs.silenceCount, "silence"))"
        var lines = [paint("\(played) again (\(counts)):", .bold)]
        lines += (table(paint) + unnotifiedLines(formats)).map { "  " + $0 }
        let (from, to) = (APITime(window.lowerBound), APITime(window.upperBound))
        var notes = ["Played the history from \(formats.date(from, zone)) to \(formats.date(to, zone))."]
        if inputs.recordedNotifications > 0 {
            let before = CountTable.grouped(receivers.reduce(0) { $0 + $1.before })
            let recorded = Self.counted(inputs.recordedNotifications, "notification")
            notes.append("It has \(recorded), and the old file makes \(before).")
        }
        notes.append("Assumed: \(Self.assumptions.joined(separator: "; ")).")
        lines += [""] + warnings.map { paint($0, .yellow) } + notes.map { paint($0, .faint) }
        return lines.map { $0 + "\n" }.joined()
    }

    private func table(_ paint: TerminalStyle) -> [String] {
        guard !receivers.isEmpty else { return ["Nobody is notified, before or after."] }
        let rows =
            [["receiver", "before", "after"]]
            + receivers.map {
                [VisibleText.line($0.name), CountTable.grouped($0.before), CountTable.grouped($0.after)]
            }
        return CountTable.lines(rows).enumerated().map { index, line in
            paint(line, index > 0 && rows[index][1] != rows[index][2] ? .yellow : nil)
        }
    }

    private func unnotifiedLines(_ formats: OutputFormats) -> [String] {
        guard !unnotified.isEmpty else { return [] }
        let shown = unnotified.prefix(formats.output == .extended ? .max : Self.maxShown)
        let rest = unnotified.count - shown.count
        return [
            formats.paint("\(Self.counted(unnotified.count, "alert")) would notify nobody any more:", .red)
        ]
            + shown.map { "  " + formats.paint("\($0)", nil) }
            + (rest > 0 ? ["  " + formats.paint("and \(CountTable.grouped(rest)) more", .faint)] : [])
    }

    /// `7 days`, `36 hours`: rounded to the largest unit of which it has at least two.
    private static func durationText(_ span: GoDuration) -> String {
        let units: [(name: String, seconds: Double)] = [("day", 86_400), ("hour", 3600), ("minute", 60)]
        let unit = units.first { span.inSeconds >= 2 * $0.seconds } ?? ("second", 1)
        return counted(Int(span.inSeconds / unit.seconds + 0.5), unit.name)
    }

    private static func counted(_ count: Int, _ noun: String) -> String {
        "\(CountTable.grouped(count)) \(noun)\(count == 1 ? "" : "s")"
    }
}
