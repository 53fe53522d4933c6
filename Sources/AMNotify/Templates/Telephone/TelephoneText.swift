internal import AMModel

/// A `PageSummary` in sentences: what is wrong with the most urgent kind of alerts and where, and then the names and
/// places of the others. It has no line for each alert: a text message is billed by its length, and nobody listens to
/// a list at night.
struct TelephoneText {
    private typealias Kind = PageSummary.Kind

    /// The maximum length of the first text, and each further text or value. Unit: Unicode scalars.
    private static let longest = (first: 300, other: 100)
    /// So many kinds of one state are named, and the others are counted.
    private static let mostKinds = 8
    /// When the places of the other kinds have taken so many characters, the less urgent ones only have their counts.
    private static let roomForPlaces = (written: 450, spoken: 300)
    /// The max number of further labels that are tried for a text message. Fewer than that fill it.
    private static let maxFurtherLabels = 100

    private let kinds: [Kind]
    private let hasOneTitle: Bool
    private let groupLabels: LabelSet
    private let reason: NotifyReason
    private let isSpoken: Bool
    /// How long the leading alert has been firing, or nil if it is new.
    private let age: String?
    /// The kind that is described. An overview has none.
    private let lead: Kind?
    /// The texts of the leading kind's named alerts.
    private var leadTexts: [String] = []
    /// The indices of the other kinds: the new ones, and then those of each state.
    private var sections: [[Int]] = []
    /// By the index of the kind. Nil if the kind only has its name or is counted.
    private var places: [AlertPlaces?] = []

    /// - Parameter isOverview: Whether to list the names and places of all alerts, without their texts.
    init(
        _ alerts: [NotifiedAlert], groupLabels: LabelSet, reason: NotifyReason = .unknown, isSpoken: Bool,
        age: AlertAge? = nil, isOverview: Bool = false
    ) {
        let summary = PageSummary(alerts)
        let kinds = summary.kindsByNews
        (self.kinds, hasOneTitle, lead) = (
            kinds, summary.hasOneTitle && !isOverview, isOverview ? nil : kinds.first
        )
        (self.groupLabels, self.reason, self.isSpoken) = (groupLabels, reason, isSpoken)
        self.age = summary.lead.flatMap { age?.words(for: $0) }
        let others = kinds.indices.dropFirst(isOverview ? 0 : 1)
        let byState = PageSummary.State.allCases.map { state in
            others.filter { kinds[$0].state == state && !kinds[$0].isNew }
        }
        sections = ([others.filter { kinds[$0].isNew }] + byState).filter { !$0.isEmpty }
        choosePlaces(pageLabels: summary.sharedLabels)
    }

    /// Written, it follows a subject with the group's labels and the common name, and has all labels. Spoken, it
    /// begins with what the subject has.
    var text: String {
        guard !isSpoken else { return shortText }
        var whole = self
        whole.places = places.map { $0.map { $0.showing($0.furtherLabels) } }
        return whole.shortText
    }

    /// The text with as many further labels as fit. The kinds take turns, so that each gets its first labels.
    func text(fitting fits: (String) -> Bool) -> String {
        let further = places.enumerated().flatMap { kind, places in
            (places?.furtherLabels ?? []).enumerated().map { (rank: $0, kind: kind, name: $1) }
        }
        var filled = self
        for label in further.sorted(by: { $0 < $1 }).prefix(Self.maxFurtherLabels) {
            var longer = filled
            longer.places[label.kind] = filled.places[label.kind]?.showing([label.name])
            if fits(longer.shortText) { filled = longer }
        }
        return filled.shortText
    }

    /// The text without further labels: names, states and what tells the alerts apart.
    var shortText: String {
        guard let lead else { return finish(lists(hasTitles: true).map(\.text)) }
        let isChangeFirst = changedState != lead.state && kinds.contains { $0.state == changedState }
        let others = lists(hasTitles: !hasOneTitle || isSpoken && isChangeFirst)
        let what = describe(lead)
        let name =
            isSpoken ? heading(lead) : hasOneTitle ? "" : lead.countedTitle + (what.isEmpty ? "." : ":")
        let description = Self.join([name, what])
        let word =
            isChangeFirst
            ? "Still \(lead.state.word.lowercased()):" : marksLeadAsNew && !isSpoken ? "New:" : ""
        let first = others.filter { isChangeFirst && $0.state == changedState }.map(\.text)
        let rest = others.map(\.text).filter { !first.contains($0) }
        return finish(first + (description.isEmpty ? [] : [word, description]) + rest)
    }

    /// Whether some alerts are new and others are not.
    private var marksNews: Bool { kinds.contains(where: \.isNew) && !kinds.allSatisfy(\.isNew) }

    /// An alert whose acknowledgement has ended is news to the receiver, but the page gives its age instead.
    private var marksLeadAsNew: Bool { marksNews && lead?.isNew == true && age == nil }

    private mutating func choosePlaces(pageLabels: LabelSet) {
        places = kinds.map { _ in nil }
        var known = LabelSet()
        if let lead {
            let text = texts(of: lead)
            leadTexts = Self.distinct(lead.alerts.prefix(PageSummary.mostNamed).map(text))
            // The labels of a manual page only serve its routing, and say nothing about what is broken.
            if !lead.alerts[0].labels.isManualPage {
                places[0] = AlertPlaces(
                    of: lead, among: kinds, pageLabels: pageLabels, known: groupLabels, isSpoken: isSpoken,
                    text: text)
            }
            known = LabelSet(pageLabels.labels + groupLabels.labels)
        }
        var room = isSpoken ? Self.roomForPlaces.spoken : Self.roomForPlaces.written
        for index in sections.flatMap(Self.named)
        where room > 0 && !kinds[index].alerts[0].labels.isManualPage {
            let (first, headline) = (kinds[index].alerts[0], addedHeadline(at: index))
            let chosen = AlertPlaces(
                of: kinds[index], among: kinds, pageLabels: pageLabels, known: known, isSpoken: isSpoken
            ) { $0.fingerprint == first.fingerprint ? headline : "" }
            places[index] = chosen
            room -= chosen.phrase.count
        }
    }

    /// The state of the alerts for whose sake a message without new ones is sent. A call about an end begins with
    /// "Firing", so the resolved alerts cannot come first in it.
    private var changedState: PageSummary.State? {
        if kinds.contains(where: \.isNew) { return nil }
        return switch reason {
        case .acknowledged: .acknowledged
        case .silenced: .silenced
        case .someAlertsResolved where !isSpoken: .resolved
        default: nil
        }
    }

    private func heading(_ kind: Kind) -> String {
        let group = groupLabels.labels.filter {
            !["alertname", "severity"].contains($0.name) && !LabelOrder.isHidden($0.name)
        }.map { SpokenText.of(value: $0.value) }.filter { $0 != SpokenText.id }
        let count =
            "\(kind.alerts.count)\(marksLeadAsNew ? " new" : "") alert\(kind.alerts.count == 1 ? "" : "s")"
        return ([kind.name] + group + [kind.severity, count]).map { line($0) }.filter { !$0.isEmpty }
            .joined(separator: ", ") + "."
    }

    /// What the page says about each named alert of the leading kind.
    private func texts(of kind: Kind) -> (NotifiedAlert) -> String {
        if kind.alerts[0].labels.isManualPage {
            return { [self] in
                words(
                    ofPage: $0,
                    limit: $0.fingerprint == kind.alerts[0].fingerprint
                        ? ManualPage.maxSummaryLength : Self.longest.other)
            }
        }
        let common = CommonLabels.annotations(of: kind.alerts)
        let details = ["description", "message"].compactMap { common[$0] }.first { !$0.isEmpty } ?? ""
        let firstHeadline = kind.alerts[0].headline
        let hasOneHeadline = kind.alerts.prefix(PageSummary.mostNamed).allSatisfy {
            $0.headline == firstHeadline
        }
        let parts = (hasOneHeadline ? [firstHeadline, details] : [firstHeadline]).map(excerpt)
        let first = line(Self.join(Self.distinct(parts)), limit: Self.longest.first)
        return { [self] in $0.headline == firstHeadline ? first : line(excerpt($0.headline)) }
    }

    /// The text of a manual page, its sender and its link.
    private func words(ofPage page: NotifiedAlert, limit: Int) -> String {
        Self.join([
            line(page.headline, limit: limit),
            line(excerpt(page.annotations["description"] ?? ""), limit: Self.longest.first),
        ])
    }

    /// Their age and texts, and where they are unless that is said already.
    private func describe(_ kind: Kind) -> String {
        let (shared, each) = (places[0]?.shared ?? "", places[0]?.each ?? "")
        let unnamed = kind.alerts.count - PageSummary.mostNamed
        let start: [String] = age.map { ["Firing for \($0)."] } ?? []
        let end: [String] = [
            each.isEmpty && unnamed > 0 ? "And \(unnamed) more." : "", shared.isEmpty ? "" : "On \(shared).",
            each.isEmpty ? "" : "For \(each).",
        ]
        return Self.join(start + leadTexts + end)
    }

    /// One more name is shorter than its count.
    private static func named(of section: [Int]) -> ArraySlice<Int> {
        section.prefix(mostKinds + (section.count == mostKinds + 1 ? 1 : 0))
    }

    /// The text of the new alert for which the page is sent, if a worse one leads the page. Otherwise empty.
    private func addedHeadline(at index: Int) -> String {
        let first = kinds[index].alerts[0]
        // A manual page has nothing but its text.
        let isPage = lead != nil && first.labels.isManualPage
        guard isPage || index == sections.first?.first && kinds[index].isNew && lead?.isNew == false else {
            return ""
        }
        let headline =
            isPage ? words(ofPage: first, limit: Self.longest.first) : line(excerpt(first.headline))
        return headline.hasSuffix(".") ? String(headline.dropLast()) : headline
    }

    /// A sentence for the new alerts, and one for each state.
    private func lists(hasTitles: Bool) -> [(state: PageSummary.State, text: String)] {
        func entry(_ index: Int) -> String {
            let (title, phrase) = (kinds[index].countedTitle, places[index]?.phrase ?? "")
            let (name, headline) = (
                phrase.isEmpty ? title : hasTitles ? "\(title) for \(phrase)" : phrase,
                addedHeadline(at: index)
            )
            return headline.isEmpty ? name : "\(name): \(headline)"
        }
        return sections.map { section in
            let (first, named) = (kinds[section[0]], Self.named(of: section))
            let rest = section.dropFirst(named.count).map { kinds[$0].alerts.count }
            let counted = rest.isEmpty ? [] : ["and \(rest.reduce(0, +)) alerts of \(rest.count) other kinds"]
            return (
                first.state, "\(word(for: first)): \((named.map(entry) + counted).joined(separator: "; "))."
            )
        }
    }

    private func word(for kind: Kind) -> String {
        if marksNews, kind.isNew { return marksLeadAsNew ? "Also new" : "New" }
        if marksNews, kind.state == .firing { return "Still firing" }
        return kind.state == lead?.state ? "Also \(kind.state.word.lowercased())" : kind.state.word
    }

    /// A call says only the first line of an annotation.
    private func excerpt(_ annotation: String) -> String {
        isSpoken ? PageSummary.firstLine(annotation) : annotation
    }

    /// A call says each sentence once: a description often begins with its summary, and two texts may differ only in
    /// an identifier.
    private func finish(_ parts: [String]) -> String {
        guard isSpoken else { return Self.join(parts) }
        var sentences: [[Substring]] = [[]]
        for word in SpokenText.of(Self.join(parts)).split(separator: " ") {
            sentences[sentences.count - 1].append(word)
            if word.last.map({ ".!?。".contains($0) }) == true { sentences.append([]) }
        }
        var said = Set<String>()
        return sentences.map { $0.joined(separator: " ") }
            .filter { !$0.isEmpty && said.insert($0.hasSuffix(".") ? $0 : $0 + ".").inserted }.joined(
                separator: " ")
    }

    /// Identifiers and URLs go before the text is cut, because a part of one would no longer be recognised.
    private func line(_ text: String, limit: Int = Self.longest.other) -> String {
        PageSummary.line(
            isSpoken
                ? SpokenText.of(PageSummary.line(text, limit: 4 * limit, urlAllowance: TextURLs.allowance))
                : text, limit: limit)
    }

    private static func distinct(_ texts: [String]) -> [String] {
        var listed = Set<String>()
        return texts.filter { listed.insert($0).inserted }
    }

    /// Adds the full stops that are missing between sentences.
    private static func join(_ sentences: [String]) -> String {
        sentences.filter { !$0.isEmpty }.reduce("") { text, next in
            guard let last = text.last(where: { !$0.isWhitespace }) else { return next }
            return text + (".:!?。".contains(last) ? " " : ". ") + next
        }
    }
}

extension PageSummary.State {
    fileprivate var word: String {
        switch self {
        case .firing: "Firing"
        case .acknowledged: "Acknowledged"
        case .silenced: "Silenced"
        case .resolved: "Resolved"
        }
    }
}
