/// Rewrites the text between actions: removes comments, replaces a `<` that begins no tag with `&lt;`, and
/// escapes script tags within JavaScript strings.
/// Source: Go html/template escape.go escapeText.
struct HTMLTextRewriting {
    typealias Bytes = UnsafeBufferPointer<UInt8>

    private let bytes: Bytes
    private var out: [UInt8] = []
    /// The position up to which the text was written or dropped.
    private var written = 0

    private init(_ bytes: Bytes) { self.bytes = bytes }

    /// Returns the context after `text`, and the rewritten text, or nil if the text is unchanged.
    static func rewrite(_ text: TemplateText, from start: HTMLContext) -> (HTMLContext, TemplateText?) {
        text.withBytes { bytes in
            var rewriting = HTMLTextRewriting(bytes)
            let end = rewriting.run(from: start)
            guard rewriting.written != 0, end.state != .error else { return (end, nil) }
            if !isDropped(end) { rewriting.write(to: bytes.count) }
            return (end, TemplateText(rewriting.out))
        }
    }

    /// Whether the text is part of a comment that is removed.
    private static func isDropped(_ context: HTMLContext) -> Bool {
        context.state.isComment && context.delimiter == .none
    }

    private mutating func write(to end: Int) {
        out.append(contentsOf: Bytes(rebasing: bytes[written..<end]))
    }

    private mutating func run(from start: HTMLContext) -> HTMLContext {
        var reader = HTMLTextReader(bytes)
        var context = start
        var i = 0
        while i < bytes.count {
            let (next, end) = reader.step(context, from: i)
            if context.state == .text || context.state == .rcdata {
                escapeOpenings(from: i, to: textEnd(context, next, i, end))
            } else if Self.isDropped(context) {
                dropComment(context.state, to: end)
            }
            if context.state != next.state && Self.isDropped(next) {
                write(to: end - Self.openingLength(next.state))
                written = end
            }
            let piece = Bytes(rebasing: bytes[i..<end])
            if context.state.isScriptLiteral && ScriptTags.isFound(in: piece) {
                write(to: i)
                ScriptTags.append(piece, to: &out)
                written = end
            }
            context = next
            i = end
        }
        return context
    }

    /// The end of a piece of text, before the tag or comment that follows.
    private func textEnd(_ context: HTMLContext, _ next: HTMLContext, _ start: Int, _ end: Int) -> Int {
        guard next.state != context.state else { return end }
        return bytes[start..<end].lastIndex(of: UInt8(ascii: "<")) ?? end
    }

    private mutating func escapeOpenings(from start: Int, to end: Int) {
        for i in start..<end where bytes[i] == UInt8(ascii: "<") {
            if HTMLNames.matches(bytes, at: i, "<!doctype") { continue }
            write(to: i)
            out.append(contentsOf: "&lt;".utf8)
            written = i + 1
        }
    }

    /// Removes a comment. In a script or style sheet, whitespace replaces it to keep tokens apart.
    private mutating func dropComment(_ state: HTMLContext.State, to end: Int) {
        if state == .jsBlockComment {
            let dropped = written..<end
            let hasLineEnd = dropped.contains {
                bytes[$0] == 0x0A || bytes[$0] == 0x0D || HTMLTransition.isLineSeparator(bytes, at: $0)
            }
            out.append(UInt8(ascii: hasLineEnd ? "\n" : " "))
        } else if state == .cssBlockComment {
            out.append(UInt8(ascii: " "))
        }
        written = end
    }

    /// The length of the characters that open a comment, in bytes.
    private static func openingLength(_ state: HTMLContext.State) -> Int {
        switch state {
        case .comment, .jsOpenComment: 4
        case .jsCloseComment: 3
        default: 2
        }
    }
}
