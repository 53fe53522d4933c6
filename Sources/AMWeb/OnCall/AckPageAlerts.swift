internal import AMCore
internal import AMText

/// Renders the alerts on the web page behind an acknowledgement link: what is wrong, where, and what to do
/// about it. Alerts with the same name, severity and state are shown together, as one *kind*. A kind's
/// alerts are either all unconfirmed, or none is.
struct AckPageAlerts {
    /// How much the page shows.
    /// - `counted`: the lines of the overview above the form, one per kind.
    /// - `kinds`: the kinds that are listed below the form.
    /// - `open`: the alerts per kind that are visible without expanding the list.
    /// - `listed`: the alerts in total, divided evenly among the kinds. Each kind lists at least one.
    private static let limits = (counted: 5, kinds: 200, open: 3, listed: 50)
    /// The maximum length of a summary, a description or the value of a label, in Unicode scalars.
    private static let maxTextLength = 500

    private let page: PageSummary
    /// The most urgent comes first.
    private let kinds: [PageSummary.Kind]
    /// The same, with the new alerts of each kind apart from the known ones.
    private let splitKinds: [PageSummary.Kind]
    private let groupLabels: LabelSet
    private let resolvable: Set<Fingerprint>
    private let unconfirmed: [Fingerprint: GoDuration]
    private let pageLabels: LabelSet
    private let externalURL: String

    /// - Parameters:
    ///   - groupLabels: Labels that the page already shows elsewhere.
    ///   - unconfirmed: The time left for each unconfirmed alert.
    ///   - externalURL: The URL of the web interface.
    init(
        _ sent: [NotifiedAlert], groupLabels: LabelSet, resolvable: Set<Fingerprint>,
        unconfirmed: [Fingerprint: GoDuration], externalURL: String
    ) {
        (page, self.groupLabels) = (PageSummary(sent), groupLabels)
        (self.resolvable, self.unconfirmed) = (resolvable, unconfirmed)
        (pageLabels, self.externalURL) = (page.sharedLabels, externalURL)
        let halves: [PageSummary] =
            unconfirmed.isEmpty
            ? [page]
            : [false, true].map { wanted in
                PageSummary(sent.filter { (unconfirmed[$0.fingerprint] != nil) == wanted })
            }
        // The sort is stable, so within a severity the unconfirmed kinds follow the firing ones.
        func merged(_ kinds: [PageSummary.Kind]) -> [PageSummary.Kind] {
            kinds.sorted { ($0.state, Severity($0.severity)) < ($1.state, Severity($1.severity)) }
        }
        kinds = merged(halves.flatMap(\.kinds))
        splitKinds = merged(halves.flatMap(\.kindsSplitIntoNewAndKnown))
    }

    private func isUnconfirmed(_ kind: PageSummary.Kind) -> Bool {
        unconfirmed[kind.alerts[0].fingerprint] != nil
    }

    /// What "unconfirmed" means for so many alerts, of which the last resolves after `timeLeft`.
    static func noLongerSent(_ count: Int = 1, resolvingIn timeLeft: GoDuration) -> String {
        let time: String = AckNotice.written(timeLeft)
        return count == 1
            ? "No longer sent. Resolves in \(time) unless it is sent again."
            : "No longer sent. They resolve within \(time) unless they are sent again."
    }

    /// The name of the most urgent alert.
    var name: String? { kinds.first?.alerts[0].labels["alertname"] }

    /// The severity of the most urgent alert, as HTML.
    var severity: String {
        kinds.first?.alerts[0].labels["severity"].map { "<span>· \(Self.text(PageSummary.line($0)))</span>" }
            ?? ""
    }

    /// The HTML above the form: the headline of the most urgent alert, and an overview of all alerts.
    var summary: String {
        guard let lead = kinds.first?.alerts[0] else { return "" }
        let headline =
            lead.headline.isEmpty ? "" : "<p class=\"summary\">\(Self.linkedText(lead.headline))</p>"
        let all = splitKinds
        let named = all.prefix(Self.limits.counted - (all.count > Self.limits.counted ? 1 : 0))
        let lines = named.map { kind in
            let short = AlertLocation(of: kind, among: all, pageLabels: pageLabels)
            // The line normally has only the main labels that say where the alerts fire. If it is the only
            // line, there is space for the remaining labels too. Otherwise they appear only below the form.
            let targets = Set(
                kind.alerts.prefix { $0.labels.isManualPage }.compactMap { $0.labels[ManualPage.targetLabel] }
            )
            let location =
                targets.isEmpty
                ? short.showing(all.count == 1 ? short.furtherLabels : []).phrase
                : "for " + targets.sorted().joined(separator: ", ")
            let state: String =
                isUnconfirmed(kind)
                ? (kind.state == .firing ? "unconfirmed" : "acknowledged, unconfirmed")
                : kind.state != .firing ? "acknowledged" : kind.isNew ? "new" : "firing"
            let marksNews = kind.isNew && !all.allSatisfy(\.isNew)
            let what =
                page.hasOneTitle
                ? "<b>\(kind.alerts.count)</b> \(state)" : title(kind) + (marksNews ? ", new" : "")
            let parts = [all.count == 1 ? "" : what, AckPage.text(location)].filter { !$0.isEmpty }
            return "<p>\(parts.joined(separator: ": "))</p>"
        }
        return headline + "<div class=\"counts\">"
            + lines.joined() + Self.count(all.dropFirst(named.count)) + "</div>"
    }

    /// The HTML below the form: each kind with its alerts.
    var details: String {
        kinds.prefix(Self.limits.kinds).map { kind in
            (kinds.count > 1 ? "<h2>\(title(kind))</h2>" : "") + section(kind)
        }.joined() + Self.count(kinds.dropFirst(Self.limits.kinds))
    }

    private func title(_ kind: PageSummary.Kind) -> String {
        "<b>\(kind.alerts.count)</b> \(Self.text(kind.title))"
            + (kind.state == kinds[0].state ? "" : ", acknowledged")
            + (isUnconfirmed(kind) ? ", unconfirmed" : "")
    }

    private static func count(_ rest: ArraySlice<PageSummary.Kind>) -> String {
        let alerts = rest.reduce(0) { $0 + $1.alerts.count }
        return alerts == 0 ? "" : "<p>and <b>\(alerts)</b> of other kinds</p>"
    }

    private func section(_ kind: PageSummary.Kind) -> String {
        let alerts = kind.alerts
        let listed = alerts.prefix(max(1, Self.limits.listed / kinds.count))
        let common = LabelSet(commonTo: alerts.map(\.labels))
        let summary = LabelSet(commonTo: listed.map(\.annotations))["summary"]
        let order = LabelOrder(of: listed.map(\.labels), shared: pageLabels).names
        let own = order.filter { common[$0] == nil }
        let entries = listed.map { row($0, entry($0, labels: own, hasSummary: summary == nil)) }
        // If there is only one kind and its summary is short, the top of the page shows it in full, so it is
        // not repeated here.
        let isShown = kinds.count == 1 && summary?.count ?? 0 <= 90
        var html = summary.map { isShown ? "" : "<p>\(Self.linkedText($0))</p>" } ?? ""
        html += entries.prefix(Self.limits.open).joined()
        let rest =
            alerts.count > listed.count ? "<p>\(alerts.count - listed.count) more are not listed.</p>" : ""
        if entries.count > Self.limits.open {
            html += "<details><summary>\(alerts.count - Self.limits.open) more</summary>"
            html += entries.dropFirst(Self.limits.open).joined() + rest + "</details>"
        } else {
            html += rest
        }
        let shared = Self.labels(order.filter { groupLabels[$0] == nil }, of: common)
        return html + Self.runbooks(listed) + Self.chips(shared)
    }

    /// An alert with its button. This page needs no login, so it links to the web interface instead of
    /// revealing the generator URL.
    private func row(_ alert: NotifiedAlert, _ entry: String) -> String {
        let button =
            resolvable.contains(alert.fingerprint)
            ? "<a href=\"?resolve=\(alert.fingerprint)\">Resolve</a>" : ""
        var html = entry
        let timeLeft: GoDuration? = unconfirmed[alert.fingerprint]
        if let timeLeft { html += "<p><b>Unconfirmed.</b> \(Self.noLongerSent(resolvingIn: timeLeft))</p>" }
        html += Self.link(to: "\(externalURL)/#/alert/\(alert.fingerprint)", "Open in the web interface")
        return
            "<div class=\"alert\(timeLeft == nil ? "" : " unconfirmed")\"><div>\(html)</div>\(button)</div>"
    }

    /// The HTML of one alert with all its labels.
    static func alertWithAllLabels(_ alert: NotifiedAlert) -> String {
        let visible = chips(alert.labels.withoutBorrowed.labels.filter { !LabelOrder.isHidden($0.name) })
        return "<div class=\"alert\"><div><p>\(linkedText(alert.headline))</p>\(visible)</div></div>"
    }

    static func chips(_ labels: [Label]) -> String {
        "<ul>" + labels.map { "<li>\(text($0.name))=<b>\(text($0.value))</b></li>" }.joined() + "</ul>"
    }

    /// The HTML of an alert's summary and description, and of the labels that distinguish it from the other
    /// alerts. Labels whose values already appear in the text are omitted.
    private func entry(_ alert: NotifiedAlert, labels names: [String], hasSummary: Bool) -> String {
        let texts = [hasSummary ? alert.annotations["summary"] : nil, Self.description(alert.annotations)]
            .compactMap(\.self)
        let shown = texts.map(Self.line).joined(separator: " ")
        let distinguishing = Self.labels(names, of: alert.labels).filter {
            !LabelOrder.text(shown, contains: $0)
        }
        return texts.map { "<p>\(Self.linkedText($0))</p>" }.joined()
            + (distinguishing.isEmpty ? "" : Self.chips(distinguishing))
    }

    private static func labels(_ names: [String], of labels: LabelSet) -> [Label] {
        names.compactMap { name in labels[name].map { Label(name, $0) } }
    }

    private static func runbooks(_ alerts: ArraySlice<NotifiedAlert>) -> String {
        var seen = Set<String>()
        return alerts.compactMap { $0.annotations["runbook_url"] ?? $0.annotations["runbook"] }
            .filter { ($0.hasPrefix("https://") || $0.hasPrefix("http://")) && seen.insert($0).inserted }
            .prefix(limits.open).map { link(to: $0, "Runbook") }.joined()
    }

    static func link(to url: String, _ html: String) -> String {
        "<a href=\"\(Responses.escapeHTML(url))\" rel=\"noreferrer\">\(html)</a>"
    }

    private static func description(_ annotations: LabelSet) -> String? {
        [annotations["description"], annotations["message"]].compactMap(\.self).first { !$0.isEmpty }
    }

    private static func line(_ text: String) -> String {
        PageSummary.line(text, limit: maxTextLength, urlAllowance: TextURLs.allowance)
    }

    private static func text(_ text: String) -> String { AckPage.text(line(text)) }

    /// An annotation as HTML, with its URLs as links.
    private static func linkedText(_ text: String) -> String {
        TextURLs.split(line(text)).map { $1 ? link(to: $0, AckPage.text($0)) : AckPage.text($0) }.joined()
    }
}
