internal import AMModel

/// A `PageSummary` in sentences: what is wrong with the most urgent kind of alerts and where, and then the counts of
/// the others. It has no line for each alert: a text message is billed by its length, and nobody listens to a list
/// at night.
struct TelephoneText {
    /// The labels that say where an alert is, the most telling first.
    private static let places = [
        "persistentvolumeclaim", "deployment", "statefulset", "daemonset", "cronjob", "job_name", "node",
        "host",
        "hostname", "pod", "instance",
    ]
    /// Limit: the first text, and each further text or value. Unit: Unicode scalars.
    private static let longest = (first: 300, other: 100)
    /// Limit: the different texts, and the values of a label.
    private static let most = (texts: 3, values: 5)

    private let kinds: [PageSummary.Kind]
    private let groupLabels: LabelSet
    private let isSpoken: Bool

    init(_ alerts: [NotifiedAlert], groupLabels: LabelSet, isSpoken: Bool) {
        (kinds, self.groupLabels, self.isSpoken) = (PageSummary(alerts).kinds, groupLabels, isSpoken)
    }

    /// Written, it follows a subject with the group's labels and the common name. Spoken, it begins with these.
    var text: String {
        guard let lead = kinds.first else { return "" }
        let isOneName = kinds.allSatisfy { $0.name == lead.name && $0.severity == lead.severity }
        let what = describe(lead.alerts)
        let name = isSpoken ? heading(lead) : isOneName ? "" : lead.countedTitle + (what.isEmpty ? "." : ":")
        let news = kinds.first { $0.state == .firing && $0.alerts[0].isNew }.flatMap { kind -> String? in
            if lead.alerts[0].isNew { return nil }
            return Self.join(["New: \(kind.title)", line(kind.alerts[0].headline)])
        }
        let others = PageSummary.State.allCases.map { state in
            let counts = PageSummary.counts(of: kinds.dropFirst().filter { $0.state == state })
            let word = state == lead.state ? "Also \(state.word.lowercased())" : state.word
            return counts.isEmpty ? "" : "\(word): \(counts)."
        }
        let whole = Self.join([name, what, news ?? ""] + others)
        return isSpoken ? SpokenText.of(whole) : whole
    }

    /// What a message for several groups says before the text of the most urgent one; empty: it is for one.
    static func introduction(of parts: [Notification], isSpoken: Bool) -> String {
        // Several receivers may have the number.
        var listed = Set<String>()
        let states = parts.filter { listed.insert($0.groupKey).inserted }.map { $0.alerts.map(\.state).min() }
        guard states.count > 1 else { return "" }
        let kinds = PageSummary(parts.flatMap(\.alerts)).kinds
        let sentences = PageSummary.State.allCases.map { state in
            let counts = PageSummary.counts(
                of: kinds.filter { $0.state == state }, naming: state == .firing ? 8 : 2)
            let groups = states.count { $0 == state }
            let subject = "\(groups) \(groups == 1 ? "group is" : "groups are") \(state.word.lowercased())"
            return counts.isEmpty ? "" : "\(groups == 0 ? state.word : subject): \(counts)."
        }
        return (isSpoken ? SpokenText.of(join(sentences)) : join(sentences)) + " First: "
    }

    private func heading(_ kind: PageSummary.Kind) -> String {
        let group = groupLabels.labels.filter { !["alertname", "severity"].contains($0.name) }
            .compactMap { value($0.name, of: kind.alerts[0].labels) }
        let count = kind.alerts.count == 1 ? "1 alert" : "\(kind.alerts.count) alerts"
        return ([line(kind.name)] + group + [line(kind.severity), count]).filter { !$0.isEmpty }
            .joined(separator: ", ") + "."
    }

    /// Their texts, and where they are unless that is said already.
    private func describe(_ alerts: [NotifiedAlert]) -> String {
        var texts = Self.distinct(alerts.lazy.map(\.headline), upTo: Self.most.texts + 1)
        let hasMore = texts.count > Self.most.texts
        if texts.count == 1 {
            // The description of the new alerts may be all that tells them from the known ones.
            let common = CommonLabels.annotations(of: alerts.filter { $0.isNew == alerts[0].isNew })
            let details = ["description", "message"].compactMap { common[$0] }.first { !$0.isEmpty }
            if let details, details != texts[0] { texts[0] = Self.join([texts[0], details]) }
        }
        let what = Self.join(
            texts.prefix(Self.most.texts).enumerated().map {
                line($1, limit: $0 == 0 ? Self.longest.first : Self.longest.other)
            })
        let place = place(of: alerts.map(\.labels), after: what, areToldApart: texts.count > 1)
        return Self.join([what, place.isEmpty && hasMore ? "And more." : place])
    }

    /// The place that the alerts share, and the values of a label that tells them apart.
    private func place(of all: [LabelSet], after text: String, areToldApart: Bool) -> String {
        let common = LabelSet(commonTo: all)
        let words = Set(text.split { !$0.isLetter && !$0.isNumber && $0 != "-" })
        func isSaid(_ value: String) -> Bool {
            value.split { !$0.isLetter && !$0.isNumber && $0 != "-" }.allSatisfy(words.contains)
        }
        let known = Self.places.filter { value($0, of: all[0]) != nil }
        let others = areToldApart ? [] : all[0].labels.map(\.name).filter { $0 != "uid" }
        let telling = (known + others).first { common[$0] == nil && value($0, of: all[0]) != nil }
        var sentences: [String] = []
        let isNamed = known.contains {
            $0 == telling || groupLabels[$0] != nil || value($0, of: common).map(isSaid) == true
        }
        if !isNamed, let name = known.first, let shared = value(name, of: common) {
            sentences.append("On \(name) \(shared).")
        }
        if let telling {
            let values = Self.distinct(
                all.lazy.map { value(telling, of: $0) ?? "" }, upTo: Self.most.values + 1)
            let list = values.prefix(Self.most.values).joined(separator: ", ")
            if !values.allSatisfy(isSaid) {
                sentences.append(
                    "For \(telling) \(list)\(values.count > Self.most.values ? " and more" : "").")
            }
        }
        return Self.join(sentences)
    }

    /// nil: there is none, it cannot be said, or it names the exporter instead of what is wrong.
    private func value(_ name: String, of labels: LabelSet) -> String? {
        guard let value = labels[name], !value.isEmpty else { return nil }
        func has(_ word: String, _ text: String) -> Bool {
            text.utf8.indices.contains { text.utf8[$0...].starts(with: word.utf8) }
        }
        if name == "instance", has("kube-state-metrics", labels["job"] ?? "") { return nil }
        if ["instance", "pod"].contains(name), has("kube-state-metrics", value) { return nil }
        guard isSpoken else { return name == "pod" && has("exporter", value) ? nil : line(value) }
        if ["instance", "pod"].contains(name), has("exporter", value) { return nil }
        return SpokenText.of(value: PageSummary.line(value, limit: Self.longest.other))
    }

    /// Identifiers go before the text is cut, because a part of one would no longer be recognised.
    private func line(_ text: String, limit: Int = Self.longest.other) -> String {
        PageSummary.line(
            isSpoken ? SpokenText.of(PageSummary.line(text, limit: 4 * limit)) : text, limit: limit)
    }

    private static func distinct(_ texts: some Sequence<String>, upTo most: Int) -> [String] {
        var found: [String] = []
        for text in texts where !text.isEmpty && !found.contains(text) {
            found.append(text)
            if found.count == most { break }
        }
        return found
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
