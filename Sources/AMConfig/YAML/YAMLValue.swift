internal import AMModel
internal import AMText

/// A value of a free-form part of a configuration (`payload`, `details`, `fields`, `claims`), with its types.
package indirect enum YAMLValue: Sendable, Hashable {
    /// `~`
    case null
    /// `yes`, `false`
    case bool(Bool)
    case int(Int64)
    /// An integer beyond the range of `int`.
    case uint(UInt64)
    /// A number with a fraction or exponent.
    case float(Double)
    /// Text; timestamps too, as they are written.
    case text(String)
    case list([YAMLValue])
    /// A mapping. In the order of the file, with unique keys.
    case map([Pair])

    package struct Pair: Sendable, Hashable {
        /// The key; never a list or a mapping.
        package let key: YAMLValue
        package let value: YAMLValue

        package init(_ key: YAMLValue, _ value: YAMLValue) {
            self.key = key
            self.value = value
        }
    }
}

extension YAMLValue {
    package var isNull: Bool { self == .null }

    /// Ignores the order of a mapping's keys. A reload cancels the requests of integrations whose hash has
    /// changed, and reordering keys should not cause that.
    package func hash(into hasher: inout Hasher) {
        switch self {
        case .null: hasher.combine(UInt16.zero)
        case .bool(let value): hasher.combine(value)
        case .int(let value): hasher.combine(value)
        case .uint(let value): hasher.combine(value)
        case .float(let value): hasher.combine(value)
        case .text(let text): hasher.combine(text)
        case .list(let values): hasher.combine(values)
        case .map(let pairs): hasher.combine(pairs.map(\.hashValue).sorted())
        }
    }

    package var printed: YAMLOutput {
        switch self {
        case .null: .null
        case .bool(let value): .literal(value ? "true" : "false")
        case .int(let value): .literal(String(value))
        case .uint(let value): .literal(String(value))
        case .float(let value): .literal(Self.text(of: value))
        case .text(let text): .text(text)
        case .list(let values): .list(values.map(\.printed))
        case .map(let pairs):
            .map(
                pairs.sorted { YAMLKeyOrder.precedes($0.key, $1.key) }
                    .map { YAMLOutput.Pair(key: $0.key.printed, value: $0.value.printed) })
        }
    }

    /// A float as YAML writes it: the shortest text that reads back the same.
    static func text(of value: Double) -> String {
        if value.isNaN { return ".nan" }
        if value.isInfinite { return value < 0 ? "-.inf" : ".inf" }
        return GoNumber.format(value)
    }
}

extension FieldType where Value == YAMLValue {
    package static let any: FieldType<YAMLValue> = FieldType(
        name: "interface {}", zero: .null, isEmpty: \.isNull, print: \.printed
    ) { (index, value, decoding) throws(ConfigError) in
        let node = decoding.node(index)
        switch node.kind {
        case .scalar, .alias: value = try YAMLValue(scalar: node)
        case .sequence:
            var elements: [YAMLValue] = []
            for child in node.children {
                var element = YAMLValue.null
                if try decoding.decode(child, into: &element, as: .any) { elements.append(element) }
            }
            value = .list(elements)
        case .mapping:
            var table = YAMLTable()
            try table.fill(from: index, decoding)
            value = .map(table.pairs)
        }
        return true
    }
}

extension FieldType where Value == [String: YAMLValue] {
    /// A mapping of names to any values.
    package static let anyMap = FieldType.map(.any, named: "map[string]interface {}")
}

extension YAMLValue {
    /// Parses the first document of a string as YAML 1.1. If a key is repeated, the last value wins.
    /// Source: yaml.v2 Unmarshal into an `interface {}`.
    /// - Parameter mustBeWhole: Whether to return nil if the value lacks a part of the string: a comment, a
    ///   repeated key, or text after the document. A scalar that is not valid JSON, such as `007`, then stays text.
    /// - Returns: The value, `.null` if there is no document, or nil if the string is not valid YAML.
    package static func reading(_ text: String, mustBeWhole: Bool = false) -> YAMLValue? {
        // Time zones and label names do not matter here.
        let environment = DecodingEnvironment(dialect: .utf8, zones: ZoneDatabase { _ in nil })
        do throws(ConfigError) {
            var document: YAMLDocument = try YAMLReader.read(Array(text.utf8), mustBeLast: mustBeWhole)
            if mustBeWhole {
                if document.omitsWords(of: text) { return nil }
                document.quoteScalarsExceptJSON()
            }
            let decoding = Decoding(document, environment: environment)
            var value = YAMLValue.null
            guard let root = decoding.document.root else { return value }
            _ = try decoding.decode(root, into: &value, as: .any)
            return mustBeWhole && !decoding.typeErrors.isEmpty ? nil : value
        } catch {
            return nil
        }
    }

    fileprivate init(scalar node: YAMLNode) throws(ConfigError) {
        // In a free-form value, quotes around a variable keep it a string.
        if node.isExpanded && !node.isImplicit && node.tag.isEmpty {
            self = .text(node.value)
            return
        }
        switch try YAMLScalar(node) {
        case .null: self = .null
        case .bool(let value): self = .bool(value)
        case .int(let value): self = .int(value)
        case .uint(let value): self = .uint(value)
        case .float(let value): self = .float(value)
        case .binary(let text): self = .text(text)
        case .string, .timestamp, .other: self = .text(node.value)
        }
    }

    /// A key as Go's `%#v` shows it.
    fileprivate var goSyntax: String {
        switch self {
        case .text(let text): YAMLOutput.goQuoted(text)
        case .null: "<nil>"
        case .bool(let value): value ? "true" : "false"
        case .int(let value): String(value)
        case .uint(let value): "0x" + String(value, radix: 16)
        case .float(let value): Self.text(of: value)
        case .list, .map: ""
        }
    }
}

extension YAMLDocument {
    /// Whether the parser took words of `source` for a comment (`#4711`), a tag (`!urgent`) or an unused anchor
    /// (`&more`). libyaml does not report comments, but each one takes a `#` away from the scalars.
    fileprivate func omitsWords(of source: String) -> Bool {
        func omitted(_ mark: Unicode.Scalar) -> Int {
            let byte: UInt8 = UInt8(ascii: mark)
            let kept: Int = nodes.reduce(0) { sum, node in sum + node.value.utf8.count { $0 == byte } }
            return source.utf8.count { $0 == byte } - kept
        }
        let usedAnchors: Set<Int32> = Set(nodes.filter { $0.kind == .alias }.flatMap(\.children))
        return omitted("#") > 0 || omitted("&") > usedAnchors.count
            || nodes.contains { !$0.tag.isEmpty && !$0.tag.hasPrefix(YAMLScalar.longPrefix) }
    }

    /// YAML 1.1 would turn the phone number `+4912345` into 4912345, and the country `NO` into false.
    fileprivate mutating func quoteScalarsExceptJSON() {
        for (index, node) in nodes.enumerated() where node.kind == .scalar && node.isImplicit {
            guard !node.value.isEmpty, !node.isMergeKey,
                (try? JSONValue(parsing: Array(node.value.utf8))) == nil
            else { continue }
            nodes[index] = YAMLNode(
                kind: .scalar, isImplicit: false, line: node.line, column: node.column, tag: "",
                value: node.value, children: [])
        }
    }
}

/// Builds a free-form mapping.
private struct YAMLTable {
    var pairs: [YAMLValue.Pair] = []
    private var seen: Set<YAMLValue> = []

    mutating func fill(from index: Int32, _ decoding: Decoding) throws(ConfigError) {
        try decoding.pairs(in: decoding.node(index).children) { (merged) throws(ConfigError) in
            try merge(merged, decoding)
        } pair: { (keyIndex, valueIndex) throws(ConfigError) in
            var key = YAMLValue.null
            guard try decoding.decode(keyIndex, into: &key, as: .any) else { return }
            switch key {
            case .list: throw .yaml("invalid map key: a list")
            case .map: throw .yaml("invalid map key: a mapping")
            default: break
            }
            var value = YAMLValue.null
            guard try decoding.decode(valueIndex, into: &value, as: .any) else { return }
            if seen.insert(key).inserted {
                pairs.append(YAMLValue.Pair(key, value))
            } else {
                decoding.addRepeatedMapKey(key.goSyntax, at: decoding.node(valueIndex))
                replace(YAMLValue.Pair(key, value))
            }
        }
    }

    /// Adds the pairs of a mapping that is merged in with `<<`. A key that is already set is reported as
    /// repeated.
    private mutating func merge(_ index: Int32, _ decoding: Decoding) throws(ConfigError) {
        var target = index
        while decoding.node(target).kind == .alias, let next = decoding.node(target).children.first {
            target = next
        }
        var value = YAMLValue.null
        guard try decoding.decode(index, into: &value, as: .any), case .map(let merged) = value else {
            return
        }
        for pair in merged {
            if seen.insert(pair.key).inserted {
                pairs.append(pair)
            } else {
                decoding.addRepeatedMapKey(pair.key.goSyntax, at: decoding.node(target))
                replace(pair)
            }
        }
    }

    private mutating func replace(_ pair: YAMLValue.Pair) {
        guard let index = pairs.firstIndex(where: { $0.key == pair.key }) else { return }
        pairs[index] = pair
    }
}
