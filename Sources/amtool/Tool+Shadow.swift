import AMClient
import AMText

// `amtool shadow`.
extension Tool {
    /// Exits with 1 if there is a difference, and with 2 if there is no result.
    func showShadow() async throws(ToolError) {
        let client = try await client()
        let shadow: APIShadow
        do throws(ClientError) {
            shadow = try await client.shadow()
        } catch {
            guard error.kind == .refused(status: 404) else { throw ToolError(error.description, code: 2) }
            throw ToolError(
                "the server at this URL is no shadow: give the URL of an AMServer that runs with --shadow",
                code: 2)
        }
        let now = system.now()
        write(formats.text(shadow, at: now), isPainted: true)
        if let end = shadow.warmUpEndsAt {
            if end.moment > now {
                warn("Warning: nothing is compared until the warm-up ends at \(formats.date(end)).")
            }
        } else {
            warn("Warning: the shadow reaches no peer, so it compares nothing. Check its --cluster.peer.")
        }
        if !shadow.differences.isEmpty { throw ToolError("", hasBlankLine: false) }
    }
}

extension OutputFormats {
    /// The differences of one kind that the simple output lists.
    private static let mostListed = 10
    private static let headings = [
        "only-theirs": "only they sent", "only-ours": "only we would have sent",
        "other-alerts": "had other alerts", "would-fail": "of ours would have failed",
    ]

    fileprivate func text(_ shadow: APIShadow, at now: Timestamp) -> String {
        if output == .json { return Self.line(shadow.json) }
        let width = Self.number(max(shadow.same, shadow.pending, shadow.counts.values.max() ?? 0)).count
        func line(_ count: Int, _ words: String) -> String {
            String(repeating: " ", count: width - min(width, Self.number(count).count))
                + "\(Self.number(count)) \(words)"
        }
        let peers = shadow.peers.isEmpty ? "no peer" : shadow.peers.joined(separator: ", ")
        var lines = [
            paint(VisibleText.line("\(Self.age(now - shadow.since.moment)) beside \(peers)"), .bold),
            line(shadow.same, shadow.same == 1 ? "notification is the same." : "notifications are the same."),
        ]
        for kind in APIShadow.kinds {
            let count = shadow.counts[kind] ?? 0
            let heading = line(count, Self.headings[kind] ?? kind)
            lines.append(count == 0 ? heading + "." : paint(heading + ":", .red))
            let listed = shadow.differences.filter { $0.kind == kind }.suffix(
                output == .simple ? Self.mostListed : .max)
            let indent = String(repeating: " ", count: width + 3)
            if count > listed.count {
                let hint = output == .simple ? "; -o extended lists more" : ""
                lines.append(indent + "(\(Self.number(count - listed.count)) earlier\(hint))")
            }
            lines += listed.map { indent + text($0) }
        }
        if shadow.pending > 0 { lines.append(line(shadow.pending, "not judged yet.")) }
        return lines.joined(separator: "\n") + "\n"
    }

    private func text(_ difference: APIShadow.Difference) -> String {
        let key = difference.groupKey
        let labels = key.ranges(of: "}:{").last.map { String(key[$0.lowerBound...].dropFirst(2)) } ?? key
        let columns = [
            date(difference.time), "\(difference.receiver)/\(difference.integration)",
            output == .simple ? labels : key, difference.reason,
        ]
        return columns.map(VisibleText.line).joined(separator: "  ")
    }

    /// `1,412`.
    private static func number(_ count: Int) -> String {
        guard count >= 1000 else { return String(count) }
        return number(count / 1000) + "," + String(1000 + count % 1000).dropFirst()
    }

    /// `7 days`: in the largest unit of which there are two.
    private static func age(_ span: GoDuration) -> String {
        let seconds = max(0, span.nanoseconds / 1_000_000_000)
        let units: [(name: String, seconds: Int64)] = [("days", 86_400), ("hours", 3_600), ("minutes", 60)]
        guard let unit = units.first(where: { seconds >= 2 * $0.seconds }) else {
            return seconds == 1 ? "1 second" : "\(seconds) seconds"
        }
        return "\(seconds / unit.seconds) \(unit.name)"
    }
}

extension ToolOptions {
    static var shadow: ToolCommand {
        leaf(
            "shadow",
            "Show where a server that runs with --shadow differs from its cluster. Exit with 1 if it does.")
    }
}
