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
    /// Counted from 1.
    package let line: Int32
    /// Counted from 1.
    package let column: Int32
    /// The explicit tag in its long form (`tag:yaml.org,2002:int`, `!mine`), or empty if there is none.
    package let tag: String
    /// The text of a scalar, the name of an alias; empty otherwise.
    package internal(set) var value: String
    /// Indices of the children; for an alias the index of its target.
    package internal(set) var children: [Int32]
    /// The path of its file, or nil if there is only one file and errors do not name it.
    var file: String?
    /// Whether a scalar held a variable, so that `value` is not what the file says.
    var isExpanded = false
}

/// A parsed YAML document: the nodes in the order of the file.
package struct YAMLDocument: Sendable {
    /// All nodes; children and aliases point into this list.
    package internal(set) var nodes: [YAMLNode]

    /// The index of the outermost node, or nil if the file has no document (it is empty or only comments).
    package var root: Int32? { nodes.isEmpty ? nil : 0 }
}
