import AMText

/// A named template: its nodes, and the source that contains them.
package struct TemplateTree: Sendable {
    package var name: TemplateText
    /// The text in which it was defined.
    package let source: TemplateSource
    package var nodes: [TemplateNode]

    package init(name: TemplateText, source: TemplateSource, nodes: [TemplateNode]) {
        self.name = name
        self.source = source
        self.nodes = nodes
    }

    /// Whether it contains only white space, so that it does not replace another definition.
    /// Source: Go text/template/parse IsEmptyTree.
    package var isEmpty: Bool {
        nodes.allSatisfy {
            guard case .text(let node) = $0 else { return false }
            return node.text.withBytes { bytes in
                // Includes Unicode white space, like Go's bytes.TrimSpace.
                GoUTF8.string(bytes).unicodeScalars.allSatisfy { $0.properties.isWhitespace }
            }
        }
    }
}

/// A parsed text, for the positions in errors.
package final class TemplateSource: Sendable {
    /// The name that errors show: the base name of a file, or empty.
    package let name: String
    package let bytes: [UInt8]

    package init(name: String, bytes: [UInt8]) {
        self.name = name
        self.bytes = bytes
    }

    /// The line, from 1, and the byte within the line, from 0, of a position.
    package func place(of position: Int) -> (line: Int, column: Int) {
        let before = bytes[..<min(max(position, 0), bytes.count)]
        let newline = UInt8(ascii: "\n")
        var line = 1
        for byte in before where byte == newline { line += 1 }
        guard let last = before.lastIndex(of: newline) else { return (line, before.count) }
        return (line, before.count - last - 1)
    }
}
