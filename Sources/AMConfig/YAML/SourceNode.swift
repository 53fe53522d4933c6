internal import AMModel

/// A value of a YAML file with its location, for AMServer's own files, whose errors name line and column.
/// Aliases and merges are followed; keys are strings and unique.
package struct SourceNode: Sendable {
    package enum Content: Sendable {
        /// `~`, or no value at all.
        case null
        /// A string, number or boolean, as it is written.
        case scalar(String)
        /// `- a`
        case list([SourceNode])
        /// `a: b`. In the order of the file.
        case map([Member])
    }

    /// One key of a mapping.
    package struct Member: Sendable {
        package let key: String
        /// Where the key is.
        package let location: SourceLocation
        package let value: SourceNode
    }

    /// Where the value is; for an alias, where its target is.
    package let location: SourceLocation
    package let content: Content
}

/// Why one of AMServer's own files cannot be read.
package struct SourceError: Error, Sendable, Hashable {
    /// Nil if the error concerns the file as a whole.
    package let location: SourceLocation?
    package let text: String

    package init(_ location: SourceLocation?, _ text: String) {
        self.location = location
        self.text = text
    }
}

extension SourceNode {
    /// The only document of a file, or nil if there is none. `ConfigLimits` apply, with a lower limit on the
    /// number of values.
    package static func read(_ bytes: [UInt8]) throws(SourceError) -> SourceNode? {
        if let line = secondDocument(in: bytes) {
            throw SourceError(
                SourceLocation(line: line, column: 1), "a file may contain only one YAML document")
        }
        let document: YAMLDocument
        do throws(ConfigError) {
            document = try YAMLReader.read(bytes, skipsEmpty: true)
        } catch {
            // Strip the prefix `yaml: line N: `. That number imitates Alertmanager's messages and can be off
            // by one. `error.stop` has the exact location.
            var message = Substring(error.text)
            for opening in ["yaml: ", "line "] where message.hasPrefix(opening) {
                message = message.dropFirst(opening.count)
            }
            if error.text.hasPrefix("yaml: line "), let colon = message.firstRange(of: ": ") {
                message = message[colon.upperBound...]
            }
            throw SourceError(error.stop, String(message))
        }
        guard let root = document.root else { return nil }
        var builder = SourceBuilder(document: document)
        return try builder.node(root)
    }

    /// The line on which a second document with content begins, or nil if there is none.
    static func secondDocument(in bytes: [UInt8]) -> Int? {
        var hasContent = false
        var markAfterContent: Int?
        for (number, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
            var text = line.last == 0x0D ? line.dropLast() : line
            let isMark = text.starts(with: "---".utf8) || text.starts(with: "...".utf8)
            if isMark && [nil, 0x20, 0x09].contains(text.dropFirst(3).first) {
                if hasContent { markAfterContent = number + 1 }
                text = text.dropFirst(3)
            }
            guard let first = text.first(where: { $0 != 0x20 && $0 != 0x09 }), !"#%".utf8.contains(first)
            else { continue }
            if let markAfterContent { return markAfterContent }
            hasContent = true
        }
        return nil
    }
}

/// Builds a tree from the nodes of a document.
private struct SourceBuilder {
    let document: YAMLDocument
    /// Aliases that are being followed.
    private var followed: Set<Int32> = []
    private var count = 0
    private var depth = 0

    /// The maximum number of values, aliased ones included.
    private static let maxValues = 200_000

    init(document: YAMLDocument) { self.document = document }

    mutating func node(_ index: Int32) throws(SourceError) -> SourceNode {
        let node = document.nodes[Int(index)]
        let location = SourceLocation(node)
        count += 1
        // Aliases must not make a small file large.
        guard count <= Self.maxValues else { throw SourceError(location, "too many values") }
        guard depth < ConfigLimits.depth else { throw SourceError(location, "too deep") }
        depth += 1
        defer { depth -= 1 }
        switch node.kind {
        case .alias:
            guard followed.insert(index).inserted, let target = node.children.first else {
                throw SourceError(location, "*\(node.value) contains itself")
            }
            defer { followed.remove(index) }
            return try self.node(target)
        case .scalar:
            return SourceNode(location: location, content: node.isNull ? .null : .scalar(node.value))
        case .sequence:
            var elements: [SourceNode] = []
            for child in node.children { elements.append(try self.node(child)) }
            return SourceNode(location: location, content: .list(elements))
        case .mapping:
            return SourceNode(location: location, content: .map(try members(of: node)))
        }
    }

    private mutating func members(of node: YAMLNode) throws(SourceError) -> [SourceNode.Member] {
        var members: [SourceNode.Member] = []
        var merged: [SourceNode.Member] = []
        var locations: [String: SourceLocation] = [:]
        var at = 0
        while at + 1 < node.children.count {
            let key = document.nodes[Int(node.children[at])]
            let value = try self.node(node.children[at + 1])
            at += 2
            let location = SourceLocation(key)
            guard key.kind == .scalar else { throw SourceError(location, "a key must be a string") }
            if key.isMergeKey {
                merged += try Self.merged(value)
                continue
            }
            if let first = locations.updateValue(location, forKey: key.value) {
                throw SourceError(location, "\(key.value) is set already, on line \(first.line)")
            }
            members.append(SourceNode.Member(key: key.value, location: location, value: value))
        }
        // Keys written in the mapping itself win over merged keys. Among merged keys, the first wins.
        for member in merged where locations.updateValue(member.location, forKey: member.key) == nil {
            members.append(member)
        }
        return members
    }

    private static func merged(_ value: SourceNode) throws(SourceError) -> [SourceNode.Member] {
        switch value.content {
        case .map(let members): return members
        case .list(let all):
            var members: [SourceNode.Member] = []
            for one in all { members += try merged(one) }
            return members
        case .null, .scalar: throw SourceError(value.location, "the value of a merge key must be a mapping")
        }
    }
}
