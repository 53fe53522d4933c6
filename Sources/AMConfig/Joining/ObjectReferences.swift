internal import AMText

/// Removes references from files of `--config.dir` to receivers and time intervals of missing Kubernetes
/// `AlertmanagerConfig` objects.
///
/// prometheus-operator generates the main file from such objects, and omits an object that is deleted or
/// invalid. That must not keep the server from starting, so references to the object are removed from the
/// merged document, in a way that still pages somebody.
struct ObjectReferences {
    private(set) var document: YAMLDocument
    /// One for each missing name, at its first use.
    private(set) var problems: [ReviewFinding] = []

    private enum Kind: String {
        case receiver
        case interval = "time interval"
    }

    /// The merged document before any reference was removed.
    private let joined: SourceLocations
    private let main: String?
    private var defined: [Kind: Set<String>] = [:]
    private var reported: Set<String> = []
    /// Aliases may lead to the same route many times, and may form a cycle.
    private var visitedRoutes: Set<Int32> = []

    /// - Parameter main: The path of the main file.
    init(_ document: YAMLDocument, main: String?) {
        self.document = document
        self.main = main
        joined = SourceLocations(document)
    }

    /// Whether a name has the operator's form, `NAMESPACE/OBJECT/NAME`.
    static func isOfObject(_ name: String) -> Bool { name.split(separator: "/").count >= 3 }

    mutating func removeMissing() {
        func names(_ keys: String...) -> Set<String> {
            Set(keys.flatMap { entries($0, in: 0) }.map { text("name", in: $0) })
        }
        defined = [.receiver: names("receivers"), .interval: names("time_intervals", "mute_time_intervals")]
        for receiver in entries("receivers", in: 0) where isAdded(receiver) {
            keepSteps(of: receiver)
            keep("announce", in: receiver) { !$0.isMissing(.receiver, $1) }
            keepRotations(of: receiver)
        }
        guard let root = joined.value(of: "route", in: 0) else { return }
        let receiver = text("receiver", in: root)
        keep("routes", in: root) { !$0.isAdded($1) || $0.keeps(route: $1, below: receiver) }
    }

    /// Returns whether to keep a route. If its receiver is missing, the route is removed, so its alerts go to
    /// the next route. If it has child routes or escalation steps, it is kept and uses the parent's receiver.
    /// - Parameter isReplacing: Whether `parent` is itself a substitute for the missing receiver of an
    ///   ancestor route.
    private mutating func keeps(
        route: Int32, below parent: String, isReplacing: Bool = false, depth: Int = 0
    ) -> Bool {
        let name = joined.value(of: "receiver", in: route)
        let isGone = name.map { isMissing(.receiver, $0) } ?? false
        if isGone, entries("routes", in: route).isEmpty, entries("escalate", in: route).isEmpty {
            return false
        }
        guard depth < ConfigLimits.depth, visitedRoutes.insert(route).inserted else { return true }
        let own = text("receiver", in: route)
        let receiver = isGone || own.isEmpty ? parent : own
        let isReplacing = isGone || own.isEmpty && isReplacing
        if isGone { clear("receiver", in: route) }
        keepSteps(of: route, except: isReplacing ? receiver : nil)
        keep("mute_time_intervals", in: route) { !$0.isMissing(.interval, $1) }
        if entries("active_time_intervals", in: route).count(where: { isMissing(.interval, $0) }) > 0 {
            clear("active_time_intervals", in: route)
        }
        keep("routes", in: route) {
            $0.keeps(route: $1, below: receiver, isReplacing: isReplacing, depth: depth + 1)
        }
        return true
    }

    /// Removes the escalation steps whose receiver is missing.
    /// - Parameter own: If the route's receiver is missing, the receiver that replaces it. Steps to this
    ///   receiver are removed too, because the route already notifies it first.
    private mutating func keepSteps(of owner: Int32, except own: String? = nil) {
        keep("escalate", in: owner) { references, step in
            guard let name = references.joined.value(of: "receiver", in: step) else { return true }
            return !references.isMissing(.receiver, name) && references.node(name).value != own
        }
    }

    private mutating func keepRotations(of receiver: Int32) {
        let written = entries("on_call", in: receiver)
        let kept = keep("on_call", in: receiver) { $0.keeps(rotation: $1) }
        guard kept.last != written.last else { return }
        guard let last = kept.last else {
            clear("on_call", in: receiver)
            clear("remind_before", in: receiver)
            clear("notify_changes", in: receiver)
            return clear("announce", in: receiver)
        }
        // The last rotation was removed. Make the new last one always active, because somebody must be on
        // call at all times.
        clear("active_time_intervals", in: last)
    }

    /// Returns whether to keep a rotation. A missing participant is replaced by the next one, so the shifts
    /// of the others do not move.
    private mutating func keeps(rotation: Int32) -> Bool {
        var participants = entries("receivers", in: rotation)
        let isGone = participants.map { isMissing(.receiver, $0) }
        if isGone.contains(true), let list = joined.value(of: "receivers", in: rotation) {
            guard var next = isGone.firstIndex(of: false).map({ participants[$0] }) else { return false }
            for index in participants.indices.reversed() {
                if isGone[index] { participants[index] = next } else { next = participants[index] }
            }
            document.nodes[Int(list)].children = participants
        }
        let intervals = keep("active_time_intervals", in: rotation) { !$0.isMissing(.interval, $1) }
        return !intervals.isEmpty || entries("active_time_intervals", in: rotation).isEmpty
    }

    /// Whether a node has a name of the form `NAMESPACE/OBJECT/NAME` that the configuration does not define.
    /// Each such name is reported once.
    private mutating func isMissing(_ kind: Kind, _ index: Int32) -> Bool {
        let name = node(index)
        guard Self.isOfObject(name.value), defined[kind]?.contains(name.value) == false else { return false }
        let what = "\(kind.rawValue) \(Quote.quote(name.value))"
        if reported.insert(what).inserted {
            problems.append(
                ReviewFinding(
                    .warning, "object-missing", at: ConfigPath(), "\(what) is not defined, and is left out",
                    suggestion: "The operator omits an AlertmanagerConfig object that is deleted or invalid: "
                        + "restore the object, or remove the name."
                ).located(at: SourceLocation(name)))
        }
        return true
    }

    // Nodes.

    /// The node, or the target of an alias.
    private func node(_ index: Int32) -> YAMLNode {
        let node = joined.document.nodes[Int(index)]
        return node.kind == .alias ? joined.document.nodes[Int(node.children[0])] : node
    }

    private func isAdded(_ index: Int32) -> Bool { node(index).file != main }

    private func text(_ key: String, in mapping: Int32) -> String {
        joined.value(of: key, in: mapping).map { node($0).value } ?? ""
    }

    /// The entries of a list, or empty if the value is missing or is not a list.
    private func entries(_ key: String, in mapping: Int32) -> [Int32] {
        guard let list = joined.value(of: key, in: mapping).map(node), list.kind == .sequence else {
            return []
        }
        return list.children
    }

    /// Filters a list, and returns the remaining entries.
    @discardableResult
    private mutating func keep(_ key: String, in mapping: Int32, if isKept: (inout Self, Int32) -> Bool)
        -> [Int32]
    {
        let written = entries(key, in: mapping)
        let kept = written.filter { isKept(&self, $0) }
        if kept != written, let list = joined.value(of: key, in: mapping) {
            document.nodes[Int(list)].children = kept
        }
        return kept
    }

    /// Makes a value null.
    private mutating func clear(_ key: String, in mapping: Int32) {
        guard let index = joined.value(of: key, in: mapping) else { return }
        let old = node(index)
        document.nodes[Int(index)] = YAMLNode(
            kind: .scalar, isImplicit: true, line: old.line, column: old.column, tag: "", value: "",
            children: [], file: old.file)
    }
}
