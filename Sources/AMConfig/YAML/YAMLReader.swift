internal import AMText
internal import CYAML

/// Reads the first document of a YAML stream by libyaml's events.
/// Source: yaml.v2 decode.go (parser) for the error messages and the meaning of their line numbers.
struct YAMLReader: ~Copyable {
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private var nodes: [YAMLNode] = []
    private var anchors: [String: Int32] = [:]
    /// The open collections, outermost first.
    private var open: [Open] = []
    /// The children of the open collections, in the same order.
    private var children: [Int32] = []

    private struct Open {
        var node: Int32
        /// Where its children begin in `children`.
        var start: Int
    }

    private init() throws(ConfigError) {
        let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        guard yaml_parser_initialize(parser) == 1 else {
            parser.deallocate()
            throw .yaml("out of memory")
        }
        self.parser = parser
    }

    deinit {
        yaml_parser_delete(parser)
        parser.deallocate()
    }

    /// Parses the first document of a file.
    /// - Parameters:
    ///   - skipsEmpty: Whether to skip documents without content.
    ///   - mustBeLast: Whether anything after the document is an error.
    /// - Throws: Alertmanager's message for invalid YAML, or an error if the file exceeds `ConfigLimits`.
    static func read(
        _ bytes: [UInt8], skipsEmpty: Bool = false, mustBeLast: Bool = false
    ) throws(ConfigError) -> YAMLDocument {
        guard bytes.count <= ConfigLimits.documentBytes else {
            throw .yaml("document is longer than \(ConfigLimits.documentBytes) bytes")
        }
        let bytes = FileText.unmarked(bytes)
        var reader = try YAMLReader()
        // Reserve one node per six bytes, which is enough for most files. Capacity that is never used takes
        // no physical memory.
        reader.nodes.reserveCapacity(min(bytes.count / 6, ConfigLimits.nodes))
        let result = bytes.withUnsafeBufferPointer { buffer -> Result<YAMLDocument, ConfigError> in
            // libyaml needs an address even for no bytes at all.
            var nothing: UInt8 = 0x0A
            return withUnsafePointer(to: &nothing) { newline in
                let start = buffer.isEmpty ? newline : buffer.baseAddress ?? newline
                yaml_parser_set_input_string(reader.parser, start, max(buffer.count, 1))
                do throws(ConfigError) {
                    try reader.readDocument(skipsEmpty: skipsEmpty)
                    if mustBeLast { try reader.readEnd() }
                    return .success(YAMLDocument(nodes: reader.nodes))
                } catch {
                    return .failure(error)
                }
            }
        }
        do throws(ConfigError) {
            return try result.get()
        } catch {
            throw reader.parser.pointee.error == YAML_READER_ERROR ? naming(encodingOf: bytes, error) : error
        }
    }

    /// Adds a description of the encoding problem to the error about a file that is not UTF-8. libyaml's
    /// own message mentions only an invalid octet.
    private static func naming(encodingOf bytes: [UInt8], _ error: ConfigError) -> ConfigError {
        guard let problem = FileText.problem(in: FileText.normalized(bytes)) else { return error }
        var named = ConfigError("\(error.text) (\(problem.message))")
        named.stop = SourceLocation(line: problem.line ?? 1, column: 1)
        return named
    }

    private mutating func readDocument(skipsEmpty: Bool) throws(ConfigError) {
        while true {
            var event = yaml_event_t()
            guard yaml_parser_parse(parser, &event) == 1 else { throw problem() }
            defer { yaml_event_delete(&event) }
            switch event.type {
            case YAML_DOCUMENT_END_EVENT where skipsEmpty && nodes[0].isNull && nodes[0].value.isEmpty:
                (nodes, anchors) = ([], [:])
            case YAML_STREAM_END_EVENT, YAML_DOCUMENT_END_EVENT: return
            case YAML_SCALAR_EVENT: try scalar(event)
            case YAML_ALIAS_EVENT: try alias(event)
            case YAML_SEQUENCE_START_EVENT:
                let start = event.data.sequence_start
                try begin(.sequence, event, tag: start.tag, anchor: start.anchor)
            case YAML_MAPPING_START_EVENT:
                let start = event.data.mapping_start
                try begin(.mapping, event, tag: start.tag, anchor: start.anchor)
            case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: end()
            default: break
            }
        }
    }

    private func readEnd() throws(ConfigError) {
        var event = yaml_event_t()
        guard yaml_parser_parse(parser, &event) == 1 else { throw problem() }
        defer { yaml_event_delete(&event) }
        if event.type == YAML_DOCUMENT_START_EVENT { throw .yaml("found a second document") }
    }

    private mutating func scalar(_ event: yaml_event_t) throws(ConfigError) {
        let scalar = event.data.scalar
        guard scalar.length <= ConfigLimits.scalarBytes else {
            throw .yaml(
                "line \(event.start_mark.line + 1): scalar is longer than \(ConfigLimits.scalarBytes) bytes")
        }
        let value = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
        try add(
            YAMLNode(
                kind: .scalar, isImplicit: scalar.plain_implicit == 1,
                line: Self.number(event.start_mark.line), column: Self.number(event.start_mark.column),
                tag: Self.text(scalar.tag), value: String(decoding: value, as: UTF8.self), children: []),
            anchor: scalar.anchor)
    }

    private mutating func alias(_ event: yaml_event_t) throws(ConfigError) {
        let name = Self.text(event.data.alias.anchor)
        guard let target = anchors[name] else {
            var error = ConfigError.yaml("unknown anchor '\(name)' referenced")
            error.stop = SourceLocation(
                line: event.start_mark.line + 1, column: event.start_mark.column + 1)
            throw error
        }
        try add(
            YAMLNode(
                kind: .alias, isImplicit: false, line: Self.number(event.start_mark.line),
                column: Self.number(event.start_mark.column), tag: "", value: name, children: [target]),
            anchor: nil)
    }

    private mutating func begin(
        _ kind: YAMLNode.Kind, _ event: yaml_event_t, tag: UnsafePointer<UInt8>?,
        anchor: UnsafePointer<UInt8>?
    ) throws(ConfigError) {
        guard open.count < ConfigLimits.depth else {
            throw .yaml("line \(event.start_mark.line + 1): exceeded max depth of \(ConfigLimits.depth)")
        }
        let index = try add(
            YAMLNode(
                kind: kind, isImplicit: true, line: Self.number(event.start_mark.line),
                column: Self.number(event.start_mark.column), tag: Self.text(tag), value: "", children: []),
            anchor: anchor)
        open.append(Open(node: index, start: children.count))
    }

    private mutating func end() {
        guard let closed = open.popLast() else { return }
        nodes[Int(closed.node)].children = Array(children[closed.start...])
        children.removeLast(children.count - closed.start)
    }

    @discardableResult
    private mutating func add(_ node: consuming YAMLNode, anchor: UnsafePointer<UInt8>?) throws(ConfigError)
        -> Int32
    {
        guard nodes.count < ConfigLimits.nodes else {
            throw .yaml("document has more than \(ConfigLimits.nodes) values")
        }
        let index = Int32(nodes.count)
        nodes.append(node)
        if let anchor { anchors[Self.text(anchor)] = index }
        if !open.isEmpty { children.append(index) }
        return index
    }

    /// Returns the parser's error. Its `stop` is the exact location.
    ///
    /// The line number in the message imitates Go's yaml.v2. It counts from 1 for scanner errors, and from 0
    /// for other errors. Line 0 is not shown.
    private func problem() -> ConfigError {
        var error = parserError()
        let mark = parser.pointee.problem_mark
        error.stop = SourceLocation(line: mark.line + 1, column: mark.column + 1)
        return error
    }

    private func parserError() -> ConfigError {
        let state = parser.pointee
        var line = state.problem_mark.line
        if line != 0 {
            if state.error == YAML_SCANNER_ERROR { line += 1 }
        } else {
            line = state.context_mark.line
        }
        let prefix = line == 0 ? "" : "line \(line): "
        guard let problem = state.problem else {
            return .yaml(prefix + "unknown problem parsing YAML content")
        }
        let text = String(cString: problem)
        // Go accepts `\'` in a double-quoted string, and libyaml does not. The scanner has stopped at the
        // backslash, with the next character in its buffer.
        if text == "found unknown escape character", state.buffer.pointer?[1] == UInt8(ascii: "'") {
            return .yaml(prefix + text + #" (\' is not an escape in YAML: write ' without the backslash)"#)
        }
        return .yaml(prefix + text)
    }

    private static func text(_ chars: UnsafePointer<UInt8>?) -> String {
        guard let chars else { return "" }
        return String(cString: chars)
    }

    private static func number(_ mark: Int) -> Int32 { Int32(truncatingIfNeeded: mark) &+ 1 }
}
