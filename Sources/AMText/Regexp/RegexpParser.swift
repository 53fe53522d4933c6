/// Parses Go's regular expressions. Rejects what Go rejects, with Go's error messages, and rewrites the few
/// forms that RE2 lacks.
/// Source: Go regexp/syntax.
struct RegexpParser {
    /// The flags `i` and `m`, as set by `(?im)`. The flags `s` and `U` are not tracked, because they do not
    /// change the syntax tree.
    struct Flags {
        var foldsCase = false
        var isMultiline = false
    }

    /// An open group: the pieces read so far, and the flags to restore after it.
    struct Frame {
        var branches: [RegexpPiece] = []
        var items: [RegexpPiece] = []
        var outerFlags: Flags
        var captures: Bool
    }

    let bytes: UnsafeBufferPointer<UInt8>
    var position = 0
    var flags = Flags()
    var frames = [Frame(outerFlags: Flags(), captures: false)]
    /// The names of the capturing groups, empty for those without a name; the first stands for the whole
    /// match.
    var groupNames = [""]
    /// The pattern translated for RE2. So far it covers the first `copied` bytes of the original.
    var rewritten: [UInt8] = []
    var copied = 0

    /// Creates a parser for a UTF-8 pattern. The buffer must outlive the parser.
    init(_ bytes: UnsafeBufferPointer<UInt8>) { self.bytes = bytes }

    mutating func parse() throws(RegexpError) -> RegexpNode {
        // Where the last repetition operator began, if nothing was read after it.
        var lastRepeat: Int?
        while let byte = peek() {
            let start = position
            var isRepeat = false
            switch byte {
            case UInt8(ascii: "("): try openGroup()
            case UInt8(ascii: ")"): try closeGroup()
            case UInt8(ascii: "|"):
                position += 1
                try endBranch()
            case UInt8(ascii: "*"), UInt8(ascii: "+"), UInt8(ascii: "?"):
                position += 1
                let minimum = byte == UInt8(ascii: "+") ? 1 : 0
                try repeatLast(minimum, byte == UInt8(ascii: "?") ? 1 : nil, from: start, after: lastRepeat)
                isRepeat = true
            case UInt8(ascii: "{"): isRepeat = try braces(after: lastRepeat)
            case UInt8(ascii: "["): try bracketClass()
            case UInt8(ascii: "\\"): try backslash()
            default: plain(byte)
            }
            lastRepeat = isRepeat ? start : nil
        }
        try endBranch()
        guard frames.count == 1 else { throw RegexpError(.missingParenthesis, bytes) }
        let whole = RegexpPiece.alternatives(frames[0].branches)
        try check(whole)
        rewritten.append(contentsOf: bytes[copied...])
        copied = bytes.count
        return whole.node
    }

    /// The byte at `ahead` bytes after the position; nil beyond the end.
    func peek(_ ahead: Int = 0) -> UInt8? {
        position + ahead < bytes.count ? bytes[position + ahead] : nil
    }

    /// Consumes one scalar; nil at the end.
    mutating func scalar() -> UInt32? {
        guard position < bytes.count else { return nil }
        let length = max(1, GoUTF8.sequenceLength(bytes, at: position))
        let value = GoUTF8.scalar(bytes, at: position, length: length)
        position += length
        return value
    }

    /// Replaces the text between `start` and the position with `text` in the pattern for RE2.
    mutating func rewrite(from start: Int, as text: String) {
        rewritten.append(contentsOf: bytes[copied..<start])
        rewritten.append(contentsOf: text.utf8)
        copied = position
    }

    /// Appends a piece to the open group.
    mutating func push(_ node: RegexpNode) { push(RegexpPiece(node: node)) }

    /// Appends a piece to the open group.
    mutating func push(_ piece: RegexpPiece) { frames[frames.count - 1].items.append(piece) }

    /// Appends a literal scalar to the open group.
    mutating func push(scalar: UInt32) { push(.literal([scalar], folds: flags.foldsCase)) }

    /// Checks Go's limits.
    func check(_ piece: RegexpPiece) throws(RegexpError) {
        if piece.size > RegexpPiece.maximumSize { throw RegexpError(.tooLarge, bytes) }
        if piece.height > RegexpPiece.maximumHeight { throw RegexpError(.nestsTooDeeply, bytes) }
    }

    /// Consumes a literal, `.`, `^` or `$`.
    private mutating func plain(_ byte: UInt8) {
        guard let value = scalar() else { return }
        switch byte {
        case UInt8(ascii: "."): push(.anyOf)
        case UInt8(ascii: "^"): push(flags.isMultiline ? .boundary : .start)
        case UInt8(ascii: "$"): push(flags.isMultiline ? .boundary : .end)
        default: push(scalar: value)
        }
    }
}

// Groups.
extension RegexpParser {
    private mutating func endBranch() throws(RegexpError) {
        let last = frames.count - 1
        let branch = RegexpPiece.sequence(frames[last].items)
        try check(branch)
        frames[last].items = []
        frames[last].branches.append(branch)
    }

    private mutating func closeGroup() throws(RegexpError) {
        guard frames.count > 1 else { throw RegexpError(.unexpectedParenthesis, bytes) }
        try endBranch()
        position += 1
        let frame = frames.removeLast()
        var piece = RegexpPiece.alternatives(frame.branches)
        if frame.captures { piece = piece.captured() }
        try check(piece)
        flags = frame.outerFlags
        push(piece)
    }

    private mutating func openGroup() throws(RegexpError) {
        if peek(1) == UInt8(ascii: "?") { return try perlGroup() }
        position += 1
        groupNames.append("")
        frames.append(Frame(outerFlags: flags, captures: true))
    }

    /// Consumes `(?`: a named group, flags for what follows, or a group that does not capture.
    private mutating func perlGroup() throws(RegexpError) {
        let start = position
        let named = peek(2) == UInt8(ascii: "<") ? 3 : 4
        let isNamed =
            named == 3 || (peek(2) == UInt8(ascii: "P") && peek(3) == UInt8(ascii: "<"))
        if isNamed && position + named < bytes.count { return try namedGroup(nameAt: start + named) }
        position += 2
        var new = flags
        var isOn = true
        var sawFlag = false
        while let c = scalar() {
            switch Unicode.Scalar(c) {
            case "i": new.foldsCase = isOn
            case "m": new.isMultiline = isOn
            case "s", "U": break
            case "-" where isOn:
                isOn = false
                sawFlag = false
                continue
            case ":" where isOn || sawFlag:
                frames.append(Frame(outerFlags: flags, captures: false))
                flags = new
                return
            case ")" where isOn || sawFlag:
                flags = new
                return
            default: throw RegexpError(.invalidPerlOperator, bytes[start..<position])
            }
            sawFlag = true
        }
        throw RegexpError(.invalidPerlOperator, bytes[start..<position])
    }

    /// Consumes `(?P<name>` or `(?<name>`, and removes the name from the pattern for RE2. Unlike Go, RE2
    /// rejects the second form, and rejects two groups with the same name.
    private mutating func namedGroup(nameAt: Int) throws(RegexpError) {
        let start = position
        guard let end = bytes[start...].firstIndex(of: UInt8(ascii: ">")) else {
            throw RegexpError(.invalidNamedCapture, bytes[start...])
        }
        let name = bytes[nameAt..<end]
        let isValid = !name.isEmpty && name.allSatisfy { $0 == UInt8(ascii: "_") || $0.isASCIIAlphanumeric }
        guard isValid else { throw RegexpError(.invalidNamedCapture, bytes[start...end]) }
        position = end + 1
        rewrite(from: start, as: "(")
        groupNames.append(String(decoding: name, as: UTF8.self))
        frames.append(Frame(outerFlags: flags, captures: true))
    }
}

// Repetition.
extension RegexpParser {
    /// Applies the repetition operator at `start` to the last piece.
    /// - Parameter after: The position of a repetition operator directly before this one, which is an error.
    private mutating func repeatLast(
        _ minimum: Int, _ maximum: Int?, from start: Int, after: Int?
    ) throws(RegexpError) {
        if peek() == UInt8(ascii: "?") { position += 1 }
        if let after { throw RegexpError(.invalidRepetition, bytes[after..<position]) }
        let last = frames.count - 1
        guard let piece = frames[last].items.popLast() else {
            throw RegexpError(.missingArgument, bytes[start..<position])
        }
        let repeated = piece.repeated(minimum, maximum)
        if (maximum ?? minimum) >= 2 && repeated.product > RegexpPiece.maximumRepeat {
            throw RegexpError(.invalidRepeatCount, bytes[start..<position])
        }
        try check(repeated)
        push(repeated)
    }

    /// Consumes `{n}`, `{n,}` or `{n,m}`, or a literal brace.
    /// - Returns: Whether it was a repetition.
    private mutating func braces(after: Int?) throws(RegexpError) -> Bool {
        let start = position
        guard let (minimum, maximum, end) = counts() else {
            plain(UInt8(ascii: "{"))
            return false
        }
        position = end
        let limit = RegexpPiece.maximumRepeat
        if minimum > limit || maximum ?? 0 > limit || minimum > maximum ?? .max {
            throw RegexpError(.invalidRepeatCount, bytes[start..<position])
        }
        try repeatLast(minimum, maximum, from: start, after: after)
        return true
    }

    /// The numbers of the repetition at the position, and the position after it.
    private func counts() -> (minimum: Int, maximum: Int?, end: Int)? {
        guard let (minimum, afterMinimum) = count(at: position + 1), afterMinimum < bytes.count else {
            return nil
        }
        if bytes[afterMinimum] == UInt8(ascii: "}") { return (minimum, minimum, afterMinimum + 1) }
        guard bytes[afterMinimum] == UInt8(ascii: ","), afterMinimum + 1 < bytes.count else { return nil }
        if bytes[afterMinimum + 1] == UInt8(ascii: "}") { return (minimum, nil, afterMinimum + 2) }
        guard let (maximum, end) = count(at: afterMinimum + 1), end < bytes.count,
            bytes[end] == UInt8(ascii: "}")
        else { return nil }
        return (minimum, maximum, end + 1)
    }

    /// Parses a decimal number without leading zeros, and returns it with the position after it. The value is
    /// capped at 2^30, which is far above any valid count.
    private func count(at start: Int) -> (value: Int, end: Int)? {
        var end = start
        var value = 0
        while end < bytes.count && bytes[end] &- UInt8(ascii: "0") < 10 {
            value = min(value * 10 + Int(bytes[end] - UInt8(ascii: "0")), 1 << 30)
            end += 1
        }
        if end == start || (bytes[start] == UInt8(ascii: "0") && end > start + 1) { return nil }
        return (value, end)
    }
}
