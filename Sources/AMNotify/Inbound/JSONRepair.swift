internal import AMMessages
internal import AMText

/// Repairs JSON in which a script has pasted a message into a string without escaping it.
enum JSONRepair {
    /// Escapes line breaks, other control characters, and backslashes that begin no escape, as in `C:\Windows`.
    /// - Returns: The repaired JSON, or nil if there is nothing to escape or the result would be too large.
    static func escaped(_ json: [UInt8]) -> [UInt8]? {
        let backslash = UInt8(ascii: "\\")
        var (rest, out, isInText) = (json[...], [UInt8](), false)
        out.reserveCapacity(json.count)
        while let byte = rest.popFirst(), out.count - json.count <= InboundLimits.unpackedBytes {
            if byte == UInt8(ascii: "\"") { isInText.toggle() }
            if isInText, byte < 0x20 {
                out += "\\u00\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8
            } else if isInText, byte == backslash {
                out += [backslash, beginsWithEscape(rest) ? rest.removeFirst() : backslash]
            } else {
                out.append(byte)
            }
        }
        return out.count == json.count || !rest.isEmpty ? nil : out
    }

    private static func beginsWithEscape(_ text: ArraySlice<UInt8>) -> Bool {
        guard let letter = text.first else { return false }
        if letter == UInt8(ascii: "u") {
            return text.dropFirst().prefix(4).compactMap(\.hexDigitValue).count == 4
        }
        return #""\/bfnrt"#.utf8.contains(letter)
    }
}
