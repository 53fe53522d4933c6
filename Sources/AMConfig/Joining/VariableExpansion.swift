internal import AMModel
internal import AMText

/// Replaces `${NAME}` and `${NAME:-default}` in the values of parsed documents. It records each substitution,
/// so that errors can redact the value.
struct VariableExpansion {
    /// A value from the environment.
    struct Use {
        let name: String
        let value: String
        let location: SourceLocation
    }

    private let variable: @Sendable (String) -> String?
    /// In the order of the files.
    private(set) var uses: [Use] = []
    /// Each expanded value, with the mask in place of its variables.
    private(set) var maskedTexts: [SourceLocation: String] = [:]
    /// The total size of the substituted values, in bytes.
    private var inserted = 0
    private var problems: [ConfigError.Part] = []

    /// The limit on the problems that one error lists.
    private static let maxProblems = 50

    init(_ variable: @escaping @Sendable (String) -> String?) { self.variable = variable }

    /// Expands the variables in a document. An expanded value is limited to `ConfigLimits.scalarBytes`, and
    /// all variables together to `ConfigLimits.documentBytes`.
    /// - Throws: An error that lists the unset or malformed variables.
    mutating func expand(_ document: inout YAMLDocument) throws(ConfigError) {
        var keys: Set<Int32> = []
        for node in document.nodes where node.kind == .mapping {
            for position in stride(from: 0, to: node.children.count, by: 2) {
                keys.insert(node.children[position])
            }
        }
        for index in document.nodes.indices where problems.count < Self.maxProblems {
            let node = document.nodes[index]
            guard node.kind == .scalar, node.value.utf8.contains(UInt8(ascii: "$")),
                !keys.contains(Int32(index))
            else { continue }
            let text = try expanded(node)
            if !text.sameBytes(as: node.value) { document.nodes[index] = node.expanded(to: text) }
        }
        if !problems.isEmpty { throw .listing(Array(problems.prefix(Self.maxProblems))) }
    }

    private mutating func expanded(_ node: YAMLNode) throws(ConfigError) -> String {
        var rest = Array(node.value.utf8)[...]
        var text: [UInt8] = []
        var masked: [UInt8] = []
        while let byte = rest.first {
            let (length, useCount) = (text.count, uses.count)
            if rest.starts(with: "$${".utf8) {
                text += "${".utf8
                rest = rest.dropFirst(3)
            } else if rest.starts(with: "${".utf8), rest.dropFirst(2).first.map(Self.beginsName) == true {
                guard let (name, fallback) = Self.reference(&rest) else {
                    recordProblem(
                        node, "a variable is written ${NAME} or ${NAME:-default}, and a literal ${ as $${")
                    break
                }
                text += try value(of: name, fallback, in: node).utf8
            } else {
                text.append(byte)
                rest = rest.dropFirst()
            }
            if uses.count > useCount { masked += Secret.mask.utf8 } else { masked += text[length...] }
            guard text.count <= ConfigLimits.scalarBytes else {
                throw ConfigError(
                    "with its variables the value is longer than \(ConfigLimits.scalarBytes) bytes", at: node)
            }
        }
        if masked != text { maskedTexts[SourceLocation(node)] = String(decoding: masked, as: UTF8.self) }
        return String(decoding: text, as: UTF8.self)
    }

    /// As in a shell, the default also replaces an empty value. Trailing newlines are removed, because a
    /// value from a Kubernetes Secret often ends with the newline of `echo`.
    private mutating func value(
        of name: String, _ fallback: String?, in node: YAMLNode
    ) throws(ConfigError) -> String {
        let value = variable(name).map(Secret.withoutLineEnds)
        guard let value, !value.isEmpty else {
            if value == nil && fallback == nil {
                recordProblem(node, "environment variable \(name) is not set")
            }
            return fallback ?? ""
        }
        inserted += value.utf8.count
        guard inserted <= ConfigLimits.documentBytes else {
            throw ConfigError(
                "the variables are longer than \(ConfigLimits.documentBytes) bytes together", at: node)
        }
        uses.append(Use(name: name, value: value, location: SourceLocation(node)))
        return value
    }

    private mutating func recordProblem(_ node: YAMLNode, _ text: String) {
        problems.append(ConfigError.Part(location: SourceLocation(node), text: text, advice: ""))
    }

    /// Consumes a variable reference from the start of `text`. Returns nil if it is malformed.
    private static func reference(_ text: inout ArraySlice<UInt8>) -> (name: String, fallback: String?)? {
        guard let end = text.firstIndex(of: UInt8(ascii: "}")) else { return nil }
        let inner = text[..<end].dropFirst(2)
        text = text[end...].dropFirst()
        let name = inner.prefix { beginsName($0) || (0x30...0x39).contains($0) }
        let tail = inner[name.endIndex...]
        let isNested = zip(tail, tail.dropFirst()).contains { $0 == (UInt8(ascii: "$"), UInt8(ascii: "{")) }
        guard tail.isEmpty || tail.starts(with: ":-".utf8) && !isNested else { return nil }
        let fallback = tail.isEmpty ? nil : String(decoding: tail.dropFirst(2), as: UTF8.self)
        return (String(decoding: name, as: UTF8.self), fallback)
    }

    private static func beginsName(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "_") || (0x61...0x7A).contains(byte | 0x20)
    }
}

extension YAMLNode {
    /// The scalar with its variables replaced. It never becomes a null or a merge key.
    fileprivate func expanded(to text: String) -> YAMLNode {
        YAMLNode(
            kind: kind, isImplicit: isImplicit && YAMLScalar(expanded: text) != .string, line: line,
            column: column, tag: tag, value: text, children: [], file: file, isExpanded: true)
    }
}

extension YAMLScalar {
    /// The type of a scalar that contained a variable: a number, a boolean or a string.
    init(expanded text: String) {
        let plain = YAMLScalar(plain: text, triesTimestamp: false)
        self = plain == .null ? .string : plain
    }
}
