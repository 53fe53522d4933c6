internal import AMText

/// Summarises a set of alerts for SMS, calls and the web page of an acknowledgement link.
///
/// It groups the alerts into *kinds* by state, name and severity, and sorts the kinds: unacknowledged ones
/// first, then by severity, then those that are new to the receiver, and then those with the fewest alerts,
/// so that a single alert is not hidden behind forty alerts of another name.
package struct PageSummary: Sendable {
    package enum State: Sendable, Comparable, Hashable, CaseIterable {
        case firing, acknowledged, silenced, resolved
    }

    /// The alerts that have one state, name and severity.
    package struct Kind: Sendable {
        package let state: State
        /// The `alertname`, or empty if the alerts have none.
        package let name: String
        package let severity: String
        /// Never empty. Alerts that are new to the receiver come first, and then the most recently started.
        package fileprivate(set) var alerts: [NotifiedAlert] = []
    }

    /// The maximum length of a name or a severity in a list, in Unicode scalars.
    private static let maxNameLength = 60

    /// The most urgent comes first.
    package let kinds: [Kind]

    /// An alert that is given twice counts once. Manual pages lose their borrowed labels.
    package init(_ alerts: [NotifiedAlert]) {
        var kinds: [Kind] = []
        var indexes: [State: [[String]: Int]] = [:]
        var counted = Set<LabelSet>()
        let shown = alerts.map(\.withoutBorrowedLabels)
        for alert in shown.sorted(by: { $0.isNew == $1.isNew ? $0.startsAt > $1.startsAt : $0.isNew }) {
            let labels = alert.labels
            guard counted.insert(labels).inserted else { continue }
            let kind = Kind(
                state: alert.state, name: labels["alertname"] ?? "", severity: labels["severity"] ?? "")
            let index = indexes[kind.state]?[[kind.name, kind.severity]] ?? kinds.count
            if index == kinds.count {
                indexes[kind.state, default: [:]][[kind.name, kind.severity]] = index
                kinds.append(kind)
            }
            kinds[index].alerts.append(alert)
        }
        self.kinds = kinds.map { (kind: $0, rank: $0.rank) }.sorted { $0.rank < $1.rank }.map(\.kind)
    }

    /// The most urgent alert, which the message describes in detail.
    package var lead: NotifiedAlert? { kinds.first?.alerts.first }

    /// The kinds, each split into its new firing alerts and the alerts that the receiver already knows.
    package var kindsSplitIntoNewAndKnown: [Kind] {
        kinds.flatMap { kind -> [Kind] in
            guard kind.isNew, let firstKnown = kind.alerts.firstIndex(where: { !$0.isNew }) else {
                return [kind]
            }
            var (new, known) = (kind, kind)
            new.alerts.removeSubrange(firstKnown...)
            known.alerts.removeFirst(firstKnown)
            return [new, known]
        }
    }

    /// Whether all alerts have the same name and severity.
    package var hasOneTitle: Bool {
        kinds.allSatisfy { $0.name == kinds[0].name && $0.severity == kinds[0].severity }
    }

    /// The maximum number of items that a list names. The rest are only counted.
    package static let maxNamed = 3

    /// Formats the first items of a list, as in `db1, db2, db3 and 17 more`.
    static func list(_ names: [String], of count: Int) -> String {
        let named = names.prefix(maxNamed)
        return named.joined(separator: ", ") + (count > named.count ? " and \(count - named.count) more" : "")
    }

    /// The labels that all alerts have.
    package var sharedLabels: LabelSet { LabelSet(commonTo: kinds.flatMap(\.alerts).map(\.labels)) }

    /// Puts a string on one line and truncates it to `limit` Unicode scalars. A truncated string ends with
    /// three dots, because `…` is not in the SMS alphabet and would double the price. A URL is kept whole or
    /// omitted.
    /// - Parameter urlAllowance: How many scalars of URLs do not count toward the limit.
    package static func line(_ text: String, limit: Int = maxNameLength, urlAllowance: Int = 0) -> String {
        // Read only the start of a huge string. If the cut falls inside a word, read on for up to `length`
        // more scalars: a URL is then either complete, or so long that it is omitted.
        let (scalars, length) = (text.unicodeScalars, 8 * limit + urlAllowance)
        let lastWord = scalars.dropFirst(length).prefix(length).prefix { !$0.properties.isWhitespace }
        let words = (String(scalars.prefix(length)) + String(lastWord)).split(whereSeparator: \.isWhitespace)
        let start = TextURLs.prefix(words.joined(separator: " "), limit: limit, urlAllowance: urlAllowance)
        return start.text + (start.isCut ? "..." : "")
    }

    /// The first line that is not blank. The rest is dropped because many published alerting rules continue
    /// their description with a dump of all labels.
    package static func firstLine(_ text: String) -> String {
        String(text.drop(while: \.isWhitespace).prefix { !$0.isNewline })
    }

    /// The first line, followed by three dots if the text goes on. Lines of the form `NAME = …` do not count,
    /// because they continue no sentence.
    package static func markedFirstLine(_ text: String) -> String {
        let rest = text.drop(while: \.isWhitespace).drop { !$0.isNewline }
        let goesOn = rest.split(whereSeparator: \.isNewline).contains { line in
            let words = line.split(maxSplits: 2, whereSeparator: \.isWhitespace)
            return !words.isEmpty && words.dropFirst().first != "="
        }
        var first = firstLine(text)
        guard goesOn else { return first }
        while let last = first.last, last == "." || last.isWhitespace { first.removeLast() }
        // A phone would take the dots for a part of the URL.
        return first + (TextURLs.split(first).last?.isURL == true ? " ..." : "...")
    }

    /// Removes a final full stop, but not the three dots that mark a cut.
    package static func withoutFullStop(_ text: String) -> String {
        text.hasSuffix(".") && !text.hasSuffix("...") ? String(text.dropLast()) : text
    }
}

extension PageSummary.Kind {
    package var isNew: Bool { state == .firing && alerts[0].isNew }

    /// For example `PodDown (warning)`.
    package var title: String {
        (name.isEmpty ? "Unnamed" : PageSummary.line(name))
            + (severity.isEmpty ? "" : " (\(PageSummary.line(severity)))")
    }

    /// For example `40 PodDown (warning)`; one alert has no number.
    package var countedTitle: String { alerts.count == 1 ? title : "\(alerts.count) \(title)" }

    /// The sort key. In a tie the older alert comes first, because it is usually the cause of an alert storm.
    fileprivate var rank: (PageSummary.State, Severity, Int, Int, Timestamp, String) {
        (state, Severity(severity), alerts[0].isNew ? 0 : 1, alerts.count, alerts[0].startsAt, name)
    }
}

extension NotifiedAlert {
    package var state: PageSummary.State {
        isResolved ? .resolved : silence != nil ? .silenced : acknowledgedBy.isEmpty ? .firing : .acknowledged
    }

    /// The annotation that says most briefly what is wrong, or empty if it has none.
    package var headline: String {
        let all = annotations
        return ["summary", "description", "message"].compactMap { all[$0] }.first { !$0.isEmpty } ?? ""
    }
}
