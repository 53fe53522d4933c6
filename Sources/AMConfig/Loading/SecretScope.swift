/// The way from the top of a configuration to the values that may be secrets. Only the keys that are listed
/// here are public, so a new section is masked until somebody decides otherwise.
enum SecretScope: Hashable, Sendable {
    case document
    /// `receivers`, or one of its entries.
    case receivers
    /// Anywhere below a key that is not public, such as in an integration or in `global`.
    case confidential

    /// Routes, matchers and names must be public, because amtool reads them back from the status.
    private static let publicSections: Set<String> = [
        "route", "inhibit_rules", "templates", "mute_time_intervals", "time_intervals", "silence_policy",
        "heartbeats", "inbound_webhooks",
    ]
    private static let publicReceiverKeys: Set<String> = [
        "name", "labels", "user", "on_call", "announce", "remind_before", "notify_changes", "escalate",
    ]

    /// The scope of a key's value, or nil if it has no secrets.
    func below(_ key: String) -> SecretScope? {
        switch self {
        case .document where key == "receivers": .receivers
        case .document: Self.publicSections.contains(key) ? nil : .confidential
        case .receivers: Self.publicReceiverKeys.contains(key) ? nil : .confidential
        case .confidential: .confidential
        }
    }
}

extension YAMLDocument {
    private struct Visit: Hashable {
        let index: Int32
        let scope: SecretScope
    }

    /// The values in the confidential scope, including those that an alias brings there. In the order of the
    /// files.
    var confidentialScalars: [YAMLNode] {
        var pending: [Visit] = root.map { [Visit(index: $0, scope: .document)] } ?? []
        var seen: Set<Visit> = []
        var found: [Int32] = []
        while let visit = pending.popLast() {
            guard seen.insert(visit).inserted else { continue }
            let node: YAMLNode = nodes[Int(visit.index)]
            switch node.kind {
            case .scalar: if visit.scope == .confidential { found.append(visit.index) }
            case .alias, .sequence: pending += node.children.map { Visit(index: $0, scope: visit.scope) }
            case .mapping:
                for position in stride(from: 1, to: node.children.count, by: 2) {
                    var key: YAMLNode = nodes[Int(node.children[position - 1])]
                    if key.kind == .alias, let target = key.children.first { key = nodes[Int(target)] }
                    guard let scope = key.isMergeKey ? visit.scope : visit.scope.below(key.value) else {
                        continue
                    }
                    pending.append(Visit(index: node.children[position], scope: scope))
                }
            }
        }
        return found.sorted().map { nodes[Int($0)] }
    }
}
