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
        return document
    }

    /// Returns: the values of the keys that remain.
    @discardableResult
    private mutating func keepKeys(of mapping: Int32, where isKept: (String) -> Bool) -> [String: Int32] {
        let node = nodes[Int(mapping)]
        guard node.kind == .mapping else { return [:] }
        let pairs = stride(from: 1, to: node.children.count, by: 2)
            .map { (key: node.children[$0 - 1], value: node.children[$0]) }
            .filter { isKept(nodes[Int($0.key)].value) }
        nodes[Int(mapping)].children = pairs.flatMap { [$0.key, $0.value] }
        return Dictionary(pairs.map { (nodes[Int($0.key)].value, $0.value) }) { first, _ in first }
    }
}
