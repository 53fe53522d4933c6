extension YAMLDocument {
    private static let routingKeys: Set<String> = [
        "route", "receivers", "inhibit_rules", "time_intervals", "mute_time_intervals",
    ]

    /// The parts of a printed configuration that decide where an alert goes. The other parts may no longer be
    /// valid: their secrets are redacted, and inherited values may conflict with explicit ones.
    var routing: YAMLDocument {
        guard let root else { return self }
        var document = self
        let sections = document.keepKeys(of: root, where: Self.routingKeys.contains)
        for receiver in sections["receivers"].map({ nodes[Int($0)].children }) ?? [] {
            document.keepKeys(of: receiver) { !$0.hasSuffix("_configs") }
        }
        for index in nodes.indices { document.repairEmptyValues(under: index) }
        return document
    }

    /// Repairs the values of the mapping at `index` that were printed in a form that the loader rejects.
    ///
    /// An empty regular expression in `match_re` is printed as `null`, and is changed back to an empty
    /// string. A null list entry is printed as a time range that ends at 00:00, or as a receiver or time
    /// interval with an empty name. Such an entry is removed.
    private mutating func repairEmptyValues(under index: Int) {
        for (key, value) in pairs(of: Int32(index)) {
            let (name, list) = (nodes[Int(key)].value, nodes[Int(value)].children)
            if name.hasSuffix("match_re") {
                for (_, at) in pairs(of: value)
                where nodes[Int(at)].isImplicit && nodes[Int(at)].value == "null" {
                    let null = nodes[Int(at)]
                    nodes[Int(at)] = YAMLNode(
                        kind: .scalar, isImplicit: false, line: null.line, column: null.column, tag: "",
                        value: "",
                        children: [])
                }
            } else if name == "times" {
                nodes[Int(value)].children = list.filter { text(of: "end_time", in: $0) != "00:00" }
            } else if name == "receivers" || name.hasSuffix("time_intervals") {
                nodes[Int(value)].children = list.filter { text(of: "name", in: $0) != "" }
            }
        }
    }

    /// The key-value pairs of a node, or empty if it is not a mapping.
    private func pairs(of mapping: Int32) -> [(key: Int32, value: Int32)] {
        let node = nodes[Int(mapping)]
        guard node.kind == .mapping else { return [] }
        return stride(from: 1, to: node.children.count, by: 2).map {
            (node.children[$0 - 1], node.children[$0])
        }
    }

    private func text(of key: String, in mapping: Int32) -> String? {
        pairs(of: mapping).first { nodes[Int($0.key)].value == key }.map { nodes[Int($0.value)].value }
    }

    /// Filters the keys of a mapping, and returns the values of the remaining keys.
    @discardableResult
    private mutating func keepKeys(of mapping: Int32, where isKept: (String) -> Bool) -> [String: Int32] {
        let kept = pairs(of: mapping).filter { isKept(nodes[Int($0.key)].value) }
        nodes[Int(mapping)].children = kept.flatMap { [$0.key, $0.value] }
        return Dictionary(kept.map { (nodes[Int($0.key)].value, $0.value) }) { first, _ in first }
    }
}
