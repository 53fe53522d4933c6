import AMText

/// A named template: its nodes, and the source that contains them.
package struct TemplateTree: Sendable {
    package var name: TemplateText
    /// The source that defines the template.
    package let source: TemplateSource
    package var nodes: [TemplateNode]

    package init(name: TemplateText, source: TemplateSource, nodes: [TemplateNode]) {
        self.name = name
        self.source = source
        self.nodes = nodes
    }

    /// Whether the template contains only whitespace. Such a template does not replace an earlier one of the
    /// same name.
    /// Source: Go text/template/parse IsEmptyTree.
    package var isEmpty: Bool {
        nodes.allSatisfy {
            guard case .text(let node) = $0 else { return false }
            return node.text.withBytes { bytes in
                // Includes Unicode whitespace, like Go's bytes.TrimSpace.
                GoUTF8.string(bytes).unicodeScalars.allSatisfy { $0.properties.isWhitespace }
            }
        }
    }
}

/// The source of a template, kept to show line and column in errors.
package final class TemplateSource: Sendable {
    /// The name that errors show: the base name of a file, or empty.
    package let name: String
    package let bytes: [UInt8]

    package init(name: String, bytes: [UInt8]) {
        self.name = name
        self.bytes = bytes
    }

    /// Converts a byte offset to a 1-based line and a 0-based column in bytes.
    package func location(of position: Int) -> (line: Int, column: Int) {
        let before = bytes[..<min(max(position, 0), bytes.count)]
        let newline = UInt8(ascii: "\n")
        var line = 1
        for byte in before where byte == newline { line += 1 }
        guard let last = before.lastIndex(of: newline) else { return (line, before.count) }
        return (line, before.count - last - 1)
    }
}
