/// The way from the top of a configuration to the values that may be secrets. Routes, matchers and names are
/// not among them, because amtool reads those back from the status.
enum SecretScope: Hashable, Sendable {
    case document
    /// `receivers`, or one of its entries.
    case receivers
    /// Anywhere in an integration, `global`, `tracing` or `event_recorder`.
    case confidential

    /// The scope of a key's value, or nil if it has no secrets.
    func below(_ key: String) -> SecretScope? {
        switch (self, key) {
        case (.document, "receivers"): .receivers
        case (.document, "global"), (.document, "tracing"), (.document, "event_recorder"): .confidential
        case (.document, _): nil
        case (.receivers, _): key.hasSuffix("_configs") ? .confidential : nil
        case (.confidential, _): .confidential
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
