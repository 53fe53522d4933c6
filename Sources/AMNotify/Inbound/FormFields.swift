internal import AMBytes
internal import AMModel
internal import AMText

/// Parses a URL-encoded or multipart form. Unlike `URLQuery`, it accepts characters that a sender failed to
/// escape, such as the `;` and `%` in `disk; 97% full`, because rejecting the request would lose the alert.
enum FormFields {
    typealias Field = (name: String, value: String)

    /// The maximum number of fields in a form. URL queries have the same limit.
    private static let maxCount = 10_000

    static func isWhiteSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }

    /// Returns the fields, or nil if a multipart form lacks its final boundary. Plain text has no fields.
    static func read(_ body: [UInt8], isBody: Bool = true) throws(InboundFault) -> [Field]? {
        let start = body.firstIndex { !isWhiteSpace($0) } ?? 0
        let text = body[start..<(body.lastIndex { !isWhiteSpace($0) } ?? -1) + 1]
        let fields = isBody && text.starts(with: "--".utf8) ? parts(text) : encoded(text)
        if let fields, fields.count > maxCount {
            throw InboundFault("the form has more than \(maxCount) fields")
        }
        return fields
    }

    private static func encoded(_ text: ArraySlice<UInt8>) -> [Field] {
        guard text.contains(UInt8(ascii: "=")) else { return [] }
        return text.split(separator: UInt8(ascii: "&"), maxSplits: maxCount).map { pair in
            let equals = pair.firstIndex(of: UInt8(ascii: "=")) ?? pair.endIndex
            return (unescaped(pair[..<equals]), unescaped(pair[equals...].dropFirst()))
        }
    }

    /// Source: the URL standard, application/x-www-form-urlencoded parsing.
    private static func unescaped(_ text: ArraySlice<UInt8>) -> String {
        var (rest, out) = (text, [UInt8]())
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "%"), let high = rest.first.flatMap(\.hexDigitValue),
                let low = rest.dropFirst().first.flatMap(\.hexDigitValue)
            {
                out.append(UInt8(high << 4 | low))
                rest.removeFirst(2)
            } else {
                out.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
            }
        }
        return GoUTF8.string(out)
    }

    /// The first line is the boundary. Source: RFC 7578.
    private static func parts(_ text: ArraySlice<UInt8>) -> [Field]? {
        var rest = text
        let boundary = nextLine(&rest)
        let lastBoundary = boundary + "--".utf8
        var fields: [Field] = []
        while fields.count <= maxCount {
            var name = ""
            while case let header = nextLine(&rest), !header.isEmpty { name = self.name(in: header) ?? name }
            let start = rest.startIndex
            var (end, line) = (start, ArraySlice<UInt8>())
            while true {
                if rest.isEmpty { return nil }
                line = nextLine(&rest)
                if line == boundary || line == lastBoundary { break }
                end = line.endIndex
            }
            fields.append((name, GoUTF8.string(Array(text[start..<end]))))
            if line == lastBoundary { break }
        }
        return fields
    }

    /// Consumes a line and returns it without its line ending.
    private static func nextLine(_ rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let line = rest.prefix { $0 != 0x0A }
        rest = rest[line.endIndex...].dropFirst()
        return line.last == 0x0D ? line.dropLast() : line
    }

    /// Returns the name in `Content-Disposition: form-data; name="status"`, or nil for any other header.
    private static func name(in header: ArraySlice<UInt8>) -> String? {
        let key = "Content-Disposition:"
        guard GoUTF8.string(Array(header.prefix(key.utf8.count))).equalsIgnoringASCIICase(key) else {
            return nil
        }
        let parameter = header.split(separator: UInt8(ascii: ";"), maxSplits: 8)
            .map { $0.drop(while: isWhiteSpace) }.first { $0.starts(with: "name=".utf8) }
        return parameter.map { GoUTF8.string(Array($0.dropFirst(5).filter { $0 != UInt8(ascii: "\"") })) }
    }
}
