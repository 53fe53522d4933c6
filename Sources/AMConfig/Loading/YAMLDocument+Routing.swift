extension YAMLDocument {
    private static let routingKeys: Set<String> = [
        "route", "receivers", "inhibit_rules", "time_intervals", "mute_time_intervals",
    ]

    /// The parts of a printed configuration that decide where an alert goes. The others need not be valid any
    /// more: their secrets are hidden, and what they have inherited may conflict with what was written.
    var routing: YAMLDocument {
        guard let root else { return self }
        var document = self
        let sections = document.keepKeys(of: root, where: Self.routingKeys.contains)
        for receiver in sections["receivers"].map({ nodes[Int($0)].children }) ?? [] {
            document.keepKeys(of: receiver) { !$0.hasSuffix("_configs") }
        }
        for index in nodes.indices { document.mendEmptyValues(under: index) }
        return document
    }

    /// An empty pattern, and an entry of a list that was null, are printed in forms that a file may not have.
    private mutating func mendEmptyValues(under index: Int) {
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

    /// Empty if the node is no mapping.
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

    /// Returns: the values of the keys that remain.
    @discardableResult
    private mutating func keepKeys(of mapping: Int32, where isKept: (String) -> Bool) -> [String: Int32] {
        let kept = pairs(of: mapping).filter { isKept(nodes[Int($0.key)].value) }
        nodes[Int(mapping)].children = kept.flatMap { [$0.key, $0.value] }
        return Dictionary(kept.map { (nodes[Int($0.key)].value, $0.value) }) { first, _ in first }
    }
}
