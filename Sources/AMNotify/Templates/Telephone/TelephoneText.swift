internal import AMModel

/// Summarizes alerts as sentences for an SMS or a call. It does not list each alert, because an SMS is billed
/// by length and nobody listens to a list at night.
///
/// A *kind* is the set of alerts with the same state, name and severity. The most urgent kind, the *lead*, is
/// described with its annotations. The other kinds get only their name and *location*: the labels, such as
/// `instance`, that tell their alerts apart. The remaining labels are *further labels*, for which an SMS has
/// a fixed allowance. Those that exceed it follow as *bare values*, without their names.
struct TelephoneText {
    private typealias Kind = PageSummary.Kind

    /// The maximum lengths of the first description and of each other string, in Unicode scalars.
    private static let maxLength = (first: 300, other: 100)
    /// The maximum number of kinds that are named for each state. The rest are only counted.
    private static let maxKinds = 8
    /// The character budget for the locations of the other kinds. Once it is used up, the less urgent kinds
    /// get no locations.
    private static let locationBudget = (written: 450, spoken: 300)
    /// How many Unicode scalars the further labels may add to an SMS, however long its text is.
    private static let furtherLabelAllowance = 200
    /// How many more the bare values and the count of omitted labels may add.
    private static let bareValueAllowance = 150
    /// The maximum number of further labels to try for an SMS, which is more than can ever fit.
    private static let maxFurtherLabels = 100

    private let kinds: [Kind]
    private let hasOneTitle: Bool
    private let groupLabels: LabelSet
    private let reason: NotifyReason
    private let isSpoken: Bool
    private let isSMS: Bool
    private let hasBareValues: Bool
    /// How long the most urgent alert has been firing, or nil if it is new.
    private let age: String?
    /// The most urgent kind. Nil in an overview, which describes no kind.
    private let lead: Kind?
    /// The distinct descriptions of the first `PageSummary.maxNamed` alerts of `lead`.
    private var leadTexts: [String] = []
    /// The kinds other than `lead`, as indices in `kinds`. Each inner list becomes one sentence. Kinds with
    /// new alerts come first, followed by one list for each alert state.
    private var sections: [[Int]] = []
    /// The locations of each kind, by index. Nil if the kind is only named or counted.
    private var locations: [AlertLocation?] = []

    /// - Parameter isOverview: Whether to list the names and locations of all alerts, without descriptions.
    init(
        _ alerts: [NotifiedAlert], groupLabels: LabelSet, reason: NotifyReason = .unknown, isSpoken: Bool,
        isSMS: Bool = false, hasBareValues: Bool = true, age: AlertAge? = nil, isOverview: Bool = false
    ) {
        let summary = PageSummary(alerts)
        let kinds = summary.kindsSplitIntoNewAndKnown
        (self.kinds, hasOneTitle, lead) = (
            kinds, summary.hasOneTitle && !isOverview, isOverview ? nil : kinds.first
        )
        (self.groupLabels, self.reason, self.isSpoken) = (groupLabels, reason, isSpoken)
        self.isSMS = isSMS && !isSpoken
        self.hasBareValues = hasBareValues
        self.age = summary.lead.flatMap { age?.text(for: $0) }
        let others = kinds.indices.dropFirst(isOverview ? 0 : 1)
        let byState = PageSummary.State.allCases.map { state in
            others.filter { kinds[$0].state == state && !kinds[$0].isNew }
        }
        sections = ([others.filter { kinds[$0].isNew }] + byState).filter { !$0.isEmpty }
        chooseLocations(pageLabels: summary.sharedLabels)
    }

    /// The summary. In writing it omits the group labels and the common alert name, which templates show
    /// before it. For a call it begins with those, and omits the further labels.
    var text: String {
        if isSpoken { return shortText }
        if isSMS { return smsText }
        var whole = self
        whole.locations = locations.map { $0.map { $0.showing($0.furtherLabels) } }
        return whole.shortText
    }

    /// The text with as many further labels as their allowances hold: first with their names, then as bare
    /// values. The rest are counted.
    private var smsText: String {
        let named = filled(allowance: Self.furtherLabelAllowance) { $0.showing([$1]) }
        guard hasBareValues else { return named.shortText }
        let allowance = Self.bareValueAllowance - " \(named.omittedLabels)".count
        let whole = named.filled(allowance: allowance) { $0.showingValues(of: $1) }
        return Self.join([whole.shortText, whole.omittedLabels])
    }

    /// For example `+3 labels.`, or empty if no label is omitted.
    private var omittedLabels: String {
        let count = locations.compactMap { $0?.omittedCount }.reduce(0, +)
        return count == 0 ? "" : "+\(count) label\(count == 1 ? "" : "s")."
    }

    /// Returns a copy whose text has grown by at most `allowance` Unicode scalars. Each kind gets its first
    /// further label before any kind gets its second.
    private func filled(allowance: Int, by show: (AlertLocation, _ name: String) -> AlertLocation)
        -> TelephoneText
    {
        let limit = shortText.unicodeScalars.count + allowance
        let further = locations.enumerated().flatMap { kind, location in
            (location?.furtherLabels ?? []).enumerated().map { (rank: $0, kind: kind, name: $1) }
        }
        var filled = self
        for label in further.sorted(by: { $0 < $1 }).prefix(Self.maxFurtherLabels) {
            var longer = filled
            longer.locations[label.kind] = filled.locations[label.kind].map { show($0, label.name) }
            if longer.shortText.unicodeScalars.count <= limit { filled = longer }
        }
        return filled
    }

    /// The text without further labels: only names, states and the labels that distinguish the alerts.
    var shortText: String {
        guard let lead else { return finish(lists(hasTitles: true).map(\.text)) }
        let isChangeFirst = changedState != lead.state && kinds.contains { $0.state == changedState }
        let others = lists(hasTitles: !hasOneTitle || isSpoken && isChangeFirst)
        let what = describe(lead)
        let name =
            isSpoken ? heading(lead) : hasOneTitle ? "" : lead.countedTitle + (what.isEmpty ? "." : ":")
        let description = Self.join([name, what])
        let marker =
            isChangeFirst
            ? "Still \(lead.state.label.lowercased()):" : marksLeadAsNew && !isSpoken ? "New:" : ""
        let first = others.filter { isChangeFirst && $0.state == changedState }.map(\.text)
        let rest = others.map(\.text).filter { !first.contains($0) }
        return finish(first + (description.isEmpty ? [] : [marker, description]) + rest)
    }

    /// Whether some alerts are new and others are not.
    private var hasNewAndKnownAlerts: Bool { kinds.contains(where: \.isNew) && !kinds.allSatisfy(\.isNew) }

    /// Whether the text says "new" about `lead`. After its acknowledgement expires, an old alert also counts
    /// as new to the receiver. The text then gives the alert's age instead.
    private var marksLeadAsNew: Bool { hasNewAndKnownAlerts && lead?.isNew == true && age == nil }

    private mutating func chooseLocations(pageLabels: LabelSet) {
        locations = kinds.map { _ in nil }
        var known = LabelSet()
        if let lead {
            let text = texts(of: lead)
            leadTexts = Self.distinct(lead.alerts.prefix(PageSummary.maxNamed).map(text))
            // The labels of a manual page only serve its routing, and say nothing about what is broken.
            if !lead.alerts[0].labels.isManualPage {
                locations[0] = AlertLocation(
                    of: lead, among: kinds, pageLabels: pageLabels, known: groupLabels, isSpoken: isSpoken,
                    text: text)
            }
            known = LabelSet(pageLabels.labels + groupLabels.labels)
        }
        var remaining = isSpoken ? Self.locationBudget.spoken : Self.locationBudget.written
        for index in sections.flatMap(Self.named)
        where remaining > 0 && !kinds[index].alerts[0].labels.isManualPage {
            let (first, headline) = (kinds[index].alerts[0], addedHeadline(at: index))
            let chosen = AlertLocation(
                of: kinds[index], among: kinds, pageLabels: pageLabels, known: known, isSpoken: isSpoken
            ) { $0.fingerprint == first.fingerprint ? headline : "" }
            locations[index] = chosen
            remaining -= (isSMS ? chosen.showing(AlertLocation.hostLabels) : chosen).phrase.count
        }
        if isSMS { locations = locations.map { $0?.showing(AlertLocation.hostLabels) } }
    }

    /// The state to list first. For example, a notification about an acknowledgement lists the acknowledged
    /// alerts first. Nil if there are new alerts.
    ///
    /// Also nil for a call that reports only some alerts as resolved. That call begins with the word
    /// "Firing", so the firing alerts must come next.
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

    /// Returns a function that gives the description of one alert of `kind`, from its annotations.
    private func texts(of kind: Kind) -> (NotifiedAlert) -> String {
        if kind.alerts[0].labels.isManualPage {
            return { [self] in
                pageText(
                    ofPage: $0,
                    limit: $0.fingerprint == kind.alerts[0].fingerprint
                        ? ManualPage.maxSummaryLength : Self.maxLength.other)
            }
        }
        // The first line of a change notice names no shift.
        if kind.alerts[0].labels.isChangeNotice {
            return { [self] in line($0.headline, limit: Self.maxLength.first) }
        }
        let common = CommonLabels.annotations(of: kind.alerts)
        let details = ["description", "message"].compactMap { common[$0] }.first { !$0.isEmpty } ?? ""
        let firstHeadline = kind.alerts[0].headline
        let hasOneHeadline = kind.alerts.prefix(PageSummary.maxNamed).allSatisfy {
            $0.headline == firstHeadline
        }
        let parts = (hasOneHeadline ? [firstHeadline, details] : [firstHeadline]).map(excerpt)
        // A description often has the summary as its first line.
        let unrepeated = parts.filter { !parts.contains(PageSummary.withoutFullStop($0) + "...") }
        let first = line(Self.join(Self.distinct(unrepeated)), limit: Self.maxLength.first)
        return { [self] in $0.headline == firstHeadline ? first : line(excerpt($0.headline)) }
    }

    /// The text of a manual page, its sender and its link.
    private func pageText(ofPage page: NotifiedAlert, limit: Int) -> String {
        // The link is on the second line, which an SMS must keep.
        let description = page.annotations["description"] ?? ""
        return Self.join([
            line(page.headline, limit: limit),
            line(isSpoken ? excerpt(description) : description, limit: Self.maxLength.first),
        ])
    }

    /// Returns the sentences about the most urgent kind: its age, its descriptions and its location.
    private func describe(_ kind: Kind) -> String {
        let (shared, each) = (locations[0]?.shared ?? "", locations[0]?.each ?? "")
        let unnamed = kind.alerts.count - PageSummary.maxNamed
        let start: [String] = age.map { ["Firing for \($0)."] } ?? []
        let end: [String] = [
            each.isEmpty && unnamed > 0 ? "And \(unnamed) more." : "", shared.isEmpty ? "" : "On \(shared).",
            each.isEmpty ? "" : "For \(each).",
        ]
        return Self.join(start + leadTexts + end)
    }

    /// Returns the kinds of a section that are listed by name. The rest are only counted. If just one kind
    /// would remain, it is listed too, because its name is shorter than the count.
    private static func named(of section: [Int]) -> ArraySlice<Int> {
        section.prefix(maxKinds + (section.count == maxKinds + 1 ? 1 : 0))
    }

    /// Returns the one-line description to add after a kind other than `lead`, or an empty string. Only two
    /// cases get one: a manual page, and the first new kind if `lead` is not new, because that kind caused
    /// this notification.
    private func addedHeadline(at index: Int) -> String {
        let first = kinds[index].alerts[0]
        // A manual page is always described, because its name and labels do not say what is broken.
        let isPage = lead != nil && first.labels.isManualPage
        guard isPage || index == sections.first?.first && kinds[index].isNew && lead?.isNew == false else {
            return ""
        }
        let headline =
            isPage ? pageText(ofPage: first, limit: Self.maxLength.first) : line(excerpt(first.headline))
        return PageSummary.withoutFullStop(headline)
    }

    /// A sentence for the new alerts, and one for each state.
    private func lists(hasTitles: Bool) -> [(state: PageSummary.State, text: String)] {
        func entry(_ index: Int) -> String {
            let (title, phrase) = (kinds[index].countedTitle, locations[index]?.phrase ?? "")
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
            let list = (named.map(entry) + counted).joined(separator: "; ")
            return (first.state, "\(stateLabel(for: first)): \(list)\(list.hasSuffix("...") ? "" : ".")")
        }
    }

    private func stateLabel(for kind: Kind) -> String {
        if hasNewAndKnownAlerts, kind.isNew { return marksLeadAsNew ? "Also new" : "New" }
        if hasNewAndKnownAlerts, kind.state == .firing { return "Still firing" }
        return kind.state == lead?.state ? "Also \(kind.state.label.lowercased())" : kind.state.label
    }

    /// A call and an SMS have only the first line of an annotation.
    private func excerpt(_ annotation: String) -> String {
        if isSMS { return PageSummary.markedFirstLine(annotation) }
        return isSpoken ? PageSummary.firstLine(annotation) : annotation
    }

    /// Joins the parts. For a call, also removes duplicate sentences: a description often begins with its
    /// summary, and two descriptions may differ only in an identifier, which is not spoken.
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

    /// Shortens a string to one line. For a call, identifiers and URLs are removed first, because they would
    /// not be recognised after truncation.
    private func line(_ text: String, limit: Int = Self.maxLength.other) -> String {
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
    fileprivate var label: String {
        switch self {
        case .firing: "Firing"
        case .acknowledged: "Acknowledged"
        case .silenced: "Silenced"
        case .resolved: "Resolved"
        }
    }
}
