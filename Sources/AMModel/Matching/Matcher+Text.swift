import AMText

extension Matcher: CustomStringConvertible {
    /// The printed form `name="value"`. With an ordinary name the value has only three escapes (backslash,
    /// newline, double quote). If the name contains a reserved character, both are quoted like Go string
    /// literals.
    /// Source: pkg/labels/matcher.go Matcher.String.
    package var description: String { Self.text(name: name, op: op, value: value) }

    /// The printed form of a matcher, without compiling its regular expression, which could fail for its size.
    package static func text(name: String, op: MatchOperator, value: String) -> String {
        var out: [UInt8] = []
        appendText(name: name, op: op, value: value, to: &out)
        return String(decoding: out, as: UTF8.self)
    }

    fileprivate static func appendText(name: String, op: MatchOperator, value: String, to out: inout [UInt8])
    {
        if name.unicodeScalars.contains(where: MatcherLexer.isReserved) {
            out += (Quote.quote(name) + op.text + Quote.quote(value)).utf8
            return
        }
        out += name.utf8
        out += op.text.utf8
        out.append(UInt8(ascii: "\""))
        for byte in value.utf8 {
            switch byte {
            case UInt8(ascii: "\\"): out += #"\\"#.utf8
            case UInt8(ascii: "\n"): out += #"\n"#.utf8
            case UInt8(ascii: "\""): out += #"\""#.utf8
            default: out.append(byte)
            }
        }
        out.append(UInt8(ascii: "\""))
    }
}

extension Sequence<Matcher> {
    /// The printed list `{m1,m2}`, without spaces; `{}` when empty.
    /// Source: pkg/labels/matcher.go Matchers.String.
    package var listText: String {
        var out: [UInt8] = []
        out.reserveCapacity(128)
        out.append(UInt8(ascii: "{"))
        for matcher in self {
            if out.count > 1 { out.append(UInt8(ascii: ",")) }
            Matcher.appendText(name: matcher.name, op: matcher.op, value: matcher.value, to: &out)
        }
        out.append(UInt8(ascii: "}"))
        return String(decoding: out, as: UTF8.self)
    }
}
