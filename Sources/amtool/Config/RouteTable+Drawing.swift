import AMCore

// The routing tree, drawn with lines below a dot. Each line ends with a newline.
// Source: cli/routing.go getRouteTreeSlug.
extension RouteTable {
    var drawing: String {
        tree { position in
            let route = entries[position].route
            return (route.continues ? ["continue: true"] : []) + ["receiver: \(route.receiver)"]
        }
    }

    /// The routes that match an alert with these labels. Only those that notify show their receivers.
    /// Source: cli/test_routing.go getMatchingTree.
    func drawing(matching labels: LabelSet) -> String {
        let steps = steps(for: labels)
        let outcomes = Dictionary(uniqueKeysWithValues: steps.map { ($0.route, $0.outcome) })
        return tree(from: steps[0].route) { position in
            switch outcomes[position] {
            case .taken: ["receiver: \(entries[position].route.receiver)"]
            case .passed: []
            case .failed, nil: nil
            }
        }
    }

    /// - Parameter details: Returns what follows the matchers of the route at a position, or nil to omit the
    ///   route.
    private func tree(from root: Int = 0, details: (Int) -> [String]?) -> String {
        ".\n" + lines(of: [root], margin: "", details: details)
    }

    private func lines(of siblings: [Int], margin: String, details: (Int) -> [String]?) -> String {
        let shown = siblings.compactMap { position in details(position).map { (entries[position], $0) } }
        var out = ""
        for (index, (entry, parts)) in shown.enumerated() {
            let isLast = index == shown.count - 1
            let matchers = entry.route.matchers.isEmpty ? "default-route" : entry.route.matchers.listText
            let line = ([matchers] + parts).joined(separator: "  ")
            out += margin + (isLast ? "└── " : "├── ") + line + "\n"
            out += lines(of: entry.children, margin: margin + (isLast ? "    " : "│   "), details: details)
        }
        return out
    }
}
