package import AMText

/// A query for receivers.
package struct ReceiverQuery: Sendable {
    /// The anchored regular expression of the parameter `receiver`.
    package var name: Regexp?
    /// Matchers for the receiver's labels, including `name`.
    package var matchers: [Matcher]

    package init(name: Regexp? = nil, matchers: [Matcher] = []) {
        self.name = name
        self.matchers = matchers
    }

    /// Whether all receivers match.
    package var isOpen: Bool { name == nil && matchers.isEmpty }
}

extension Receiver {
    /// A label of the receiver, or its built-in label `name`. Empty if missing.
    package func label(_ name: String) -> String {
        name.sameBytes(as: "name") ? self.name : labels[name] ?? ""
    }

    package func satisfies(_ matchers: [Matcher]) -> Bool {
        matchers.allSatisfy { $0.matches(label($0.name)) }
    }

    /// The labels as the API shows them: sorted, including `name`.
    package var shownLabels: LabelSet { LabelSet(labels.labels + [Label("name", name)]) }
}

/// A query for receivers, evaluated once for every route of a view.
package struct ReceiverFilter {
    /// For each route, whether the name of its receiver matches the query.
    private var nameMatches: [Bool] = []
    /// For each route, whether the labels of its receiver match the query.
    private var labelsMatch: [Bool] = []
    private let isOpen: Bool
    /// Cached results for each list of routes in `lists`: 0 is not tested yet, 1 is no match, and 2 is a
    /// match.
    private var results: [UInt8]
    private let lists: [[Int]]

    package init(_ query: ReceiverQuery, _ view: AlertmanagerView) {
        isOpen = query.isOpen
        lists = view.routeSets.lists
        results = Array(repeating: 0, count: lists.count)
        for entry in view.routes.entries {
            nameMatches.append(query.name?.matchesWhole(entry.receiver.name) ?? true)
            labelsMatch.append(entry.receiver.satisfies(query.matchers))
        }
    }

    /// Whether the receiver of a route matches.
    package func passes(route: Int) -> Bool { isOpen || (nameMatches[route] && labelsMatch[route]) }

    /// Whether the receivers of a list of routes match. At least one must match the name, and at least one
    /// the label matchers, but not necessarily the same one.
    package mutating func passes(routeSet: UInt32) -> Bool {
        if isOpen { return true }
        let index = Int(routeSet)
        if results[index] == 0 {
            let list = lists[index]
            let passes = list.contains { nameMatches[$0] } && list.contains { labelsMatch[$0] }
            results[index] = passes ? 2 : 1
        }
        return results[index] == 2
    }
}
