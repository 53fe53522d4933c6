/// One node of a YAML document, with its location in the file.
package struct YAMLNode: Sendable {
    package enum Kind: UInt8, Sendable {
        /// Text with a style and perhaps a tag.
        case scalar
        /// `- a`, `[a]`
        case sequence
        /// `a: b`, `{a: b}`. The children alternate: key, value, key, value …
        case mapping
        /// `*name`
        case alias
    }

    package let kind: Kind
    /// Whether a scalar is plain (unquoted) and without a tag, so that its text determines its type.
    package let isImplicit: Bool
    /// Whether a scalar held a variable, so that `value` is not what the file says.
    let isExpanded: Bool
    /// Stored, because decoding asks for it several times for each node.
    private(set) var role: Role
    /// Counted from 1.
    package let line: Int32
    /// Counted from 1.
    package let column: Int32
    /// The explicit tag in its long form (`tag:yaml.org,2002:int`, `!mine`), or empty if there is none.
    package let tag: String
    /// The text of a scalar, the name of an alias; empty otherwise.
    package internal(set) var value: String {
        didSet { role = Role(kind, isImplicit: isImplicit, tag: tag, value: value) }
    }
    /// Indices of the children; for an alias the index of its target.
    package internal(set) var children: [Int32]
    /// The path of its file, or nil if there is only one file and errors do not name it.
    var file: String?

    init(
        kind: Kind, isImplicit: Bool, line: Int32, column: Int32, tag: String, value: String,
        children: [Int32], file: String? = nil, isExpanded: Bool = false
    ) {
        self.kind = kind
        self.isImplicit = isImplicit
        self.isExpanded = isExpanded
        self.line = line
        self.column = column
        self.tag = tag
        self.value = value
        self.children = children
        self.file = file
        role = Role(kind, isImplicit: isImplicit, tag: tag, value: value)
    }

    var isNull: Bool { role == .null }
    var isMergeKey: Bool { role == .mergeKey }
}

extension YAMLNode {
    enum Role: UInt8, Sendable {
        case null
        /// `<<`
        case mergeKey
        /// A scalar without a tag whose value as a string is its text.
        case text
        case other

        fileprivate init(_ kind: Kind, isImplicit: Bool, tag: String, value: String) {
            if kind != .scalar {
                self = .other
            } else if tag.isEmpty && value.utf8.count > 4 {
                // Longer than `null`, the longest text that is compared below.
                self = .text
            } else if tag.isEmpty
                ? isImplicit && (value.isEmpty || value == "~" || value == "null")
                : tag == YAMLScalar.longPrefix + "null"
            {
                self = .null
            } else if value == "<<" && (isImplicit || tag == YAMLScalar.longPrefix + "merge") {
                self = .mergeKey
            } else {
                // As in Go, these two reach the decoder of their type, which reads them as null.
                self = tag.isEmpty && value != "Null" && value != "NULL" ? .text : .other
            }
        }
    }
}

/// A parsed YAML document: the nodes in the order of the file.
package struct YAMLDocument: Sendable {
    /// All nodes; children and aliases point into this list.
    package internal(set) var nodes: [YAMLNode]

    /// The index of the outermost node, or nil if the file has no document (it is empty or only comments).
    package var root: Int32? { nodes.isEmpty ? nil : 0 }
}
