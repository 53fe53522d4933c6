internal import AMMessages
internal import AMText

/// Reads an email that this program wrote, and decodes its headers and parts.
/// Source: RFC 2045, RFC 2046, RFC 2047.
struct ParsedMail {
    struct Header {
        var name: String
        var value: String
    }

    /// In the order of the email.
    private(set) var headers: [Header] = []
    private var parts: [(type: String, text: String)] = []

    /// - Parameter bytes: The message; lines end in CRLF or LF.
    init(_ bytes: [UInt8]) {
        let lines = Self.lines(bytes)
        let end = lines.firstIndex(of: []) ?? lines.count
        for line in Self.unfolded(lines[..<end]) {
            guard let colon = line.firstIndex(of: UInt8(ascii: ":")) else { continue }
            let name = String(decoding: line[..<colon], as: UTF8.self)
            let value = Array(line[(colon + 1)...].drop { $0 == 0x20 })
            headers.append(Header(name: name, value: Self.decodedValue(value)))
        }
        // A `Content-Type` from the configuration comes before the one that has the boundary.
        let type = headers.last { $0.name == "Content-Type" }?.value ?? ""
        guard let mark = type.firstRange(of: "boundary=") else { return }
        let boundary = Array("--".utf8) + Array(type[mark.upperBound...].utf8)
        let body = end < lines.count ? Array(lines[(end + 1)...]) : []
        for part in body.split(omittingEmptySubsequences: true, whereSeparator: { $0.starts(with: boundary) })
        {
            read(part: Array(part))
        }
    }

    /// The text of the first part of a type, or nil if there is none.
    func part(ofType type: String) -> String? { parts.first { $0.type == type }?.text }

    private mutating func read(part lines: [[UInt8]]) {
        guard let end = lines.firstIndex(of: []) else { return }
        for line in lines[..<end] {
            let text = String(decoding: line, as: UTF8.self)
            guard text.hasPrefix("Content-Type: ") else { continue }
            let type = text.dropFirst("Content-Type: ".count).prefix { $0 != ";" }
            parts.append((String(type), Self.plain(Array(lines[(end + 1)...]))))
        }
    }

    private static func lines(_ bytes: [UInt8]) -> [[UInt8]] {
        bytes.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
            Array(line.last == 0x0D ? line.dropLast() : line)
        }
    }

    /// Joins each header with its continuation lines, which begin with a space or tab.
    private static func unfolded(_ lines: ArraySlice<[UInt8]>) -> [[UInt8]] {
        var headers: [[UInt8]] = []
        for line in lines {
            if !headers.isEmpty, line.first == 0x20 || line.first == 0x09 {
                headers[headers.count - 1] += line
            } else {
                headers.append(line)
            }
        }
        return headers
    }

    /// Decodes lines of quoted-printable text.
    private static func plain(_ lines: [[UInt8]]) -> String {
        var out: [UInt8] = []
        for (number, line) in lines.enumerated() {
            let isSoft = line.last == UInt8(ascii: "=")
            out += decoded(isSoft ? Array(line.dropLast()) : line)
            if !isSoft && number < lines.count - 1 { out.append(0x0A) }
        }
        return String(decoding: out, as: UTF8.self)
    }

    private static func decoded(_ bytes: [UInt8], underscoreIsBlank: Bool = false) -> [UInt8] {
        var out: [UInt8] = []
        var at = 0
        while at < bytes.count {
            if bytes[at] == UInt8(ascii: "="), let byte = hex(bytes, at + 1) {
                out.append(byte)
                at += 3
            } else {
                out.append(underscoreIsBlank && bytes[at] == UInt8(ascii: "_") ? 0x20 : bytes[at])
                at += 1
            }
        }
        return out
    }

    /// Returns the byte that two hexadecimal digits encode, or nil if the digits are invalid.
    private static func hex(_ bytes: [UInt8], _ at: Int) -> UInt8? {
        guard at + 1 < bytes.count else { return nil }
        let digits = bytes[at...(at + 1)]
        guard digits.allSatisfy({ $0 != UInt8(ascii: "+") && $0 != UInt8(ascii: "-") }) else { return nil }
        return UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
    }

    /// Decodes the value of a header, in which encoded words may stand between plain ones, such as addresses.
    private static func decodedValue(_ value: [UInt8]) -> String {
        let opening = Array("=?utf-8?q?".utf8)
        var out: [UInt8] = []
        var followsEncoded = false
        for word in value.split(separator: 0x20, omittingEmptySubsequences: false) {
            let content = word.dropFirst(opening.count)
            let isEncoded = word.starts(with: opening) && content.suffix(2).elementsEqual("?=".utf8)
            // The space between two encoded words is not part of the text.
            if word.startIndex > 0, !(isEncoded && followsEncoded) { out.append(0x20) }
            out += isEncoded ? decoded(Array(content.dropLast(2)), underscoreIsBlank: true) : Array(word)
            followsEncoded = isEncoded
        }
        return String(decoding: out, as: UTF8.self)
    }
}
