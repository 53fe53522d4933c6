import AMText

/// Finds the URLs in prose, so that escaping and shortening leave them whole.
///
/// A URL may contain unencoded brackets, quotes, pipes and asterisks, because links to Kibana, Grafana and
/// Loki do. `text/links.js` in the web interface has the same rules, and `Tests/Vectors/pages/urls.json`
/// tests both.
package enum TextURLs {
    /// The `urlAllowance` for media where length costs nothing, such as a chat or a web page.
    package static let allowance = 4_000

    private static let schemes: [[UInt8]] = ["http://", "https://"].map { Array($0.utf8) }

    /// The end of the URL that begins at `start`, or nil if none begins there.
    package static func end(ofURLAt start: Int, in bytes: [UInt8]) -> Int? {
        let before: UInt8 = start > 0 ? bytes[start - 1] : 0x20
        guard bytes[start] == UInt8(ascii: "h"), !before.isASCIIAlphanumeric,
            schemes.contains(where: { bytes[start...].starts(with: $0) })
        else { return nil }
        var (end, openBrackets) = (start, 0)
        scan: while end < bytes.count {
            let next: UInt8 = end + 1 < bytes.count ? bytes[end + 1] : 0x20
            switch bytes[end] {
            case ...0x20, UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "`"): break scan
            case UInt8(ascii: "\"") where before == UInt8(ascii: "\""): break scan
            // Stop at Chinese or Japanese punctuation, because these languages put no space after a URL.
            case 0xE3 where next == 0x80, 0xEF where next == 0xBC: break scan
            case UInt8(ascii: "["): openBrackets += 1
            case UInt8(ascii: "]"):
                // Stop before `](`. Otherwise all of `[http://a](http://b)` would be left unescaped, and
                // Markdown would show it as a link to `a` that leads to `b`.
                if openBrackets == 0 || next == UInt8(ascii: "(") { break scan }
                openBrackets -= 1
            default: break
            }
            end += 1
        }
        return endWithoutPunctuation(bytes[start..<end])
    }

    /// The text as a sequence of prose and URLs.
    package static func split(_ text: String) -> [(text: String, isURL: Bool)] {
        let bytes = Array(text.utf8)
        var pieces: [(text: String, isURL: Bool)] = []
        func append(_ range: Range<Int>, isURL: Bool) {
            if !range.isEmpty { pieces.append((String(decoding: bytes[range], as: UTF8.self), isURL)) }
        }
        var (proseStart, position) = (0, 0)
        while position < bytes.count {
            guard let end = end(ofURLAt: position, in: bytes) else {
                position += 1
                continue
            }
            append(proseStart..<position, isURL: false)
            append(position..<end, isURL: true)
            (proseStart, position) = (end, end)
        }
        append(proseStart..<position, isURL: false)
        return pieces
    }

    /// The first `limit` Unicode scalars of a string. A URL that does not fit becomes `...`, since a part of
    /// it would be a broken link.
    /// - Parameter urlAllowance: How many scalars of URLs do not count toward the limit.
    package static func prefix(_ text: String, limit: Int, urlAllowance: Int = 0) -> (
        text: String, isCut: Bool
    ) {
        guard text.utf8.count > limit else { return (text, false) }
        var (out, remaining, allowance) = ("", limit, urlAllowance)
        for (piece, isURL) in split(text) {
            let length = piece.unicodeScalars.count
            let free = isURL ? min(length, allowance) : 0
            if length - free <= remaining {
                out += piece
                (remaining, allowance) = (remaining - (length - free), allowance - free)
            } else if isURL, remaining >= 3 {
                out += "..."
                remaining -= 3
            } else {
                return (out + (isURL ? "" : String(piece.unicodeScalars.prefix(remaining))), true)
            }
        }
        return (out, false)
    }

    /// Drops the punctuation of the surrounding sentence, as in `(see http://a/b).`. A closing bracket or
    /// quote stays if the URL has the opening one.
    private static func endWithoutPunctuation(_ url: ArraySlice<UInt8>) -> Int {
        func count(_ sign: Unicode.Scalar) -> Int { url.count { $0 == UInt8(ascii: sign) } }
        var unpaired: [UInt8: Int] = [
            UInt8(ascii: ")"): count(")") - count("("), UInt8(ascii: "}"): count("}") - count("{"),
            UInt8(ascii: "'"): count("'") % 2, UInt8(ascii: "\""): count("\"") % 2,
        ]
        var end = url.endIndex
        while ".,;:!?".utf8.contains(url[end - 1]) || unpaired[url[end - 1], default: 0] > 0 {
            unpaired[url[end - 1]]? -= 1
            end -= 1
        }
        return end
    }
}
