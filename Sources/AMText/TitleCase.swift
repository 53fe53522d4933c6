/// Converts strings to upper, lower and title case like Go. They are passed as bytes; invalid UTF-8 is kept
/// where Go keeps it.
package enum TitleCase {
    /// Converts each character to upper case, always to a single character; invalid bytes become U+FFFD.
    /// Source: Go strings.ToUpper.
    package static func upper(_ bytes: UnsafeBufferPointer<UInt8>) -> [UInt8] {
        map(bytes, ascii: { $0 &- 0x61 < 26 ? $0 - 0x20 : $0 }, scalar: simpleUpper)
    }

    /// Converts each character to lower case, always to a single character; invalid bytes become U+FFFD.
    /// Source: Go strings.ToLower.
    package static func lower(_ bytes: UnsafeBufferPointer<UInt8>) -> [UInt8] {
        map(bytes, ascii: { $0 &- 0x41 < 26 ? $0 + 0x20 : $0 }, scalar: simpleLower)
    }

    /// Converts the first letter of each word to title case and its other letters to lower case.
    /// Source: golang.org/x/text/cases Title; Unicode §3.13, with the word boundaries of UAX #29 as far as
    /// that package follows them.
    /// Stops soon after the result exceeds `limit` bytes.
    package static func title(_ bytes: UnsafeBufferPointer<UInt8>, limit: Int) -> [UInt8] {
        var writer = TitleWriter(bytes: bytes)
        return writer.write(limit: limit)
    }

    private static func map(
        _ bytes: UnsafeBufferPointer<UInt8>, ascii: (UInt8) -> UInt8,
        scalar: (Unicode.Scalar) -> Unicode.Scalar
    ) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        var at = 0
        while at < bytes.count {
            if bytes[at] < 0x80 {
                out.append(ascii(bytes[at]))
                at += 1
                continue
            }
            let length = GoUTF8.sequenceLength(bytes, at: at)
            let value = length == 0 ? 0xFFFD : GoUTF8.scalar(bytes, at: at, length: length)
            GoUTF8.append(scalar(Unicode.Scalar(value) ?? "\u{FFFD}").value, to: &out)
            at += max(length, 1)
        }
        return out
    }

    private static func simpleUpper(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        // Go maps to exactly one character, but Swift's upper case may have several. Then the title case is
        // used if it is one character; otherwise the character stays unchanged.
        single(scalar.properties.uppercaseMapping) ?? single(scalar.properties.titlecaseMapping) ?? scalar
    }

    private static func simpleLower(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        // Only `İ` (U+0130) has a lower case of several scalars, and Go uses the first of them.
        scalar.properties.lowercaseMapping.unicodeScalars.first ?? scalar
    }

    private static func single(_ text: String) -> Unicode.Scalar? {
        let scalars = text.unicodeScalars
        return scalars.count == 1 ? scalars.first : nil
    }
}

private struct TitleWriter {
    let bytes: UnsafeBufferPointer<UInt8>
    var at = 0
    var out: [UInt8] = []
    /// Whether a letter of the current word was written.
    var isInWord = false

    init(bytes: UnsafeBufferPointer<UInt8>) {
        self.bytes = bytes
        out.reserveCapacity(bytes.count)
    }

    /// The character at the position and its length; nil for an invalid byte.
    private func next() -> (character: CasedCharacter?, length: Int) {
        let length = GoUTF8.sequenceLength(bytes, at: at)
        guard length > 0, let scalar = Unicode.Scalar(GoUTF8.scalar(bytes, at: at, length: length)) else {
            return (nil, 1)
        }
        return (CasedCharacter(scalar), length)
    }

    private mutating func copy(_ length: Int) {
        out.append(contentsOf: bytes[at..<at + length])
        at += length
    }

    mutating func write(limit: Int) -> [UInt8] {
        var isAfterMiddle = false
        while at < bytes.count, out.count <= limit {
            let (character, length) = next()
            guard let character else {
                isInWord = false
                isAfterMiddle = false
                copy(length)
                continue
            }
            let isMiddle = character.role == .middle
            // Two mid-word punctuation marks in a row end the word.
            if isAfterMiddle && isMiddle { isInWord = false }
            isAfterMiddle = isMiddle
            if !character.isCased {
                if character.role == .boundary { isInWord = false }
                copy(length)
            } else if !isInWord {
                out.append(contentsOf: character.scalar.properties.titlecaseMapping.utf8)
                at += length
                isInWord = true
            } else if character.scalar == "\u{3A3}" {
                at += length
                sigma()
            } else {
                out.append(contentsOf: character.scalar.properties.lowercaseMapping.utf8)
                at += length
            }
        }
        return out
    }

    /// Writes the lower case of a Greek `Σ` within a word: `σ` if another letter follows, otherwise the
    /// word-final `ς`.
    private mutating func sigma() {
        let offset = out.count
        out.append(contentsOf: "ς".utf8)
        var isAfterMiddle = false
        // Skips a limited number of case-ignorable characters to find the next letter.
        for _ in 0...30 where at < bytes.count {
            let (character, length) = next()
            guard let character, character.isIgnorable else {
                if character?.isCased ?? false { out.replaceSubrange(offset..<offset + 2, with: "σ".utf8) }
                return
            }
            let isMiddle = character.role == .middle
            if (isAfterMiddle && isMiddle) || character.role == .boundary { isInWord = false }
            isAfterMiddle = isMiddle
            copy(length)
        }
    }
}

/// The properties of a character that title case depends on.
private struct CasedCharacter {
    enum Role {
        /// Part of a word.
        case part
        /// Part of a word if it is between two word characters: an apostrophe, a period, a colon.
        case middle
        /// Not part of a word.
        case boundary
    }

    let scalar: Unicode.Scalar
    let isCased: Bool
    let isIgnorable: Bool
    let role: Role

    init(_ scalar: Unicode.Scalar) {
        self.scalar = scalar
        isCased = scalar.properties.isCased
        isIgnorable = scalar.properties.isCaseIgnorable
        role = isCased ? .part : Self.role(scalar)
    }

    private static func role(_ scalar: Unicode.Scalar) -> Role {
        switch scalar {
        case "'", ".", ":", "\u{B7}", "\u{387}", "\u{55F}", "\u{5F4}", "\u{2018}", "\u{2019}", "\u{2024}",
            "\u{2027}", "\u{FE13}", "\u{FE52}", "\u{FE55}", "\u{FF07}", "\u{FF0E}", "\u{FF1A}":
            return .middle
        case "\u{200B}": return .boundary
        case "\u{202F}", "\u{19DA}", "\u{A708}"..."\u{A716}", "\u{A720}", "\u{A721}", "\u{A789}", "\u{A78A}",
            "\u{AB5B}":
            return .part
        default: break
        }
        let properties = scalar.properties
        switch properties.generalCategory {
        case .nonspacingMark, .spacingMark, .enclosingMark, .format, .connectorPunctuation, .decimalNumber:
            return .part
        default: break
        }
        if properties.isGraphemeExtend || properties.isEmojiModifier { return .part }
        let isLetter = properties.isAlphabetic && !properties.isIdeographic
        return isLetter && !isWithoutSpaces(scalar.value) ? .part : .boundary
    }

    /// Whether it is a letter of a script that puts no spaces between words.
    private static func isWithoutSpaces(_ value: UInt32) -> Bool {
        switch value {
        case 0x0E00...0x0EFF, 0x1000...0x109F, 0x1780...0x17FF, 0x1950...0x19DF, 0x1A20...0x1AAF: true
        case 0x3031...0x3035, 0x3041...0x309F, 0x30A1...0x30FF, 0x31F0...0x31FF, 0xFF66...0xFF9D: true
        case 0xA9E0...0xA9FF, 0xAA60...0xAADF, 0x11700...0x1174F, 0x1AFF0...0x1B16F: true
        default: false
        }
    }
}
