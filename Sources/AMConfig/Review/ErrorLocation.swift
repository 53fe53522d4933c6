internal import AMModel
internal import AMText

/// Finds where in a file the cause of an error is.
enum ErrorLocation {
    /// The error with the location of its cause, as exactly as it is known.
    static func found(of error: ConfigError, in decoding: Decoding) -> ConfigError {
        var error = error
        guard error.location == nil else { return error }
        let document = decoding.document
        if let part = error.parts.first {
            error.location = part.location
        } else if let path = error.path {
            error.location = location(of: path, error.text, in: document)
        } else if let node = decoding.invalidNode, node != document.root {
            error.location = SourceLocation(
                decoding.node(key(named: error.text, in: node, of: document) ?? node))
        } else {
            error.location =
                named(by: error.text, in: document) ?? document.nodes.first.map(SourceLocation.init)
        }
        return error
    }

    private static func location(
        of path: ConfigPath, _ text: String, in document: YAMLDocument
    ) -> SourceLocation? {
        let locations = SourceLocations(document)
        guard let index = locations.node(at: path) else { return locations.nearest(to: path) }
        if document.nodes[Int(index)].kind == .scalar { return SourceLocation(document.nodes[Int(index)]) }
        let key = key(named: text, in: index, of: document)
        return key.map { SourceLocation(document.nodes[Int($0)]) } ?? locations.nearest(to: path)
    }

    /// The last key of a mapping that an error message mentions, as in `at most one of url & url_file must be
    /// configured`.
    private static func key(named text: String, in index: Int32, of document: YAMLDocument) -> Int32? {
        let node = document.nodes[Int(index)]
        guard node.kind == .mapping else { return nil }
        let isPart: (UInt8) -> Bool = { byte in
            byte == UInt8(ascii: "_") || (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20)
        }
        let words = Set(text.utf8.split { !isPart($0) }.map { String(decoding: $0, as: UTF8.self) })
        return stride(from: 0, to: node.children.count - 1, by: 2).map { node.children[$0] }
            .last { key in
                let name = document.nodes[Int(key)].value
                // A short word may be part of the sentence rather than a key.
                return words.contains(name) && (name.contains("_") || name.utf8.count > 6)
            }
    }

    /// Finds the last scalar in the file that equals the quoted text in an error message. This is the best
    /// guess for an error that has no path and no node, but quotes the invalid value.
    private static func named(by text: String, in document: YAMLDocument) -> SourceLocation? {
        guard let start = text.firstIndex(of: "\""),
            let end = text[text.index(after: start)...].lastIndex(of: "\"")
        else { return nil }
        guard let name = Quote.unquote(String(text[start...end])) else { return nil }
        return document.nodes.last { $0.kind == .scalar && $0.value.sameBytes(as: name) }
            .map(SourceLocation.init)
    }
}
