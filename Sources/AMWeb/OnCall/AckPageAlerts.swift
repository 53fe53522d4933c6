internal import AMCore
internal import AMText

/// What the page of a link says about its alerts: what is wrong, where, and what to do about it.
struct AckPageAlerts {
    /// Limit: the alerts above the button, and those on the whole page.
    private static let most = (open: 3, listed: 50)
    /// Limit: a summary, a description or the value of a label. Unit: Unicode scalars.
    private static let longestText = 500

    private let count: Int
    private let listed: [(labels: LabelSet, annotations: LabelSet)]
    private let common: LabelSet
    private let groupLabels: LabelSet
    /// That of all listed alerts; nil: they differ, or have none.
    private let summary: String?

    /// - Parameter groupLabels: The page has shown them already.
    init(_ sent: [SentAlert], groupLabels: LabelSet) {
        self.groupLabels = groupLabels
        count = sent.count
        listed = sent.prefix(Self.most.listed).map { ($0.labels, $0.annotations) }
        common = LabelSet(commonTo: sent.map(\.labels))
        summary = LabelSet(commonTo: listed.map(\.annotations))["summary"]
    }

    var name: String? { common["alertname"] }

    /// Shape: HTML; empty: the alerts have none, or different ones.
    var severity: String { common["severity"].map { "<span>· \(Self.text($0))</span>" } ?? "" }

    /// Stands above the form. Shape: HTML.
    var overview: String {
        let entries = listed.map(entry).filter { !$0.isEmpty }.map { "<div class=\"alert\">\($0)</div>" }
        var html = summary.map { "<p class=\"summary\">\(Self.text($0))</p>" } ?? ""
        html += entries.prefix(Self.most.open).joined()
        if entries.count > Self.most.open {
            let rest = count > listed.count ? "<p>\(count - listed.count) more are not listed.</p>" : ""
            html += "<details><summary>\(count - Self.most.open) more</summary>"
            html += entries.dropFirst(Self.most.open).joined() + rest + "</details>"
        }
        return html + runbooks
    }

    /// Stands below the form. Shape: HTML.
    var otherLabels: String {
        let others = common.labels.filter { groupLabels[$0.name] == nil && $0.name != "alertname" }
        guard !others.isEmpty, count > 1 || Self.description(listed[0].annotations) != nil else { return "" }
        return Self.chips(others)
    }

    static func chips(_ labels: [Label]) -> String {
        "<ul>" + labels.map { "<li>\(text($0.name))=<b>\(text($0.value))</b></li>" }.joined() + "</ul>"
    }

    /// Its own texts, and the labels that tell it from the others unless the texts have their values.
    private func entry(_ alert: (labels: LabelSet, annotations: LabelSet)) -> String {
        let texts = [
            summary == nil ? alert.annotations["summary"] : nil, Self.description(alert.annotations),
        ]
        .compactMap { $0.map { Truncate.runes($0, Self.longestText).text } }
        let isAlone = count == 1 && Self.description(alert.annotations) == nil
        let words = Set(texts.flatMap { $0.split { $0.isWhitespace || ",;()\"'".contains($0) } })
        let telling = alert.labels.labels.filter { label in
            let isOwn = isAlone ? groupLabels[label.name] == nil : common[label.name] == nil
            return isOwn && label.name != "uid" && !words.contains(label.value[...])
        }
        return texts.map { "<p>\(Self.text($0))</p>" }.joined() + (telling.isEmpty ? "" : Self.chips(telling))
    }

    private var runbooks: String {
        var seen = Set<String>()
        let links = listed.compactMap { labels, annotations -> (name: String, url: String)? in
            guard let url = annotations["runbook_url"] ?? annotations["runbook"],
                url.hasPrefix("https://") || url.hasPrefix("http://"), seen.insert(url).inserted
            else { return nil }
            return (labels["alertname"] ?? "", url)
        }
        return links.prefix(Self.most.open).map { name, url in
            let title = links.count > 1 && !name.isEmpty ? "Runbook for " + Self.text(name) : "Runbook"
            return "<a href=\"\(Responses.escapeHTML(url))\" rel=\"noreferrer\">\(title)</a>"
        }.joined()
    }

    private static func description(_ annotations: LabelSet) -> String? {
        [annotations["description"], annotations["message"]].compactMap(\.self).first { !$0.isEmpty }
    }

    private static func text(_ text: String) -> String {
        let line = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return Responses.escapeHTML(VisibleText.line(Truncate.runes(line, longestText).text))
    }
}
