import AMConfig
import AMCore
import AMText

/// What was added, removed and changed between two configurations, regardless of the effect on alerts.
struct StructureDiff {
    struct Entry: Equatable {
        enum Kind: String { case added, removed, changed, moved }

        var kind: Kind
        /// `route`, `receiver`, `inhibit_rule`, `time_interval`, or a key of the file.
        var what: String
        var name: String
        /// The changes within the entry, one per line.
        var details: [String] = []
    }

    private(set) var entries: [Entry] = []

    init(_ old: ComparedConfiguration, _ new: ComparedConfiguration) {
        addRoutes(old.settings.route, new.settings.route)
        addRules(old.settings.inhibitRules, new.settings.inhibitRules)
        let (before, after) = (old.sections, new.sections)
        addNamed("receiver", before["receivers"], after["receivers"])
        addNamed("time_interval", before["time_intervals"], after["time_intervals"])
        addNamed("mute_time_interval", before["mute_time_intervals"], after["mute_time_intervals"])
        let done: Set<String> = [
            "route", "inhibit_rules", "receivers", "time_intervals", "mute_time_intervals",
        ]
        for key in Set(before.keys).union(after.keys).subtracting(done).sorted() {
            let lines = ValueDiff.lines(before[key] ?? .null, after[key] ?? .null, at: "")
            if !lines.isEmpty { entries.append(Entry(kind: .changed, what: key, name: "", details: lines)) }
        }
        addTemplates(old.templates, new.templates)
        if old.secrets != new.secrets {
            entries.append(
                Entry(kind: .changed, what: "secrets", name: "", details: ["some differ; they are not shown"])
            )
        }
    }

    /// Adds the names of template files that were added, removed or changed. Their contents are left to tools
    /// like `diff`.
    private mutating func addTemplates(_ old: [String: [UInt8]], _ new: [String: [UInt8]]) {
        for name in Set(old.keys).union(new.keys).sorted() where old[name] != new[name] {
            let kind: Entry.Kind = old[name] == nil ? .added : new[name] == nil ? .removed : .changed
            entries.append(Entry(kind: kind, what: "template_file", name: name))
        }
    }

    // Named sections.

    private mutating func addNamed(_ what: String, _ old: YAMLValue?, _ new: YAMLValue?) {
        let (before, after) = (Self.byName(old), Self.byName(new))
        let counterparts = Dictionary(after.map { ($0.name, $0.value) }) { first, _ in first }
        for (name, value) in before {
            guard let other = counterparts[name] else {
                entries.append(Entry(kind: .removed, what: what, name: name))
                continue
            }
            let lines = ValueDiff.lines(value, other, at: "")
            if !lines.isEmpty {
                entries.append(Entry(kind: .changed, what: what, name: name, details: lines))
            }
        }
        let names = Set(before.map(\.name))
        for (name, _) in after where !names.contains(name) {
            entries.append(Entry(kind: .added, what: what, name: name))
        }
    }

    private static func byName(_ list: YAMLValue?) -> [(name: String, value: YAMLValue)] {
        guard case .list(let all)? = list else { return [] }
        return all.compactMap { value in
            guard case .map(let pairs) = value else { return nil }
            for pair in pairs where pair.key == .text("name") {
                // YAML may read a name as a number or another type.
                if case .text(let name) = pair.value { return (name, value) }
                return (ValueDiff.shortText(pair.value), value)
            }
            return nil
        }
    }

    // Routes.

    private struct FlatRoute {
        var id: String
        var name: String
        var route: Route
        /// The index of the parent route in the flattened list of routes, or nil for the root.
        var parent: Int?
    }

    private static func flattened(of root: Route) -> [FlatRoute] {
        var flatRoutes: [FlatRoute] = []
        var counts: [String: Int] = [:]
        func add(_ route: Route, _ parent: Int?) {
            let label = route.matchers.isEmpty ? "default-route" : route.matchers.listText
            let name =
                parent.map { flatRoutes[$0].parent == nil ? label : "\(flatRoutes[$0].name) > \(label)" }
                ?? label
            let base = parent.map { flatRoutes[$0].id + "\n" + label } ?? label
            let nth = counts[base, default: 0]
            counts[base] = nth + 1
            let at = flatRoutes.count
            flatRoutes.append(
                FlatRoute(
                    id: "\(base)#\(nth)", name: nth == 0 ? name : "\(name) (\(nth + 1))", route: route,
                    parent: parent))
            for child in route.children { add(child, at) }
        }
        add(root, nil)
        return flatRoutes
    }

    private mutating func addRoutes(_ old: Route, _ new: Route) {
        let (before, after) = (Self.flattened(of: old), Self.flattened(of: new))
        let counterparts = Dictionary(uniqueKeysWithValues: after.enumerated().map { ($1.id, $0) })
        var taken: Set<Int> = []
        var changes: [Int: [String]] = [:]
        for (index, flat) in before.enumerated() {
            // The two roots always correspond.
            guard let counterpart = index == 0 ? 0 : counterparts[flat.id] else {
                entries.append(
                    Entry(
                        kind: .removed, what: "route", name: flat.name,
                        details: ["receiver: \(flat.route.receiver)"]))
                continue
            }
            taken.insert(counterpart)
            var lines = after[counterpart].route.ownDifferences(from: flat.route)
            if after[counterpart].route.continues != flat.route.continues {
                lines.append("continue: \(flat.route.continues) -> \(after[counterpart].route.continues)")
            }
            changes[index] = lines
            // Omit changes that the parent has too, because they are inherited.
            let above = flat.parent.flatMap { changes[$0] } ?? []
            let own = lines.filter { !above.contains($0) }
            if !own.isEmpty {
                entries.append(Entry(kind: .changed, what: "route", name: flat.name, details: own))
            }
            addOrder(flat, after[counterpart].route)
        }
        for (index, flat) in after.enumerated() where !taken.contains(index) {
            entries.append(
                Entry(
                    kind: .added, what: "route", name: flat.name,
                    details: ["receiver: \(flat.route.receiver)"]))
        }
    }

    /// The order of routes matters, as the first match without `continue` ends the search.
    private mutating func addOrder(_ flat: FlatRoute, _ new: Route) {
        let (before, after) = (
            flat.route.children.map { $0.matchers.listText }, new.children.map { $0.matchers.listText }
        )
        let both = Set(before).intersection(after)
        if before.filter(both.contains) != after.filter(both.contains) {
            entries.append(
                Entry(
                    kind: .moved, what: "route", name: flat.name,
                    details: ["the routes below it come in another order"]))
        }
    }

    // Inhibition.

    private mutating func addRules(_ old: [InhibitRule], _ new: [InhibitRule]) {
        var rest = RemainingRules(new)
        for rule in old {
            if rest.take(sameAs: rule) { continue }
            if let changed = rest.take(named: rule.name) {
                entries.append(
                    Entry(
                        kind: .changed, what: "inhibit_rule", name: rule.name,
                        details: ["\(rule.conditions) -> \(changed.conditions)"]))
            } else {
                entries.append(Entry(kind: .removed, what: "inhibit_rule", name: rule.text))
            }
        }
        entries += rest.all.map { Entry(kind: .added, what: "inhibit_rule", name: $0.text) }
    }
}

/// The rules of the new configuration that are not matched with an old one yet.
private struct RemainingRules {
    private var rules: [InhibitRule?]
    /// For each distinct rule, the indexes at which it occurs in `rules`, in descending order.
    private var same: [InhibitRule: [Int]] = [:]
    private var named: [String: [Int]] = [:]

    init(_ rules: [InhibitRule]) {
        self.rules = rules
        for (index, rule) in rules.enumerated().reversed() {
            same[rule, default: []].append(index)
            if !rule.name.isEmpty { named[rule.name, default: []].append(index) }
        }
    }

    /// In the order of the file.
    var all: [InhibitRule] { rules.compactMap(\.self) }

    mutating func take(sameAs rule: InhibitRule) -> Bool {
        while let index = same[rule]?.popLast() {
            if rules[index] == nil { continue }
            rules[index] = nil
            return true
        }
        return false
    }

    mutating func take(named name: String) -> InhibitRule? {
        while let index = named[name]?.popLast() {
            guard let rule = rules[index] else { continue }
            rules[index] = nil
            return rule
        }
        return nil
    }
}

struct ComparedConfiguration {
    let path: String
    let settings: Settings
    /// The configuration with its defaults, by top-level key. Secrets are hidden.
    let sections: [String: YAMLValue]
    let secrets: [Secret]
    /// The contents of the template files by file name.
    let templates: [String: [UInt8]]
    /// The patterns of `templates` as they are written, so that they are the same in any directory.
    let patterns: [(text: String, hasFiles: Bool)]

    init(
        _ path: String, addedDirectory: String, _ configuration: Configuration<some Sendable>,
        _ files: FileAccess
    ) throws(FileAccess.Failure) {
        self.path = path
        var templates: [String: [UInt8]] = [:]
        var patterns: [(text: String, hasFiles: Bool)] = []
        for (index, pattern) in configuration.templates.enumerated() where !pattern.isEmpty {
            let matches: [String] = try files.glob(pattern)
            let written: String? = configuration.locations.text(
                at: ConfigPath().key("templates").index(index))
            patterns.append((written ?? pattern, !matches.isEmpty))
            for file in matches {
                let name = file.split(separator: "/").last.map(String.init) ?? file
                templates[name] = FileText.normalized(try files.read(file))
            }
        }
        self.templates = templates
        self.patterns = patterns
        settings = configuration.settings
        secrets = configuration.maskedValues.value
        // Strip the longer path first, because one directory may be inside the other.
        let directories =
            ([FilePath.directory(of: path)]
            + (addedDirectory.isEmpty ? [] : [FilePath.clean(addedDirectory)]))
            .sorted { $0.utf8.count > $1.utf8.count }
        var sections: [String: YAMLValue] = [:]
        if case .map(let pairs)? = YAMLValue.reading(configuration.original) {
            for pair in pairs {
                if case .text(let key) = pair.key {
                    sections[key] = directories.reduce(pair.value) { Self.relative($0, to: $1 + "/") }
                }
            }
        }
        self.sections = sections
    }

    /// Makes paths relative again, so that the directory of the file makes no difference.
    private static func relative(_ value: YAMLValue, to directory: String) -> YAMLValue {
        switch value {
        case .text(let text) where text.utf8.starts(with: directory.utf8):
            .text(String(text.dropFirst(directory.count)))
        case .list(let all): .list(all.map { relative($0, to: directory) })
        case .map(let pairs): .map(pairs.map { YAMLValue.Pair($0.key, relative($0.value, to: directory)) })
        default: value
        }
    }
}

/// Differences between two values of a file.
enum ValueDiff {
    /// One line for each value that differs.
    static func lines(_ old: YAMLValue, _ new: YAMLValue, at path: String) -> [String] {
        if old == new { return [] }
        switch (old, new) {
        case (.map(let before), .map(let after)):
            var lines: [String] = []
            let counterparts = Dictionary(after.map { ($0.key, $0.value) }) { first, _ in first }
            let keys = Set(before.map(\.key))
            for pair in before {
                let name = shortText(pair.key)
                let other = counterparts[pair.key] ?? .null
                lines += Self.lines(pair.value, other, at: path.isEmpty ? name : "\(path).\(name)")
            }
            for pair in after where !keys.contains(pair.key) {
                let name = shortText(pair.key)
                lines += Self.lines(.null, pair.value, at: path.isEmpty ? name : "\(path).\(name)")
            }
            return lines
        case (.list(let before), .list(let after)) where !before.isEmpty && !after.isEmpty:
            return (0..<max(before.count, after.count)).flatMap { index in
                Self.lines(
                    index < before.count ? before[index] : .null, index < after.count ? after[index] : .null,
                    at: "\(path)[\(index)]")
            }
        default:
            let prefix = path.isEmpty ? "" : "\(path): "
            return ["\(prefix)\(shortText(old)) -> \(shortText(new))"]
        }
    }

    /// The maximum length of a value in a line, in Unicode scalars.
    private static let maxShown = 200

    static func shortText(_ value: YAMLValue) -> String {
        let text: String
        switch value {
        case .null: text = "none"
        case .bool(let value): text = "\(value)"
        case .int(let value): text = "\(value)"
        case .uint(let value): text = "\(value)"
        case .float(let value): text = GoNumber.format(value)
        case .text(let value):
            let isPlain = !value.isEmpty && value.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F }
            text = isPlain ? value : Quote.quote(value)
        case .list(let all): text = "[\(all.map(shortText).joined(separator: ", "))]"
        case .map(let pairs):
            text = "{\(pairs.map { "\(shortText($0.key)): \(shortText($0.value))" }.joined(separator: ", "))}"
        }
        let cut = Truncate.runes(text, maxShown)
        return cut.text
    }
}
