internal import AMText

/// A string such as `${TOKEN}` or `CHANGEME`, which a tool or a person should have replaced before the file
/// is used.
///
/// `$` also occurs in passwords and regular expressions, and `<` in HTML. A string that could be such a use
/// is not reported.
struct Placeholder {
    /// The part that is safe to show. In a secret, that is only the name of the variable.
    let shown: String
    /// Whether it names an environment variable or a variable of a template tool.
    let isVariable: Bool

    /// The first placeholder of a string, or nil if there is none.
    static func first(in text: String, of purpose: KeyPurpose) -> Placeholder? {
        guard text.utf8.contains(where: marks.contains) || purpose == .address || purpose == .secret else {
            return nil
        }
        var reader = PlaceholderReader(text, purpose)
        return reader.variable() ?? reader.sample()
    }

    /// Each variable syntax that `PlaceholderReader` recognises contains one of these characters.
    private static let marks = Set("$%{@_#([<".utf8)
}

/// Searches one string for a placeholder.
private struct PlaceholderReader {
    private let bytes: [UInt8]
    private let purpose: KeyPurpose

    init(_ text: String, _ purpose: KeyPurpose) {
        bytes = Array(text.utf8)
        self.purpose = purpose
    }

    // Names.

    private static func isLetter(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "_") || (0x61...0x7A).contains(byte | 0x20)
    }

    private static func isPart(_ byte: UInt8) -> Bool { isLetter(byte) || (0x30...0x39).contains(byte) }

    /// The end of the name that begins at `start`, or nil if there is none.
    private func name(at start: Int) -> Int? {
        guard start < bytes.count, Self.isLetter(bytes[start]) else { return nil }
        return bytes[start...].firstIndex { !Self.isPart($0) } ?? bytes.count
    }

    private func isCapital(_ range: Range<Int>) -> Bool {
        !bytes[range].contains { (0x61...0x7A).contains($0) }
            && bytes[range].contains { (0x41...0x5A).contains($0) }
    }

    /// Whether a name clearly belongs to a variable, and is not part of a password or an amount of money.
    private func isMeaningful(_ range: Range<Int>) -> Bool {
        let knownNames = ["PASSWORD", "TOKEN", "SECRET", "WEBHOOK", "APIKEY", "PASS"]
        let name = String(decoding: bytes[range], as: UTF8.self)
        return isCapital(range) && range.count > 3
            && (name.dropFirst().contains("_") || knownNames.contains(name))
    }

    private func found(_ range: Range<Int>, isVariable: Bool = true) -> Placeholder {
        Placeholder(shown: String(decoding: bytes[range], as: UTF8.self), isVariable: isVariable)
    }

    // Variables.

    /// `${NAME}`, `$NAME`, `$(NAME)`, `%NAME%`, `@NAME@`, `__NAME__`, `{{ env "NAME" }}`, `#{NAME}`,
    /// `((NAME))`, `[[ .NAME ]]`, `<%= NAME %>`.
    mutating func variable() -> Placeholder? {
        var at = 0
        while at < bytes.count {
            if at + 1 < bytes.count, bytes[at] == UInt8(ascii: "{"),
                bytes[at + 1] == UInt8(ascii: "{") || bytes[at + 1] == UInt8(ascii: "%")
            {
                guard let end = endOfAction(from: at + 2) else { return nil }
                if let action = action(at..<end) { return action }
                at = end
                continue
            }
            switch bytes[at] {
            case UInt8(ascii: "$"): if let one = dollar(at) { return one }
            case UInt8(ascii: "%"), UInt8(ascii: "@"): if let one = enclosed(at) { return one }
            case UInt8(ascii: "_"): if let one = underscored(at) { return one }
            case UInt8(ascii: "#"), UInt8(ascii: "("), UInt8(ascii: "["), UInt8(ascii: "<"):
                if let one = framed(at) { return one }
            default: break
            }
            at += 1
        }
        return nil
    }

    private func dollar(_ at: Int) -> Placeholder? {
        if at > 0, [UInt8(ascii: "$"), UInt8(ascii: "\\")].contains(bytes[at - 1]) { return nil }
        let next = at + 1 < bytes.count ? bytes[at + 1] : 0
        if next == UInt8(ascii: "{") || next == UInt8(ascii: "(") {
            let isBraced = next == UInt8(ascii: "{")
            guard let end = name(at: at + 2), end < bytes.count else { return nil }
            let closing: [UInt8] = isBraced ? Array("}:".utf8) : Array(")".utf8)
            guard closing.contains(bytes[end]) else { return nil }
            let close = bytes[end...].firstIndex(of: isBraced ? UInt8(ascii: "}") : closing[0])
            guard let close else { return nil }
            let isWhole = at == 0 && close == bytes.count - 1
            let isCapital = isCapital(at + 2..<end)
            switch purpose {
            case .secret: guard isWhole || isCapital && end - at > 4 else { return nil }
            case .matcher where !isBraced: return nil
            default: guard isBraced || isCapital else { return nil }
            }
            // Omit the default in `${NAME:-default}`, because it may be a secret.
            return Placeholder(
                shown: String(decoding: bytes[at..<end], as: UTF8.self) + (isBraced ? "}" : ")"),
                isVariable: true)
        }
        guard let end = name(at: at + 1) else { return nil }
        let range = at + 1..<end
        let isWhole = at == 0 && end == bytes.count
        let isMeant =
            switch purpose {
            case .secret: isWhole && isMeaningful(range)
            case .prose: isMeaningful(range)
            case .matcher:
                isCapital(range) && range.count > 1 && !bytes.contains(UInt8(ascii: "~"))
            case .address, .name: isWhole || isCapital(range) && range.count > 2
            }
        return isMeant ? found(at..<end) : nil
    }

    /// `%NAME%` and `@NAME@`.
    private func enclosed(_ at: Int) -> Placeholder? {
        guard purpose != .matcher, let end = name(at: at + 1), end < bytes.count, bytes[end] == bytes[at]
        else { return nil }
        let range = at + 1..<end
        let isWhole = at == 0 && end == bytes.count - 1
        guard isCapital(range), range.count > 2 else { return nil }
        // `%C3%A4` and the like are escaped characters of a URL.
        let behind = bytes[(end + 1)...].prefix(2)
        let isEscape = behind.count == 2 && behind.allSatisfy { $0.isASCIIHexDigit }
        if bytes[at] == UInt8(ascii: "%") && isEscape && !isWhole { return nil }
        let isLoose = purpose == .address || purpose == .name
        guard isLoose || isMeaningful(range) && (isWhole || purpose == .prose) else { return nil }
        return found(at..<end + 1)
    }

    /// The delimiters of variables in deployment tools.
    private static let frames = [("#{", "}"), ("((", "))"), ("[[", "]]"), ("<%", "%>")].map {
        (open: Array($0.0.utf8), close: Array($0.1.utf8))
    }

    private func framed(_ at: Int) -> Placeholder? {
        // `#{{ .GroupLabels.team }}` is not a variable, but a template for a chat channel.
        guard purpose != .prose && purpose != .matcher, !bytes[at...].starts(with: "#{{".utf8),
            let frame = Self.frames.first(where: { bytes[at...].starts(with: $0.open) }),
            let end = bytes.indices.dropFirst(at + 3).first(where: { bytes[$0...].starts(with: frame.close) })
        else { return nil }
        let range = at..<end + frame.close.count
        // A password may contain these delimiters by chance, so in a secret they must enclose the whole
        // value.
        return purpose == .secret && range != bytes.indices ? nil : found(range)
    }

    /// `__NAME__`
    private func underscored(_ at: Int) -> Placeholder? {
        guard purpose == .address || purpose == .secret, at == 0 || !Self.isPart(bytes[at - 1]),
            let end = name(at: at), end - at > 6, isCapital(at..<end)
        else { return nil }
        let isFramed = bytes[at..<end].starts(with: "__".utf8) && bytes[..<end].suffix(2) == [0x5F, 0x5F]
        return isFramed ? found(at..<end) : nil
    }

    // Actions of templates.

    /// The index after the end of a template action, or nil if the action is not closed.
    private func endOfAction(from start: Int) -> Int? {
        var at = start
        while at + 1 < bytes.count {
            let isEnd = bytes[at] == UInt8(ascii: "}") || bytes[at] == UInt8(ascii: "%")
            if isEnd && bytes[at + 1] == UInt8(ascii: "}") { return at + 2 }
            at += 1
        }
        return nil
    }

    /// Functions and values of other tools, which Alertmanager's templates do not have.
    private static let foreignWords: Set<String> = [
        "env", "getenv", "requiredEnv", "lookup", "vault", "secret", "include", "tpl", "required", "key",
    ]

    private func action(_ range: Range<Int>) -> Placeholder? {
        let whole = String(decoding: bytes[range], as: UTF8.self)
        if whole.hasPrefix("{%") { return Placeholder(shown: "{% … %}", isVariable: true) }
        let inner = bytes[range].dropFirst(2).dropLast(2)
        let words = inner.split { $0 <= 0x20 || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "(") }
            .map { String(decoding: $0, as: UTF8.self) }
        guard let first = words.first else { return nil }
        let roots = [".Env.", ".Values.", "$.Values.", ".Release.", "ansible_", "vault_", "secrets."]
        let isForeign =
            words.count > 1 && Self.foreignWords.contains(first)
            || words.contains { word in roots.contains { word.hasPrefix($0) } }
        // A lone name, as in `{{ token }}`, makes no sense in an Alertmanager template, so it is taken for a
        // variable of Ansible or Jinja.
        let isAlone = words.count == 1 || words[1].hasPrefix("|")
        let isBare =
            isAlone && first.utf8.allSatisfy(Self.isPart) && first.utf8.first.map(Self.isLetter) == true
            && !["end", "else", "break", "continue", "now", "true", "false", "nil"].contains(first)
        return isForeign || isBare ? Placeholder(shown: whole, isVariable: true) : nil
    }

    // Sample values from documentation, and references to secret managers.

    /// Prefixes of strings that Ansible Vault, SOPS, 1Password, vals and Bank-Vaults replace by a secret.
    private static let references = [
        "$ANSIBLE_VAULT;", "ENC[AES256_GCM,", "op://", "ref+", "vault:secret/",
    ]

    /// `<your token>`, `YOUR_TOKEN_HERE`, `CHANGEME`, `XXXXXXXXXXXX`.
    func sample() -> Placeholder? {
        guard purpose == .address || purpose == .secret else { return capitals() }
        if let one = bracketed() { return one }
        if let start = Self.references.first(where: { bytes.starts(with: $0.utf8) }) {
            return Placeholder(shown: start + "…", isVariable: true)
        }
        let text = String(decoding: bytes, as: UTF8.self).lowercased()
        let signs = [
            "changeme", "change_me", "change-me", "replaceme", "replace_me", "replace-me", "replace_with",
            "replace-with", "insert_your", "insert-your", "placeholder", "_here", "-here",
        ]
        let isYours = ["your_", "your-", "your/", "your "].contains { sign in
            guard let found = text.firstRange(of: sign) else { return false }
            return found.lowerBound == text.startIndex
                || !(text[text.index(before: found.lowerBound)].isLetter)
        }
        let isSigned = signs.contains { sign in
            guard let found = text.firstRange(of: sign) else { return false }
            return !sign.hasSuffix("here") || found.upperBound == text.endIndex
        }
        guard isYours || isSigned || hasRunOfX else { return nil }
        // Show nothing, because the rest of the string may be a real secret.
        return Placeholder(shown: "", isVariable: false)
    }

    /// Finds `YOUR_…` in values that are not addresses, secrets or matchers.
    private func capitals() -> Placeholder? {
        let mark = Array("YOUR_".utf8)
        guard purpose != .matcher, bytes.count > mark.count else { return nil }
        for at in 0..<(bytes.count - mark.count) where bytes[at...].starts(with: mark) {
            guard at == 0 || !Self.isPart(bytes[at - 1]), let end = name(at: at), isCapital(at..<end) else {
                continue
            }
            return found(at..<end, isVariable: false)
        }
        return nil
    }

    /// Finds `<…>` as the whole string or as a part of a URL. An email address, or chat markup such as
    /// `<!channel>`, does not count.
    private func bracketed() -> Placeholder? {
        guard let start = bytes.firstIndex(of: UInt8(ascii: "<")),
            let end = bytes[start...].firstIndex(of: UInt8(ascii: ">")), end > start + 1
        else { return nil }
        let isWord = bytes[(start + 1)..<end].allSatisfy { byte in
            Self.isPart(byte) || " -.:/#".utf8.contains(byte)
        }
        let isBegun = start == 0 || [UInt8(ascii: "/"), UInt8(ascii: "="), 0x3A].contains(bytes[start - 1])
        guard isWord, isBegun, Self.isLetter(bytes[start + 1]) else { return nil }
        return found(start..<end + 1, isVariable: false)
    }

    private var hasRunOfX: Bool {
        var length = 0
        for byte in bytes {
            length = byte | 0x20 == UInt8(ascii: "x") ? length + 1 : 0
            if length >= 8 { return true }
        }
        return false
    }
}
