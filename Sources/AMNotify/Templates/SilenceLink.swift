internal import AMModel
internal import AMText

/// The value of `.SilenceURL`.
enum SilenceLink {
    /// In bytes. Chats and mail clients reject or cut longer links.
    private static let maxSize: Int = 2_000

    /// Returns the URL of the form for a new silence on these alerts. If their names and severities do not fit, it
    /// leads to the list of alerts instead, because a silence without them would mute others too.
    static func url(for alerts: [LabelSet], below externalURL: String) -> String {
        let selector: SharedSelector = SharedSelector(alerts)
        var matchers = selector.matchers
        // As the only matcher, the severities would select every warning.
        if !matchers.isEmpty, let pattern = severityPattern(of: alerts) {
            matchers.append(("severity", .regexp, pattern))
        }
        let form: String = "\(externalURL)/#/silences/new?filter=\(filter(of: matchers))"
        let shared = matchers.filter { $0.op == .equal }
        if shared.count == matchers.count || form.utf8.count <= maxSize { return form }
        return "\(externalURL)/#/alerts?filter=\(filter(of: shared))"
    }

    /// A warning and its critical stage often have one name, so the names alone would also mute the later page.
    /// `model/silence-scope.js` of the web interface has the same rule.
    /// - Returns: A regular expression for `severity`, or nil if the alerts agree in it or one is critical.
    private static func severityPattern(of alerts: [LabelSet]) -> String? {
        var listed: Set<ByteKey> = []
        let values = alerts.map { $0["severity"] ?? "" }.filter { listed.insert(ByteKey($0)).inserted }
        guard values.count > 1, !values.contains(where: { Severity($0) == .critical }) else { return nil }
        return values.sorted().map(Regexp.quoteMeta).joined(separator: "|")
    }

    private static func filter(of matchers: [(name: String, op: MatchOperator, value: String)]) -> String {
        let texts: [String] = matchers.map { Matcher.text(name: $0.name, op: $0.op, value: $0.value) }
        // Not every parser decodes `+` in a URL fragment as a space.
        return URLEscape.queryComponent("{\(texts.joined(separator: ","))}").replacing("+", with: "%20")
    }
}
