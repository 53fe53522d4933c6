/// Removes what a listener cannot follow: URLs, ports and long identifiers.
package enum SpokenText {
    /// What is said in place of an identifier.
    package static let id = "an ID"

    package static func of(_ text: String) -> String {
        let prose = TextURLs.split(text).map { $0.isURL ? "a link" : $0.text }.joined()
        var (out, word) = ("", "")
        for character in prose + "\n" {
            if character.isASCII, character.isLetter || character.isNumber || ".:-_[]".contains(character) {
                word.append(character)
                continue
            }
            let stop = String(word.reversed().prefix { ".:".contains($0) }.reversed())
            word.removeLast(stop.count)
            out += (containsHash(word) ? id : withoutPort(word)) + stop + String(character)
            word = ""
        }
        return String(out.dropLast())
    }

    /// Returns the spoken form of a label's value. A URL is reduced to its host.
    package static func of(value: String) -> String { LabelWording(isSpoken: true).shortened(value) }

    /// Whether the value of a label contains a UUID or a hash, or is a long number such as that of an
    /// account.
    static func hasID(_ value: String) -> Bool {
        containsHash(String(value.prefix(400))) || value.utf8.count > 6 && LabelOrder.isNumber(value)
    }

    private static func containsHash(_ word: String) -> Bool {
        let lengths = word.split { !$0.isHexDigit }.map(\.count)
        return lengths.contains { $0 >= 24 }
            || lengths.indices.contains { lengths[$0...].starts(with: [8, 4, 4, 4, 12]) }
    }

    /// Removes the port from `host:port`. A name without a dot keeps a number below 1024, so `status:502` is
    /// unchanged, as is `12:30`.
    private static func withoutPort(_ word: String) -> String {
        guard let colon = word.lastIndex(of: ":"), let port = UInt16(word[colon...].dropFirst()) else {
            return word
        }
        let host = word[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") { return String(host.dropFirst().dropLast()) }
        let isName = host.first?.isLetter == true && (port >= 1_024 || host.contains("."))
        let isIPv4 = host.count { $0 == "." } == 3
        return !host.contains(":") && (isName || isIPv4) ? String(host) : word
    }
}
