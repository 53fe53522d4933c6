internal import AMModel
internal import AMText

/// A position in a file.
package struct SourceLocation: Sendable, Hashable, Comparable {
    /// The path of the file, or nil if there is only one file and errors do not name it.
    package internal(set) var file: String?
    /// Counted from 1.
    package let line: Int
    /// Counted from 1.
    package let column: Int

    package init(file: String? = nil, line: Int, column: Int) {
        self.file = file
        self.line = line
        self.column = column
    }

    init(_ node: YAMLNode) { self.init(file: node.file, line: Int(node.line), column: Int(node.column)) }

    /// `line 3`, or `teams/db.yml:3`.
    package var shortText: String { file.map { "\($0):\(line)" } ?? "line \(line)" }

    package static func < (a: SourceLocation, b: SourceLocation) -> Bool {
        (a.file ?? "", a.line, a.column) < (b.file ?? "", b.line, b.column)
    }
}

/// Finds where the values of a configuration are in its file.
///
/// It stores only the nodes of the document, and follows a path when its location is requested. Aliases and
/// merges are followed as the decoder follows them.
package struct SourceLocations: Sendable {
    let document: YAMLDocument
    /// The maximum number of aliases and merges that are followed for one step.
    private static let maximumHops = 64

    init(_ document: YAMLDocument) { self.document = document }

    /// The location of a value, or nil if it is not in the file. In a mapping, this is the location of its
    /// key.
    package func location(of path: ConfigPath) -> SourceLocation? {
        let found = walk(path)
        return found.isFound ? found.location : nil
    }

    /// The place of a value, or of the nearest enclosing value that is in the file.
    package func nearest(to path: ConfigPath) -> SourceLocation? { walk(path).location }

    /// The value at the end of a path, aliases followed, or nil if it is not in the file.
    func node(at path: ConfigPath) -> Int32? {
        let found = walk(path)
        return found.isFound ? found.value.flatMap(resolved) : nil
    }

    /// The value of a key in a mapping, aliases followed, or nil if there is none.
    func value(of key: String, in mapping: Int32) -> Int32? {
        child(of: mapping, .key(key)).flatMap { resolved($0.value) }
    }

    /// The text of a scalar, or nil if the path does not lead to a scalar.
    package func text(at path: ConfigPath) -> String? {
        let found = walk(path)
        guard found.isFound, let value = found.value, let node = node(value), node.kind == .scalar else {
            return nil
        }
        return node.value
    }

    /// The paths to the first scalars with these strings.
    package func paths(ofTexts texts: Set<String>) -> [String: ConfigPath] {
        guard !texts.isEmpty else { return [:] }
        var found: [String: ConfigPath] = [:]
        DocumentWalk(document).eachValue { path, node in
            if texts.contains(node.value) && found[node.value] == nil { found[node.value] = path }
        }
        return found
    }

    private func walk(_ path: ConfigPath) -> (location: SourceLocation?, value: Int32?, isFound: Bool) {
        guard var current = document.root else { return (nil, nil, false) }
        var location = node(current).map(SourceLocation.init)
        for step in path.steps {
            guard let (next, shown) = child(of: current, step) else { return (location, nil, false) }
            current = next
            location = node(shown).map(SourceLocation.init)
        }
        return (location, current, true)
    }

    /// The child of a node, and the node whose location is reported for it.
    private func child(of index: Int32, _ step: ConfigPath.Step) -> (value: Int32, shown: Int32)? {
        guard let target = resolved(index), let node = node(target) else { return nil }
        switch step {
        case .index(let position):
            guard node.kind == .sequence, node.children.indices.contains(position) else { return nil }
            return (node.children[position], node.children[position])
        case .key(let key):
            var hops = Self.maximumHops
            return value(of: key, in: target, &hops)
        }
    }

    /// Looks up a key in a mapping, including mappings that are merged in with `<<`. The last occurrence
    /// wins, except that within a list such as `<<: [*a, *b]` the first one wins.
    private func value(of key: String, in index: Int32, _ hops: inout Int) -> (value: Int32, shown: Int32)? {
        hops -= 1
        guard hops > 0, let target = resolved(index), let mapping = node(target) else { return nil }
        if mapping.kind == .sequence {
            for child in mapping.children {
                if let found = value(of: key, in: child, &hops) { return found }
            }
            return nil
        }
        guard mapping.kind == .mapping else { return nil }
        var position = mapping.children.count - 2
        while position >= 0 {
            let (keyIndex, valueIndex) = (mapping.children[position], mapping.children[position + 1])
            position -= 2
            guard let keyNode = node(keyIndex) else { continue }
            if keyNode.isMergeKey {
                if let found = value(of: key, in: valueIndex, &hops) { return found }
            } else if keyNode.kind == .scalar, keyNode.value.sameBytes(as: key) {
                return (valueIndex, keyIndex)
            }
        }
        return nil
    }

    /// The node that an alias refers to; other nodes refer to themselves.
    private func resolved(_ index: Int32) -> Int32? {
        var index = index
        for _ in 0..<Self.maximumHops {
            guard let node = node(index) else { return nil }
            guard node.kind == .alias, let target = node.children.first else { return index }
            index = target
        }
        return nil
    }

    private func node(_ index: Int32) -> YAMLNode? {
        document.nodes.indices.contains(Int(index)) ? document.nodes[Int(index)] : nil
    }
}
