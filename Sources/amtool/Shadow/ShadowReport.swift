import AMClient
import AMText

/// The output of `amtool shadow`: the totals, and then the differences by cause.
struct ShadowReport {
    /// The maximum number of differences per cause in the simple output.
    private static let maxListed = 3
    private static let kinds = [
        "only-theirs": "only they sent", "only-ours": "only we would have sent",
        "other-alerts": "other alerts",
        "would-fail": "ours would have failed",
    ]

    private let shadow: APIShadow
    private let formats: OutputFormats
    /// The URL of the web interface, without a password.
    private let interfaceURL: String

    init(_ shadow: APIShadow, _ formats: OutputFormats, serverURL: String) {
        (self.shadow, self.formats) = (shadow, formats)
        interfaceURL = ((try? APIAddress(serverURL))?.root ?? "") + "/"
    }

    var text: String {
        if formats.output == .json { return OutputFormats.line(shadow.json) }
        let blocks = [[heading], totals, [counts]] + shadow.causes.map(section) + [verdict]
        return blocks.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n")
    }

    private var heading: String {
        let peers = shadow.peerAddresses.isEmpty ? shadow.peers : shadow.peerAddresses
        let span = shadow.comparedSeconds.map { " for \(Self.span(seconds: $0))" } ?? ""
        let text = "Compared\(span) since \(formats.date(shadow.since)), now beside "
        return formats.paint(
            VisibleText.line(text + (peers.isEmpty ? "no peer" : peers.joined(separator: ", "))), .bold)
    }

    /// The totals by receiver. The receiver that would lose the most notifications comes first.
    private var totals: [String] {
        guard !shadow.receivers.isEmpty else { return [] }
        let rows = shadow.receivers.sorted { $0.theirs - $0.ours > $1.theirs - $1.ours }.map { one in
            [one.name.isEmpty ? "(others)" : VisibleText.line(one.name)]
                + [one.theirs, one.ours, one.excused].map(CountTable.grouped)
        }
        return CountTable.lines([["receiver", "they sent", "we would have", "excused"]] + rows)
    }

    private var counts: String {
        let different = shadow.counts.values.reduce(0, +)
        let apart = shadow.causes.filter(\.standsApart).reduce(0) { $0 + $1.count }
        let judged = [(shadow.same, "the same"), (different, "different")]
        let others = [(apart, "apart"), (shadow.pending, "not judged yet")].filter { $0.0 > 0 }
        let text = (judged + others).map { "\(CountTable.grouped($0.0)) \($0.1)" }.joined(separator: ", ")
        return text + "."
    }

    private var verdict: [String] {
        let faults = ShadowVerdict(shadow: shadow).faults
        guard faults.isEmpty else {
            return [formats.paint("Act on these before you switch:", .red)]
                + faults.map { VisibleText.line("  " + $0) }
        }
        return shadow.differences.isEmpty ? [] : ["These differences do not fail the trial."]
    }

    private func section(_ cause: APIShadow.Cause) -> [String] {
        let all = (shadow.differences + shadow.apart).filter { $0.cause == cause.name }
        let listed = all.suffix(formats.output == .simple ? Self.maxListed : .max)
        let count = CountTable.grouped(cause.count) + (cause.standsApart ? ", not counted" : "")
        let title = VisibleText.line("\(cause.heading) (\(count)):")
        var lines = [formats.paint(title, ShadowVerdict(shadow: shadow).failsTrial(cause) ? .red : nil)]
        if cause.count > listed.count {
            let hint = all.count > listed.count ? "; -o extended lists more" : ""
            lines.append("  (\(CountTable.grouped(cause.count - listed.count)) earlier\(hint))")
        }
        return lines + listed.flatMap(self.lines)
    }

    private func lines(_ one: APIShadow.Difference) -> [String] {
        let key = one.groupKey
        let labels = key.ranges(of: "}:{").last.map { String(key[$0.lowerBound...].dropFirst(2)) } ?? key
        var details = [one.alert.isEmpty ? "an alert of the group \(labels)" : one.alert, one.reason]
        if formats.output == .extended { details.append("group key \(key)") }
        if !one.fingerprint.isEmpty { details.append("\(interfaceURL)#/alert/\(one.fingerprint)") }
        let first =
            "  \(formats.date(one.time))  \(one.receiver)/\(one.integration)  \(Self.kinds[one.kind] ?? one.kind)"
        return ([first] + details.map { "    " + $0 }).map(VisibleText.line)
    }

    /// Formats a duration such as `7 days`, in the largest unit of which it has at least two.
    private static func span(seconds: Int) -> String {
        let units: [(name: String, seconds: Int)] = [("days", 86_400), ("hours", 3_600), ("minutes", 60)]
        guard let unit = units.first(where: { seconds >= 2 * $0.seconds }) else {
            return seconds == 1 ? "1 second" : "\(seconds) seconds"
        }
        return "\(seconds / unit.seconds) \(unit.name)"
    }
}
