package import AMModel
package import AMText

/// Decodes the nodes of one document into values, and collects type errors.
/// After a wrong type, an unknown key or a repeated key, decoding continues. An invalid value stops it.
/// Source: yaml.v2 decode.go.
package final class Decoding {
    let document: YAMLDocument
    let environment: DecodingEnvironment
    private(set) var typeErrors: [ConfigError.Part] = []
    /// For each section that is being decoded, the keys that it allows, outermost section first. They are
    /// used to suggest corrections for unknown keys.
    private var openSections: [[String]] = []
    /// Log lines to write once the configuration is in force.
    private(set) var warnings: [LogLine] = []

    /// The AMServer-only keys in the file, which Alertmanager would reject. In the order in which they were
    /// found.
    private(set) var ownKeys: [OwnKey] = []

    /// The secrets in the file. In the order in which they were found.
    private(set) var secrets: [Secret] = []

    /// The innermost node whose value was rejected.
    private(set) var invalidNode: Int32?

    /// The maximum number of unknown keys that get a suggested correction.
    private static let maxSuggestedKeys = 50

    /// Whether type errors must not quote the current value.
    private var redactsValues = false

    private var decodeCount = 0
    private var aliasCount = 0
    private var aliasDepth = 0
    private var followed: Set<Int32> = []

    init(_ document: YAMLDocument, environment: DecodingEnvironment) {
        self.document = document
        self.environment = environment
    }

    package func warn(_ line: LogLine) { warnings.append(line) }

    /// Records a secret, so that it can be redacted.
    func recordSecret(_ text: String) {
        if !text.isEmpty && text != Secret.mask { secrets.append(Secret(text)) }
    }

    /// Decodes a value that type errors must not quote.
    func withValuesRedacted(_ body: () throws(ConfigError) -> Bool) throws(ConfigError) -> Bool {
        redactsValues = true
        defer { redactsValues = false }
        return try body()
    }

    /// Records a key that Alertmanager does not know.
    func recordOwnKey(_ name: String, at node: YAMLNode, in type: String) {
        ownKeys.append(OwnKey(name: name, typeName: type, location: SourceLocation(node)))
    }

    /// Records whether Alertmanager would accept a key as the current section uses it. This is for keys that
    /// Alertmanager knows, but rejects in some uses. An accepted key is removed from `ownKeys`.
    /// - Parameter rejection: Alertmanager's error message, or nil if it accepts the key as it is used here.
    package func recordCompatibility(_ name: String, rejection: String?) {
        while let last = ownKeys.lastIndex(where: { $0.name == name && $0.rejection == nil }) {
            if rejection == nil { ownKeys.remove(at: last) } else { ownKeys[last].rejection = rejection }
        }
    }

    package func node(_ index: Int32) -> YAMLNode { document.nodes[Int(index)] }

    /// The children of a node, or nil if the node is of another kind.
    func children(of index: Int32, _ kind: YAMLNode.Kind) -> [Int32]? {
        document.nodes[Int(index)].kind == kind ? document.nodes[Int(index)].children : nil
    }

    /// Decodes a node into a value.
    /// - Returns: False if a type error was recorded.
    /// - Throws: The first error about an invalid value.
    @_semantics("optimize.sil.specialize.generic.never")
    package func decode<Value>(
        _ index: Int32, into value: inout Value, as type: FieldType<Value>
    ) throws(ConfigError) -> Bool {
        try count()
        if let targets = children(of: index, .alias) {
            guard followed.insert(index).inserted, let target = targets.first else {
                throw .yaml("anchor '\(node(index).value)' value contains itself")
            }
            aliasDepth += 1
            defer {
                aliasDepth -= 1
                followed.remove(index)
            }
            return try decode(target, into: &value, as: type)
        }
        if document.nodes[Int(index)].role == .null {
            _ = try YAMLScalar(node(index))
            value = type.zero
            return true
        }
        do throws(ConfigError) {
            return try type.decode(index, &value, self)
        } catch {
            if invalidNode == nil { invalidNode = index }
            throw error
        }
    }

    /// Decodes a key of a section, or returns nil if a type error was recorded.
    func key(at index: Int32) throws(ConfigError) -> String? {
        if document.nodes[Int(index)].role == .text {
            try count()
            return document.nodes[Int(index)].value
        }
        var name: String = ""
        return try decode(index, into: &name, as: .string) ? name : nil
    }

    /// Counts one decoding step, and rejects a small document that aliases expand into a huge one.
    private func count() throws(ConfigError) {
        decodeCount += 1
        guard aliasDepth > 0 else { return }
        aliasCount += 1
        guard aliasCount > 100, decodeCount > 1000 else { return }
        let low = 400_000.0
        let high = 4_000_000.0
        let share = min(max((Double(decodeCount) - low) / (high - low), 0), 1)
        if Double(aliasCount) / Double(decodeCount) > 0.99 - 0.89 * share
            || aliasCount > ConfigLimits.aliasedValues
        {
            throw .yaml("document contains excessive aliasing")
        }
    }

    /// Runs `body`, which decodes a section, with the section's allowed keys added to `openSections`.
    func within(_ keys: [String], _ body: () throws(ConfigError) -> Void) throws(ConfigError) {
        openSections.append(keys)
        defer { openSections.removeLast() }
        try body()
    }

    /// Runs a part of the decoding, and returns whether it recorded no type errors.
    func isClean(_ body: () throws(ConfigError) -> Void) throws(ConfigError) -> Bool {
        let before = typeErrors.count
        try body()
        return typeErrors.count == before
    }
}

// Type errors.
extension Decoding {
    /// One error that lists all type errors, or nil if there are none.
    var typeErrorList: ConfigError? { typeErrors.isEmpty ? nil : .listing(typeErrors) }

    private func addTypeError(_ node: YAMLNode, _ text: String, advice: String = "") {
        typeErrors.append(ConfigError.Part(location: SourceLocation(node), text: text, advice: advice))
    }

    /// Records that a node cannot be decoded into a type. Always false, for the caller to return.
    package func addTypeMismatch(_ node: YAMLNode, _ scalar: YAMLScalarTag? = nil, into type: String) -> Bool
    {
        let natural: String
        switch node.kind {
        case .sequence: natural = "!!seq"
        case .mapping: natural = "!!map"
        case .scalar, .alias: natural = scalar?.text ?? "!!str"
        }
        let tag = node.tag.isEmpty ? natural : YAMLScalar.short(node.tag)
        var shown = ""
        if tag != "!!seq" && tag != "!!map" {
            let isHidden =
                node.isExpanded || redactsValues && node.value.utf8.count >= Secret.minRedactedLength
            shown = " `\(isHidden ? Secret.mask : Self.shortened(node.value))`"
        }
        addTypeError(node, "cannot unmarshal \(tag)\(shown) into \(type)")
        return false
    }

    /// Shortens a value for error messages: one of more than ten bytes is truncated to seven.
    private static func shortened(_ value: String) -> String {
        value.utf8.count > 10 ? String(decoding: value.utf8.prefix(7), as: UTF8.self) + "..." : value
    }

    func addUnknownKey(_ name: String, at node: YAMLNode, in type: String) {
        let isAdvised = typeErrors.count < Self.maxSuggestedKeys
        let keys = KeyAdvice(openSections)
        // In `{routing_key:KEY}`, `{routing_key=KEY}` and `{routing_key KEY}`, the value is a part of the key. So
        // cut the name at the first character that no field has, unless it is a misspelling like `send-resolved`.
        let key: String = String(
            name.unicodeScalars.prefix {
                $0.isASCII && (Character($0).isLetter || Character($0).isNumber || $0 == "_")
            })
        let mayHoldSecret: Bool = name.utf8.count - key.utf8.count > Secret.minRedactedLength
        if !mayHoldSecret || isAdvised && keys.isMisspelling(name) {
            return addTypeError(
                node, "field \(name) not found in type \(type)",
                advice: isAdvised ? keys.advice(for: name) : "")
        }
        let isKnown: Bool = openSections.last?.contains(key) == true
        // What does not look like a field may be the beginning of a secret, such as a UUID.
        let isShown: Bool = isKnown || key.allSatisfy { $0.isLowercase || $0 == "_" }
        let shown: String = isShown ? String(name.unicodeScalars.prefix(key.utf8.count + 1)) : ""
        let advice: String = isKnown ? "put a colon and a space after the key" : ""
        addTypeError(
            node, "field \(shown)\(Secret.mask) not found in type \(type)",
            advice: shown.hasSuffix(":") ? "put a space after the colon" : advice)
    }

    func addRepeatedKey(_ name: String, at node: YAMLNode, in type: String) {
        addTypeError(node, "field \(name) already set in type \(type)")
    }

    /// - Parameter key: The key as Go's `%#v` shows it.
    func addRepeatedMapKey(_ key: String, at node: YAMLNode) {
        addTypeError(node, "key \(key) already set in map")
    }
}

/// The short tag of a scalar's type, for a type error.
package struct YAMLScalarTag: Sendable {
    let text: String
}

// Mappings and merges.
extension Decoding {
    /// Calls `pair` for each key and value of a mapping, and `merge` for each mapping that is merged into it
    /// with `<<`.
    func pairs(
        in children: [Int32], merge: (Int32) throws(ConfigError) -> Void,
        pair: (_ key: Int32, _ value: Int32) throws(ConfigError) -> Void
    ) throws(ConfigError) {
        var index = 0
        while index + 1 < children.count {
            let key = children[index]
            let value = children[index + 1]
            index += 2
            if document.nodes[Int(key)].role == .mergeKey {
                try self.merge(value, merge)
            } else {
                try pair(key, value)
            }
        }
    }

    /// Merges a mapping, an alias of a mapping, or a list of these. In a list, earlier entries win.
    private func merge(_ value: Int32, _ body: (Int32) throws(ConfigError) -> Void) throws(ConfigError) {
        let node = node(value)
        switch node.kind {
        case .mapping: try body(value)
        case .alias:
            try requireMapping(value)
            try body(value)
        case .sequence:
            for item in node.children.reversed() {
                try requireMapping(item)
                try body(item)
            }
        case .scalar: throw Self.noMapping
        }
    }

    private func requireMapping(_ index: Int32) throws(ConfigError) {
        let node = node(index)
        let target = node.kind == .alias ? node.children.first.map { self.node($0) } ?? node : node
        guard target.kind == .mapping else { throw Self.noMapping }
    }

    private static var noMapping: ConfigError {
        .yaml("map merge requires map or sequence of maps as the value")
    }
}

/// What decoding needs besides the document.
package struct DecodingEnvironment: Sendable {
    /// How matchers are read and which label names are valid.
    package let dialect: MatcherDialect
    /// The rules of time zones by name.
    package let zones: ZoneDatabase

    package init(dialect: MatcherDialect, zones: ZoneDatabase) {
        self.dialect = dialect
        self.zones = zones
    }
}
