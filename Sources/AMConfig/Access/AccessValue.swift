internal import AMText

/// A value of the access file, with the key that its errors name.
struct AccessValue {
    /// Nil if the key is missing.
    private let content: SourceNode.Content?
    private let location: SourceLocation?
    private let key: String

    /// - Parameter parent: The location that errors report if the key is missing.
    init(_ node: SourceNode?, key: String, parent: SourceLocation? = nil) {
        content = node?.content
        location = node?.location ?? parent
        self.key = key
    }

    var isMissing: Bool { content == nil }

    /// Whether the value is a string that errors may quote. A longer string could be a token from `amtool
    /// token`, and must not be shown.
    var isQuotable: Bool {
        if case .scalar(let text)? = content { text.utf8.count <= AccessFile.maxNameLength } else { false }
    }

    func error(_ problem: String) -> SourceError { SourceError(location, "\(key): \(problem)") }

    func unexpected(_ expected: String) -> SourceError {
        guard isQuotable, case .scalar(let text)? = content else { return error("expected \(expected)") }
        return error("expected \(expected), not \(Quote.quote(text))")
    }

    func text() throws(SourceError) -> String {
        guard case .scalar(let text)? = content else { throw error("expected a text") }
        return text
    }

    func bool() throws(SourceError) -> Bool {
        guard let value = Bool(try text().lowercased()) else { throw unexpected("true or false") }
        return value
    }

    func list() throws(SourceError) -> [AccessValue] {
        switch content {
        case nil, .null?: return []
        case .list(let nodes)?: return try limited(nodes).map { AccessValue($0, key: key) }
        case .scalar?, .map?: throw error("expected a list")
        }
    }

    func nonEmptyList() throws(SourceError) -> [AccessValue] {
        let entries = try list()
        if entries.isEmpty { throw error("expected a list with at least one entry") }
        return entries
    }

    /// The members of a mapping whose keys the user chooses.
    func members() throws(SourceError) -> [(name: String, value: AccessValue)] {
        try pairs().map { ($0.key, AccessValue($0.value, key: key)) }
    }

    /// Rejects all keys that are not in `known`.
    /// - Returns: A function that looks up the value of a key.
    func keys(_ known: String...) throws(SourceError) -> (String) -> AccessValue {
        let pairs = try pairs()
        for pair in pairs where !known.contains(pair.key) {
            throw AccessValue(SourceNode(location: pair.location, content: .scalar(pair.key)), key: key)
                .unexpected("one of the keys " + known.joined(separator: ", "))
        }
        return { [location] name in
            AccessValue(pairs.first { $0.key == name }?.value, key: name, parent: location)
        }
    }

    private func pairs() throws(SourceError) -> [SourceNode.Member] {
        switch content {
        case nil, .null?: return []
        case .map(let members)?: return try limited(members)
        case .scalar?, .list?: throw error("expected a mapping")
        }
    }

    private func limited<Entry>(_ entries: [Entry]) throws(SourceError) -> [Entry] {
        if entries.count <= AccessFile.maxEntries { return entries }
        throw error("\(entries.count) entries (limit: \(AccessFile.maxEntries))")
    }
}
