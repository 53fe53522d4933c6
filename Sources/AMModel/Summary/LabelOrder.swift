/// The order in which a page shows labels, and which of them its text already contains.
///
/// `model/label-order.js` in the web interface has the same rules, and `Tests/Vectors/pages/labels.json`
/// tests both.
package struct LabelOrder: Sendable {
    /// The labels that Prometheus and its operator add to a scraped series, and the ID of a Kubernetes
    /// object.
    private static let scrapeLabels: [String] = [
        "instance", "pod", "namespace", "service", "container", "job", "endpoint", "metrics_path",
        "prometheus", "prometheus_replica", "uid",
    ]

    /// The label names in display order. First come the labels whose values differ among the alerts, those
    /// with the most distinct values first. Then come the labels that only these alerts share, and last those
    /// that all alerts of the page share. Ties are decided by `tieRank`, and then alphabetically.
    /// `alertname` and `severity` are left out, because the title has them.
    package let names: [String]
    /// The labels with opaque IDs that distinguish no more alerts than the readable labels do, such as `uid`
    /// beside `pod`. They come after all others. A readable label keeps its place even if it is redundant:
    /// `pod` may determine `cluster`, but the reader cannot infer it.
    let redundantIDs: Set<String>

    /// - Parameters:
    ///   - alerts: The labels of alerts with the same name.
    ///   - shared: The labels that all alerts of the page have.
    package init(of alerts: [LabelSet], shared: LabelSet) {
        let columns = Dictionary(grouping: alerts.flatMap(\.labels), by: \.name)
        let sharedNames = Set(shared.labels.map(\.name))
        let visible = columns.keys.sorted().filter {
            !Self.isHidden($0) && $0 != "alertname" && $0 != "severity"
        }
        let ids = Set(visible.filter { columns[$0, default: []].allSatisfy(Self.isID) })
        let readable = alerts.map { $0.labels.filter { !ids.contains($0.name) && !Self.isHidden($0.name) } }
        let lookalikes = Dictionary(grouping: alerts.indices) { readable[$0] }.values
        let redundant = ids.filter { name in
            lookalikes.allSatisfy { group in group.allSatisfy { alerts[$0][name] == alerts[group[0]][name] } }
        }
        redundantIDs = redundant
        names = visible.map { name -> (Int, Int, Int, String) in
            let column = columns[name] ?? []
            let valueCount = Set(column).count + (column.count < alerts.count ? 1 : 0)
            return (
                redundant.contains(name) ? 0 : -valueCount, sharedNames.contains(name) ? 1 : 0,
                Self.tieRank(name),
                name
            )
        }
        .sorted { $0 < $1 }.map(\.3)
    }

    /// Ordinary names come first, then `scrapeLabels`. A name of three or more words, such as
    /// `app_kubernetes_io_name`, is usually copied metadata, and comes between `container` and `job`.
    private static func tieRank(_ name: String) -> Int {
        let isLong = name.utf8.split { "_./- ".utf8.contains($0) }.count >= 3
        guard let index = scrapeLabels.firstIndex(of: isLong ? "container" : name) else { return -1 }
        return 2 * index + (isLong ? 1 : 0)
    }

    /// Whether a value says nothing without its name, because it is an ID, a number or a boolean.
    static func needsName(_ label: Label) -> Bool {
        let digits = label.value.utf8.dropFirst(label.value.hasPrefix("-") ? 1 : 0)
        let parts = digits.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        return parts.allSatisfy { isNumber(String(decoding: $0, as: UTF8.self)) } || isID(label)
            || ["true", "false"].contains(label.value.prefix(6).lowercased())
    }

    /// Whether a label is the ID of a Kubernetes object, or its value contains a UUID or a hash.
    private static func isID(_ label: Label) -> Bool {
        label.name == "uid"
            || label.value.utf8.split { !"0123456789abcdef-".utf8.contains($0) }.contains { $0.count >= 32 }
    }

    /// Whether a label is internal to its sender, like Grafana's `__alert_rule_uid__`.
    package static func isHidden(_ name: String) -> Bool { name.utf8.starts(with: "__".utf8) }

    /// Whether the text contains the label's value as whole words. A number must follow the label's name:
    /// "for 5 minutes" does not say `partition=5`.
    package static func text(_ text: String, contains label: Label) -> Bool {
        guard !label.value.isEmpty, label.value.utf8.count <= text.utf8.count else { return false }
        guard isNumber(label.value) else { return containsWords(label.value, in: text) }
        let lowercase = text.lowercased()
        return [" ", "=", ":", ": "].contains {
            containsWords(label.name.lowercased() + $0 + label.value, in: lowercase)
        }
    }

    static func isNumber(_ value: String) -> Bool { value.utf8.allSatisfy { (0x30...0x39).contains($0) } }

    private static func containsWords(_ phrase: String, in text: String) -> Bool {
        let (wanted, scalars) = (Array(phrase.unicodeScalars), Array(text.unicodeScalars))
        func isInWord(_ index: Int) -> Bool {
            guard scalars.indices.contains(index) else { return false }
            let scalar = scalars[index]
            return scalar == "-" || scalar == "_" || scalar.properties.isAlphabetic
                || scalar.properties.generalCategory == .decimalNumber
        }
        return scalars.indices.contains {
            scalars[$0] == wanted[0] && scalars[$0...].starts(with: wanted) && !isInWord($0 - 1)
                && !isInWord($0 + wanted.count)
        }
    }
}
