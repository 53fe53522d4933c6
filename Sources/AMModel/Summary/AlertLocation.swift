/// Chooses the labels with which an SMS or a call says where a problem is, as in `disk a, b on host db1`. It
/// covers one *kind* of alerts: those with the same state, name and severity.
///
/// It starts with the labels that distinguish these alerts from the others in the message, in the order of
/// `LabelOrder`. The caller adds more as far as its medium allows, with their names or as *bare values*.
package struct AlertLocation: Sendable {
    /// One label, with its values for the alerts that the message lists individually (the first
    /// `PageSummary.maxNamed`).
    private struct Column: Sendable {
        let name: String
        /// The shortened value for each listed alert, or nil if the alert lacks the label.
        let values: [String?]
        /// Whether all alerts of the kind have the same value.
        let isUniform: Bool
        /// The values that can be understood without the name.
        var bareValues: [String] = []
        var isShown = false

        var length: Int { Set(values).reduce(name.count) { $0 + 1 + ($1?.count ?? 0) } }
    }

    /// `alerts` limits how many alerts with one name are compared, and `labels` how many labels are
    /// considered. `distinguishing` limits how many labels are added beyond `budget` to tell alerts apart.
    private static let limits = (alerts: 30, labels: 100, distinguishing: 3)
    /// How many characters the initially shown labels may take: `first` for the message's most urgent alert
    /// name, and `other` for each further name.
    private static let budget = (first: 120, other: 40)
    /// The labels that name a host, the preferred one first. An SMS shows all that the alerts have, and a
    /// call says the first.
    package static let hostLabels: [String] = ["node", "host", "hostname", "instance"]

    private var columns: [Column] = []
    private let alertCount: Int
    /// The values that the message has in its title or its annotations.
    private var mentionedValues: Set<String>
    private var shownBareValues: [String] = []
    /// The number of labels beyond `limits.labels`.
    private var ignoredCount = 0

    /// - Parameters:
    ///   - kinds: All kinds in the message. The chosen labels also distinguish these alerts from other kinds
    ///     with the same name, such as the resolved alerts.
    ///   - pageLabels: The labels that all alerts of the page have.
    ///   - known: Labels that the message has already shown.
    ///   - text: Returns the annotation text that the message includes for an alert. Labels whose values
    ///     appear in it are not repeated.
    package init(
        of kind: PageSummary.Kind, among kinds: [PageSummary.Kind], pageLabels: LabelSet,
        known: LabelSet = LabelSet(), isSpoken: Bool = false, text: (NotifiedAlert) -> String = { _ in "" }
    ) {
        alertCount = kind.alerts.count
        mentionedValues = Set(known.labels.map(\.value) + [kind.name, kind.severity])
        let wording = LabelWording(isSpoken: isSpoken)
        let named = kind.alerts.prefix(PageSummary.maxNamed).map { (labels: $0.labels, text: text($0)) }
        let sameNameAlerts = kinds.filter { $0.name == kind.name }.flatMap {
            $0.alerts.prefix(PageSummary.maxNamed)
        }
        let compared = sameNameAlerts.prefix(Self.limits.alerts).map { (labels: $0.labels, prose: $0.prose) }
        let labelSets = compared.map(\.labels)
        let common = LabelSet(commonTo: kind.alerts.map(\.labels))
        let order = LabelOrder(of: labelSets, shared: pageLabels)
        let names = order.names.prefix(Self.limits.labels)
        ignoredCount = order.names.dropFirst(names.count).count { name in
            known[name] == nil && named.contains { $0.labels[name] != nil }
        }
        var lengthInText = 0
        for name in names where known[name] == nil {
            let all = labelSets.compactMap { $0[name] }
            let values = named.map { $0.labels[name].map { wording.text(for: $0, among: all) } }
            let isInText = zip(named, values).allSatisfy { alert, shown in
                guard let value = alert.labels[name], let shown else { return true }
                let label = Label(name, isSpoken ? shown : value)
                // Treat the label as already mentioned only if the text contains its value, and no alert with
                // a different value has that word in its annotations too. Otherwise the word is there by
                // chance.
                return LabelOrder.text(alert.text, contains: label)
                    && !compared.contains {
                        $0.labels[name] != value && LabelOrder.text($0.prose, contains: Label(name, value))
                    }
            }
            let bare = zip(named, values).compactMap { alert, shown -> String? in
                LabelOrder.needsName(Label(name, alert.labels[name] ?? "")) || shown == "" ? nil : shown
            }
            let column = Column(name: name, values: values, isUniform: common[name] != nil, bareValues: bare)
            if isInText {
                lengthInText += column.length
                mentionedValues.formUnion(bare)
            } else {
                columns.append(column)
            }
        }
        let budget = kinds[0].name == kind.name ? Self.budget.first : Self.budget.other
        if isSpoken {
            // Labels that the annotation already mentions count against the budget, to keep the call short.
            showAudible(of: named.map(\.labels), budget: budget - lengthInText)
        } else {
            show(budget: budget) { column, _ in
                pageLabels[column.name] == nil && !order.redundantIDs.contains(column.name)
            }
        }
        showDistinguishing(labelSets)
        if named[0].text.isEmpty, Self.differOnlyByNumber(labelSets, in: names) {
            showHeadlines(of: kind, among: sameNameAlerts, wording)
        }
    }

    /// The labels that all alerts share and the bare values, as in `host db1, also eu, shop`. It may be empty.
    package var shared: String {
        [Self.phrase(labels(of: 0, isUniform: true)), shownBareValues.joined(separator: ", ")]
            .filter { !$0.isEmpty }.joined(separator: ", also ")
    }

    /// The labels that distinguish the alerts, as in `disk a, b, c and 2 more`. Empty if their annotations do
    /// that.
    package var each: String {
        let alerts = (0..<min(alertCount, PageSummary.maxNamed)).map { labels(of: $0, isUniform: false) }
        guard alerts.contains(where: { !$0.isEmpty }) else { return "" }
        // As in `service cart (cluster eu), search (cluster us)`.
        let names = zip([[]] + alerts, alerts).map { previous, labels -> String in
            guard let first = labels.first else { return "one without that label" }
            let start = previous.first?.name == first.name ? first.value : Self.phrase([first])
            return labels.count == 1 ? start : "\(start) (\(Self.phrase(Array(labels.dropFirst()))))"
        }
        return PageSummary.list(names, of: alertCount)
    }

    /// `each` and `shared` in one phrase, as in `disk a, b on host db1`.
    package var phrase: String { [each, shared].filter { !$0.isEmpty }.joined(separator: " on ") }

    /// The names of the labels that are not shown yet, in order.
    package var furtherLabels: [String] { columns.filter { !$0.isShown }.map(\.name) }

    /// Returns a copy that also shows the given labels from `furtherLabels`.
    package func showing(_ names: [String]) -> AlertLocation {
        var copy = self
        for index in columns.indices where names.contains(columns[index].name) {
            copy.columns[index].isShown = true
        }
        return copy
    }

    /// Returns a copy that also shows the bare values of a label from `furtherLabels`, except for those that
    /// the message already has.
    package func showingValues(of name: String) -> AlertLocation {
        var (copy, visible) = (self, visibleValues)
        let values = columns.first { $0.name == name }?.bareValues ?? []
        copy.shownBareValues += values.filter { visible.insert($0).inserted }
        return copy
    }

    /// The number of labels that appear neither with their names nor as bare values.
    package var omittedCount: Int {
        let visible = visibleValues
        let omitted = columns.count { column in
            !column.isShown
                && column.bareValues.count(where: visible.contains) < column.values.count { $0 != nil }
        }
        return omitted + ignoredCount
    }

    private var visibleValues: Set<String> {
        mentionedValues.union(shownBareValues + columns.filter(\.isShown).flatMap(\.bareValues))
    }

    /// Shows the wanted labels in order, within `budget` characters. A label that is too long for the
    /// remaining space is skipped, so that shorter ones after it are still shown.
    private mutating func show(budget: Int, where isWanted: (Column, _ shown: [Column]) -> Bool) {
        var budget = budget
        for (index, column) in columns.enumerated() where !column.isShown && column.length <= budget {
            guard isWanted(column, columns.filter(\.isShown)) else { continue }
            columns[index].isShown = true
            budget -= column.length
        }
    }

    /// Selects the labels for a call: the host, then further labels within `budget`. It skips labels that
    /// contain an ID such as a UUID, or that repeat the values of another label.
    private mutating func showAudible(of alerts: [LabelSet], budget: Int) {
        let host = Self.hostLabels.first { name in alerts.contains { $0[name] != nil } }
        self = showing(host.map { [$0] } ?? [])
        show(budget: budget) { column, shown in
            !shown.contains { $0.values == column.values }
                && !alerts.contains { $0[column.name].map(SpokenText.hasID) == true }
        }
    }

    /// Adds labels until no two alerts read the same.
    private mutating func showDistinguishing(_ alerts: [LabelSet]) {
        var hidden = Set(furtherLabels)
        func distinctCount() -> Int {
            Set(
                alerts.map { $0.labels.filter { !hidden.contains($0.name) && !LabelOrder.isHidden($0.name) } }
            )
            .count
        }
        var (count, added) = (distinctCount(), [String]())
        for name in furtherLabels where count < alerts.count && added.count < Self.limits.distinguishing {
            hidden.remove(name)
            let newCount = distinctCount()
            if newCount > count { added.append(name) }
            count = newCount
        }
        self = showing(added)
    }

    private static func differOnlyByNumber(_ alerts: [LabelSet], in names: ArraySlice<String>) -> Bool {
        names.allSatisfy { name in
            let values = alerts.map { $0[name] ?? "" }
            return Set(values).count == 1 || values.allSatisfy(LabelOrder.isNumber)
        }
    }

    /// Shows each alert's summary, for alerts whose labels differ only in numbers. "Shop fails" and "Payments
    /// fails" say more than `monitor 17` and `monitor 18`.
    private mutating func showHeadlines(
        of kind: PageSummary.Kind, among sameNameAlerts: [NotifiedAlert], _ wording: LabelWording
    ) {
        func headline(_ alert: NotifiedAlert) -> String {
            let text = alert.headline
            let line = wording.isSpoken ? PageSummary.firstLine(text) : PageSummary.markedFirstLine(text)
            return PageSummary.withoutFullStop(wording.shortened(line))
        }
        guard Set(sameNameAlerts.map { headline($0).filter(\.isLetter) }).count > 1 else { return }
        let values = kind.alerts.prefix(PageSummary.maxNamed).map(headline).map { $0.isEmpty ? nil : $0 }
        columns.insert(Column(name: "", values: values, isUniform: alertCount == 1, isShown: true), at: 0)
    }

    private func labels(of alert: Int, isUniform: Bool) -> [Label] {
        columns.filter { $0.isShown && $0.isUniform == isUniform }.compactMap { column in
            column.values[alert].map { Label(column.name, $0) }
        }
    }

    private static func phrase(_ labels: [Label]) -> String {
        labels.map { $0.name.isEmpty ? $0.value : "\(PageSummary.line($0.name)) \($0.value)" }
            .joined(separator: ", ")
    }
}

extension NotifiedAlert {
    /// The summary, description and message, truncated to what a page may include.
    fileprivate var prose: String {
        let all = annotations
        return ["summary", "description", "message"].map { PageSummary.line(all[$0] ?? "", limit: 300) }
            .joined(separator: " ")
    }
}
