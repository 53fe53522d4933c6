/// An invisible character, or one that looks like another, so that users and programs read it differently.
struct HiddenCharacter {
    /// A description, such as `a non-breaking space (U+00A0)`.
    let label: String
    /// The number of characters before it.
    let offset: Int

    /// The first such character of a string.
    /// - Parameters:
    ///   - countsTabs: Whether a tab is reported.
    ///   - countsWide: Whether full-width forms of ASCII characters are reported. By default they are not,
    ///     because names and strings may contain them on purpose.
    static func first(
        in text: some StringProtocol, countsTabs: Bool = true, countsWide: Bool = false
    ) -> HiddenCharacter? {
        // Nearly all strings are plain ASCII.
        guard text.utf8.contains(where: { $0 >= 0x80 || $0 < 0x20 }) else { return nil }
        var before: UInt32 = 0
        for (offset, scalar) in text.unicodeScalars.enumerated() {
            defer { before = scalar.value }
            // Skip a zero-width joiner or non-joiner after a character from U+0600 on, because emoji and
            // scripts such as Arabic need them.
            if (0x200C...0x200D).contains(scalar.value) && before >= 0x0600 { continue }
            guard let name = name(of: scalar, countsWide), countsTabs || scalar != "\t" else { continue }
            return HiddenCharacter(label: name, offset: offset)
        }
        return lookalike(in: text)
    }

    /// The name of an invisible character, or nil if it is visible, a plain space, or the end of a line.
    private static func name(of scalar: Unicode.Scalar, _ countsWide: Bool) -> String? {
        let name: String
        switch scalar.value {
        case 0x09: return "a tab"
        case 0x0A, 0x0D, 0x20: return nil
        case 0x00...0x1F, 0x7F...0x9F: name = "a control character"
        case 0xA0, 0x2007, 0x202F: name = "a non-breaking space"
        case 0xAD: name = "a soft hyphen"
        case 0x200B: name = "a zero-width space"
        case 0x200C...0x200D, 0x2060: name = "a zero-width character"
        case 0x200E...0x200F, 0x202A...0x202E, 0x2066...0x2069: name = "a text direction mark"
        case 0x2028, 0x2029: name = "a line separator"
        case 0x1680, 0x2000...0x2006, 0x2008...0x200A, 0x205F, 0x3000: name = "a wide or narrow space"
        case 0xFEFF: name = "a byte-order mark"
        case 0xFF01...0xFF5E:
            guard countsWide else { return nil }
            name = "a full-width \(scalar)"
        default: return nil
        }
        return "\(name) (\(code(of: scalar)))"
    }

    private static func code(of scalar: Unicode.Scalar) -> String {
        let digits = String(scalar.value, radix: 16, uppercase: true)
        return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }

    /// The first letter of another alphabet in an otherwise Latin word, which looks like a Latin one.
    private static func lookalike(in text: some StringProtocol) -> HiddenCharacter? {
        var found: HiddenCharacter?
        var isLatin = false
        var isForeign = false
        for (offset, scalar) in text.unicodeScalars.enumerated() {
            if scalar.isASCII && scalar.properties.isAlphabetic {
                isLatin = true
            } else if scalar.properties.isAlphabetic {
                isForeign = isForeign || !lookalikes.contains(scalar)
                found =
                    found
                    ?? HiddenCharacter(
                        label: "a letter that only looks like a Latin one (\(code(of: scalar)))",
                        offset: offset)
            } else {
                if found != nil && isLatin && !isForeign { return found }
                (found, isLatin, isForeign) = (nil, false, false)
            }
        }
        return isLatin && !isForeign ? found : nil
    }

    /// Cyrillic and Greek letters that look like Latin ones.
    private static let lookalikes: Set<Unicode.Scalar> = Set(
        "\u{430}\u{435}\u{43E}\u{440}\u{441}\u{443}\u{445}\u{455}\u{456}\u{458}\u{501}\u{51B}\u{51D}"
            .unicodeScalars
    ).union(
        "\u{405}\u{406}\u{408}\u{410}\u{412}\u{415}\u{41A}\u{41C}\u{41D}\u{41E}\u{420}\u{421}\u{422}\u{423}\u{425}"
            .unicodeScalars
    ).union(
        "\u{391}\u{392}\u{395}\u{396}\u{397}\u{399}\u{39A}\u{39C}\u{39D}\u{39F}\u{3A1}\u{3A4}\u{3A5}\u{3A7}\u{3BF}"
            .unicodeScalars)
}

/// Typographic quotation marks, which do not quote in YAML, matchers and templates.
package enum TypographicQuotes {
    private static let all: Set<Unicode.Scalar> = [
        "\u{201C}", "\u{201D}", "\u{201E}", "\u{201F}", "\u{2018}", "\u{2019}", "\u{201A}", "\u{201B}",
        "\u{AB}", "\u{BB}", "\u{2039}", "\u{203A}", "\u{2033}", "\u{FF02}",
    ]

    /// Whether a string begins and ends with them, as if it were quoted.
    static func surround(_ text: some StringProtocol) -> Bool {
        guard let first = text.unicodeScalars.first, let last = text.unicodeScalars.last else { return false }
        return text.unicodeScalars.count > 1 && all.contains(first) && all.contains(last)
    }

    /// Whether a matcher has a name or value in typographic quotes.
    static func areInMatcher(_ text: String) -> Bool {
        var before: Unicode.Scalar = "{"
        for scalar in text.unicodeScalars where scalar != " " && scalar != "\"" {
            if all.contains(scalar) && ["=", "~", "{", ","].contains(before) { return true }
            before = scalar
        }
        return false
    }

    /// Whether an action of a template contains them outside of its own strings.
    package static func areInActions(_ text: String) -> Bool {
        guard text.utf8.contains(where: { $0 >= 0x80 }) else { return false }
        var quote: Unicode.Scalar?
        var isInside = false
        var before: Unicode.Scalar = " "
        for scalar in text.unicodeScalars {
            defer { before = scalar }
            if !isInside {
                isInside = scalar == "{" && before == "{"
                quote = nil
            } else if let open = quote {
                if scalar == open && before != "\\" { quote = nil }
            } else if scalar == "\"" || scalar == "`" {
                quote = scalar
            } else if scalar == "}" && before == "}" {
                isInside = false
            } else if all.contains(scalar) {
                return true
            }
        }
        return false
    }
}
