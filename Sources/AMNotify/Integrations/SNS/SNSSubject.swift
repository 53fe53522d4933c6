internal import AMText

/// The subject of a message within Amazon's limits: fewer than 100 printable characters on one line.
/// Source: Amazon SNS, "Publish".
struct SNSSubject {
    /// The subjects to try, best first. Amazon used to accept only ASCII, and compatible services may still
    /// do so. The last element is nil, which omits the subject.
    let forms: [String?]

    /// The maximum length in UTF-16 code units, which Amazon counts.
    private static let maxLength = 99

    init(_ text: String) {
        let scalars = text.unicodeScalars.prefix(10_000)
        let best = Self.isFitting(text) ? text : Self.fitting(scalars.map(Self.printable))
        let plain = Self.fitting(scalars.map(Self.ascii))
        var forms: [String?] = []
        for form in [best, plain] where !form.isEmpty && !forms.contains(form) { forms.append(form) }
        self.forms = forms + [nil]
    }

    private static func isFitting(_ text: String) -> Bool {
        text.utf16.count <= maxLength && text.utf8.first != UInt8(ascii: " ")
            && text.unicodeScalars.allSatisfy { printable($0) == String($0) }
    }

    /// Joins the pieces and truncates the result to `maxLength`. Consecutive spaces become one space, and
    /// consecutive `?` become one `?`.
    private static func fitting(_ pieces: [String]) -> String {
        var out = ""
        for piece in pieces {
            if piece == " " && (out.isEmpty || out.hasSuffix(" ")) { continue }
            if piece == unknown && out.hasSuffix(unknown) { continue }
            out += piece
            if out.utf16.count > 2 * maxLength { break }
        }
        out = out.trimmingWhiteSpace()
        guard out.utf16.count > maxLength else { return out }
        while out.utf16.count > maxLength - 3 { out.unicodeScalars.removeLast() }
        return out + "..."
    }

    /// The character or its replacement: nothing for an invisible one, a space for a separator.
    private static func printable(_ scalar: Unicode.Scalar) -> String {
        switch scalar.properties.generalCategory {
        case .format, .surrogate, .unassigned, .privateUse: ""
        case .control, .lineSeparator, .paragraphSeparator, .spaceSeparator: " "
        default: String(scalar)
        }
    }

    /// Replaces a character without an ASCII equivalent.
    private static let unknown = "?"

    private static func ascii(_ scalar: Unicode.Scalar) -> String {
        switch scalar.value {
        case 0x20...0x7E: String(scalar)
        case 0x2010...0x2015: "-"
        case 0x2018...0x201B: "'"
        case 0x201C...0x201F: "\""
        case 0x2026: "..."
        default: printable(scalar) == String(scalar) ? unknown : printable(scalar)
        }
    }
}
