internal import AMText

/// Joins the files of `--config.dir` into the document of the main file. The result is decoded, checked and
/// reviewed as one file would be; each node keeps its own file and line.
struct DocumentJoin {
    /// How the value of a top-level key in an added file is merged into the main file.
    enum Rule {
        /// Its entries follow those of the main file.
        case appended
        /// Like `appended`, for entries with a unique `name`. The string is what errors call such an entry.
        case named(String)
        /// Its entries become children of the root route, before those of the main file.
        case routes
        /// It may be in one file only.
        case once
    }

    /// The top-level keys that an added file may have.
    static var keys: KeyValuePairs<String, Rule> {
        [
            "routes": .routes,
            "receivers": .named("receiver"),
            "inhibit_rules": .appended,
            "time_intervals": .named("time interval"),
            "templates": .appended,
            "silence_policy": .once,
            "heartbeats": .named("heartbeat"),
            "inbound_webhooks": .named("inbound webhook"),
        ]
    }

    private typealias Member = (key: Int32, value: Int32)

    private let keys: KeyValuePairs<String, Rule>
    private let main: SourceLocations
    private var nodes: [YAMLNode]
    /// The top-level members of the added files, by key. In the order of the files.
    private var members: [String: [Member]] = [:]
    /// One warning for each entry of the main file that an added file has replaced, and that
    /// prometheus-operator had generated from a Kubernetes `AlertmanagerConfig` object.
    private(set) var conflicts: [ReviewFinding] = []

    init(_ main: YAMLDocument, keys: KeyValuePairs<String, Rule> = Self.keys) {
        self.keys = keys
        self.main = SourceLocations(main)
        nodes = main.nodes
    }

    /// Adds the next file.
    /// All files together may have `ConfigLimits.nodes` nodes.
    mutating func add(_ document: YAMLDocument) throws(ConfigError) {
        guard let root = document.nodes.first, !root.isNull else { return }
        guard nodes.count + document.nodes.count <= ConfigLimits.nodes else {
            throw ConfigError("the files have more than \(ConfigLimits.nodes) values together", at: root)
        }
        guard root.kind == .mapping else { throw ConfigError("expected keys: \(knownKeys)", at: root) }
        let offset = Int32(nodes.count)
        for var node in document.nodes {
            node.children = node.children.map { $0 + offset }
            nodes.append(node)
        }
        let children = self[offset].children
        for position in stride(from: 0, to: children.count - 1, by: 2) {
            try addMember((children[position], children[position + 1]))
        }
    }

    /// Whether the files so far have no entry at all.
    var addsNothing: Bool { members.values.joined().allSatisfy { entries(of: $0.value) == [] } }

    private var knownKeys: String { keys.map(\.key).joined(separator: ", ") }

    private mutating func addMember(_ member: Member) throws(ConfigError) {
        let key = self[member.key]
        guard let rule = keys.first(where: { $0.key == key.value })?.value else {
            throw ConfigError(
                "field \(key.value) is not allowed in a file of --config.dir, which may have: \(knownKeys)",
                at: key)
        }
        var earlier = members[key.value]?.last.map { SourceLocation(self[$0.key]) }
        if case .once = rule {
            earlier = earlier ?? main.location(of: ConfigPath().key(key.value))
        } else {
            guard entries(of: member.value) != nil else {
                throw ConfigError("\(key.value) must be a list, with a dash before each entry", at: key)
            }
            if earlier?.file != key.file { earlier = nil }
        }
        if let earlier {
            throw ConfigError("field \(key.value) is already set in \(earlier.shortText)", at: key)
        }
        members[key.value, default: []].append(member)
    }

    /// Returns the whole configuration. Malformed values of the main file are kept, so the decoder rejects
    /// them.
    mutating func joined() throws(ConfigError) -> YAMLDocument {
        guard let root = main.document.root, self[root].kind == .mapping else { return main.document }
        for (name, rule) in keys {
            guard let first = members[name]?.first else { continue }
            let added = members[name, default: []].flatMap { entries(of: $0.value) ?? [] }
            switch rule {
            case .once: nodes[Int(root)].children += [first.key, first.value]
            case .routes: prepend(routes: added, key: first.key, below: root)
            case .appended:
                guard let own = mainEntries(ConfigPath().key(name)) else { continue }
                set(first.key, to: list(own + added, at: first.key), in: root)
            case .named(let noun):
                guard let own = mainEntries(ConfigPath().key(name)) else { continue }
                let all = try unique(own, added, noun, hasPlaceholders: name == "receivers")
                set(first.key, to: list(all, at: first.key), in: root)
            }
        }
        return YAMLDocument(nodes: nodes)
    }

    private mutating func prepend(routes: [Int32], key: Int32, below root: Int32) {
        let path = ConfigPath().key("route")
        guard let route = main.node(at: path), self[route].kind == .mapping,
            let own = mainEntries(path.key("routes"))
        else { return }
        // Copy the route: an alias in one of its new children may refer to it, which would create a cycle.
        let copy = append(self[route])
        set(key, to: list(routes + own, at: key), in: copy)
        var name = self[key]
        name.value = "route"
        set(append(name), to: copy, in: root)
    }

    /// Merges the entries of the main file (`own`) and of the added files. A repeated name is an error, with
    /// two exceptions in which the added entry replaces the entry of the main file:
    /// - That entry is a *placeholder*, a receiver that has only a name.
    /// - prometheus-operator generated that entry from a Kubernetes `AlertmanagerConfig` object. An error
    ///   would let anyone who can edit such an object keep the server from starting.
    private mutating func unique(
        _ own: [Int32], _ added: [Int32], _ noun: String, hasPlaceholders: Bool
    ) throws(ConfigError) -> [Int32] {
        let locations = SourceLocations(YAMLDocument(nodes: nodes))
        func name(of entry: Int32) -> YAMLNode? {
            locations.value(of: "name", in: entry).map { self[$0] }.flatMap { $0.value.isEmpty ? nil : $0 }
        }
        let mainFile = self[0].file
        var all = own
        var known: [String: (position: Int, name: YAMLNode, isPlaceholder: Bool)] = [:]
        for (position, entry) in own.enumerated() {
            guard let name = name(of: entry) else { continue }
            let keys = self[resolved(entry)].children
            let hasOnlyName = keys.count == 2 && self[keys[0]].value == "name"
            known[name.value] = (position, name, hasPlaceholders && hasOnlyName)
        }
        for entry in added {
            var position = all.count
            if let name = name(of: entry) {
                if let other = known[name.value] {
                    if !other.isPlaceholder {
                        let location = SourceLocation(other.name).shortText
                        let text = "\(noun) \(Quote.quote(name.value)) is already defined in \(location)"
                        guard other.name.file == mainFile, ObjectReferences.isOfObject(name.value) else {
                            throw ConfigError(text, at: name)
                        }
                        conflicts.append(
                            ReviewFinding(
                                .warning, "object-replaced", at: ConfigPath(),
                                text + ", and what is set there is ignored",
                                suggestion: "Remove it from the AlertmanagerConfig object or from the folder."
                            ).located(at: SourceLocation(name)))
                    }
                    position = other.position
                }
                known[name.value] = (position, name, false)
            }
            if position < all.count { all[position] = entry } else { all.append(entry) }
        }
        return all
    }

    // Nodes.

    private subscript(index: Int32) -> YAMLNode { nodes[Int(index)] }

    /// The target of an alias, which is never an alias itself.
    private func resolved(_ index: Int32) -> Int32 {
        self[index].kind == .alias ? self[index].children[0] : index
    }

    /// The entries of a list. Empty for a null, and nil for any other node.
    private func entries(of index: Int32) -> [Int32]? {
        let node = self[resolved(index)]
        if node.kind == .scalar { return (try? YAMLScalar(node)) == .null ? [] : nil }
        return node.kind == .sequence ? node.children : nil
    }

    private func mainEntries(_ path: ConfigPath) -> [Int32]? {
        guard let index = main.node(at: path) else { return [] }
        return entries(of: index)
    }

    /// Creates a list with the source location of another node.
    private mutating func list(_ entries: [Int32], at other: Int32) -> Int32 {
        let source = self[other]
        return append(
            YAMLNode(
                kind: .sequence, isImplicit: true, line: source.line, column: source.column, tag: "",
                value: "",
                children: entries, file: source.file))
    }

    private mutating func append(_ node: YAMLNode) -> Int32 {
        nodes.append(node)
        return Int32(nodes.count - 1)
    }

    /// Sets a key of a mapping. The key goes last, so that it overrides keys that are merged in with `<<`.
    private mutating func set(_ key: Int32, to value: Int32, in mapping: Int32) {
        var children = self[mapping].children
        var key = key
        let written = stride(from: 0, to: children.count - 1, by: 2).first {
            self[children[$0]].value == self[key].value
        }
        if let written {
            key = children[written]
            children.removeSubrange(written...written + 1)
        }
        nodes[Int(mapping)].children = children + [key, value]
    }
}
