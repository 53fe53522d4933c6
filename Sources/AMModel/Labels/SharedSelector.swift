import AMText

/// What the link in a notification selects: the labels that its alerts share, and their names. The shared labels
/// alone may be as wide as `severity="critical"`.
package struct SharedSelector {
    package let labels: LabelSet
    /// A regular expression for `alertname`. Nil if `labels` has the name, or if the expression would be the only
    /// matcher and accept an alert without any label.
    package let namePattern: String?

    package init(_ alerts: [LabelSet]) {
        labels = LabelSet(commonTo: alerts)
        var listed: Set<ByteKey> = []
        let names: [String] = alerts.map { $0["alertname"] ?? "" }.filter {
            listed.insert(ByteKey($0)).inserted
        }
        let isNeeded: Bool = names.count > 1 && !(labels.labels.isEmpty && names.contains(""))
        namePattern = isNeeded ? names.sorted().map(Regexp.quoteMeta).joined(separator: "|") : nil
    }

    /// The labels in their order, and then the names.
    package var matchers: [(name: String, op: MatchOperator, value: String)] {
        labels.labels.map { ($0.name, .equal, $0.value) }
            + (namePattern.map { [("alertname", .regexp, $0)] } ?? [])
    }
}
