internal import AMModel
internal import AMText

/// The findings about a configuration that cannot be loaded.
package struct ErrorReview {
    /// One finding for each problem that the error names, and further problems in the file.
    package private(set) var findings: [ReviewFinding] = []

    private let error: ConfigError
    /// The lines of the file, without line endings.
    private let lines: [ArraySlice<UInt8>]
    private let doubt: FileText.InvalidEncoding?
    /// The parsed file, or nil if it is not valid YAML.
    private let document: YAMLDocument?
    /// All files of the configuration that could be parsed as YAML.
    private let documents: [YAMLDocument]
    /// Whether `--config.expand-env` is set.
    private let expands: Bool
    /// The secrets on each line.
    private let secrets: [Int: [String]]

    /// - Parameter bytes: The file.
    package init(of error: ConfigError, in bytes: [UInt8]) {
        self.init(of: error, in: ConfigSources.File(path: nil, bytes: bytes), among: nil, expands: false)
    }

    /// - Parameter all: All files of the configuration, or nil if this is the only one.
    init(of error: ConfigError, in file: ConfigSources.File, among all: [YAMLDocument]?, expands: Bool) {
        self.error = error
        self.expands = expands
        let text: [UInt8] = FileText.normalized(file.bytes)
        lines = text.split(separator: 0x0A, omittingEmptySubsequences: false)
        doubt = FileText.problem(in: text)
        document = try? file.parsed()
        documents = all ?? document.map { [$0] } ?? []
        secrets = document.map(Self.secrets) ?? [:]

        let rejected = errorFindings
        let rejectedLines = Set(rejected.compactMap { $0.location?.line })
        let others = (document.map { TextReview($0).findings } ?? []).filter {
            !expands || $0.code != "placeholder"
        }
        // Drop a `hidden-character` finding in a line that has an error, because the error's message already
        // mentions the character.
        findings =
            rejected
            + others.filter { finding in
                finding.code != "hidden-character" || !rejectedLines.contains(finding.location?.line ?? 0)
            }
    }

    private var errorFindings: [ReviewFinding] {
        let start = SourceLocation(line: 1, column: 1)
        if error.parts.isEmpty {
            let location = error.location ?? error.stop ?? start
            return [finding(location, Self.withoutLine(error.text) + nameSuggestion)]
        }
        return error.parts.map { part in
            finding(part.location, part.text + (part.advice.isEmpty ? "" : ": \(part.advice)"))
        }
    }

    /// A suggestion of the defined name that is closest to an undefined one, or empty if there is none.
    private var nameSuggestion: String {
        let lists = [
            ("undefined receiver ", ["receivers"]),
            ("undefined time interval ", ["time_intervals", "mute_time_intervals"]),
        ]
        guard let (start, keys) = lists.first(where: { error.text.hasPrefix($0.0) }) else {
            return ""
        }
        var names: [String] = []
        for document in documents {
            DocumentWalk(document).eachValue { path, node in
                guard path.steps.count == 3, path.steps[2] == .key("name"),
                    case .key(let key) = path.steps[0], keys.contains(key)
                else { return }
                names.append(node.value)
            }
        }
        let rest = error.text.dropFirst(start.count)
        let quoted = rest[..<(rest.firstRange(of: " used in ")?.lowerBound ?? rest.endIndex)]
        let advice = Quote.unquote(String(quoted)).map { KeyAdvice([names]).advice(for: $0) } ?? ""
        return advice.isEmpty ? "" : ": \(advice)"
    }

    /// Removes the line number, which the parser counts differently; the finding has its own location.
    static func withoutLine(_ text: String) -> String {
        guard text.hasPrefix("yaml: line "), let colon = text.dropFirst(6).firstRange(of: ": ") else {
            return text
        }
        return "yaml: " + text[colon.upperBound...]
    }

    private func finding(_ location: SourceLocation, _ text: String) -> ReviewFinding {
        var location = location
        var message = hidingSecrets(text, at: location)
        let sign = doubt == nil ? hiddenCharacter(near: location) : nil
        if let sign {
            message += " (\(sign.label) stands in line \(sign.line), column \(sign.column))"
            if error.stop != nil {
                location = SourceLocation(file: location.file, line: sign.line, column: sign.column)
            }
        } else if error.stop != nil, let number = firstSplitMatcher(before: location.line) {
            location = SourceLocation(file: location.file, line: number, column: 1)
        }
        return ReviewFinding(
            .error, "refused", at: ConfigPath(), message,
            suggestion: advice(text, in: line(location.line), sign?.label)
        ).located(at: location)
    }

    // The lines of the file.

    private func line(_ number: Int) -> String {
        lines.indices.contains(number - 1) ? String(decoding: lines[number - 1], as: UTF8.self) : ""
    }

    /// Finds an invisible or lookalike character in the line of an error.
    ///
    /// For a YAML syntax error, the previous line is searched too. A tab is reported only for a syntax error,
    /// and only in the indentation or where the parser stopped.
    private func hiddenCharacter(near location: SourceLocation) -> (label: String, line: Int, column: Int)? {
        let isStopped = error.stop != nil
        if isStopped, line(location.line).unicodeScalars.dropFirst(location.column - 1).first == "\t" {
            return ("a tab", location.line, location.column)
        }
        for number in isStopped ? [location.line, location.line - 1] : [location.line] where number > 0 {
            let text = line(number)
            let indentation = text.prefix { $0 == " " || $0 == "\t" }
            let tab = isStopped ? HiddenCharacter.first(in: indentation) : nil
            if let found = tab ?? HiddenCharacter.first(in: text, countsTabs: false, countsWide: true) {
                return (found.label, number, found.offset + 1)
            }
        }
        return nil
    }

    /// A list item outside of single quotes that is a matcher, and whose value has YAML's punctuation.
    private static let splitMatcher = try? Regexp(
        #"^([^']|'[^']*')*([\[,]|- ) *\w+ *(=~?|![=~]) *("[^"]*([\[\]{},?]|: | #)|[^"',\]]*[\[{])"#)

    /// The first line whose list in brackets has a split matcher. In `[a=~"x{2}"]`, the last quote begins a
    /// string, so the parser stops only in a later line.
    private func firstSplitMatcher(before end: Int) -> Int? {
        (0..<max(end, 0)).first { number in
            let text = line(number)
            let key = text.prefix { $0 != "[" }.filter { $0 != " " }
            return (key.isEmpty || key.hasSuffix("matchers:") && !key.contains("#"))
                && Self.splitMatcher?.matches(text) == true
        }
    }

    /// The advice that helps most often with a rejected line.
    private func advice(_ text: String, in line: String, _ sign: String?) -> String {
        if let sign {
            return sign == "a tab"
                ? "Indent with spaces; YAML takes no tabs."
                : "Retype the line; such characters come from web pages and documents."
        }
        let isUnread = document == nil || text.contains("!!map") || text.contains("map key")
        if isUnread, expands, line.contains("${") {
            return "Inside [ ] and { }, put a value with a variable into quotes."
        }
        if isUnread, let variable = Placeholder.first(in: line, of: .name), variable.isVariable {
            return "\(variable.shown) is a placeholder: variables are never filled in here. Let envsubst, "
                + "Helm or Ansible write the file, or put ${NAME} into quotes and use --config.expand-env."
        }
        if isUnread, let brace = line.firstRange(of: "{{"),
            !line[..<brace.lowerBound].contains(where: "\"'".contains)
        {
            return "Put a value with {{ }} into quotes."
        }
        if isUnread || text.contains("quote"), Self.splitMatcher?.matches(line) == true {
            return #"Put the whole matcher into single quotes, as in ['instance=~"db[0-9]+"']."#
        }
        if text.hasSuffix("mapping values are not allowed in this context") {
            return "Put a text with a colon into quotes, or look at the indentation of this line and the one "
                + "before."
        }
        if line.hasPrefix("```") { return "The lines with ``` belong to a page, not to the file." }
        if text.hasPrefix("unsupported scheme") { return "An address begins with http:// or https://." }
        if text.hasSuffix("missing port in address") { return "Write HOST:PORT, as in mail.example.org:587." }
        if TypographicQuotes.surround(line.split(separator: " ").last ?? "") {
            return "Typographic quotes quote nothing; write \" or ' in their place."
        }
        return ""
    }

    /// Redacts the secrets of the given line in an error message.
    private func hidingSecrets(_ text: String, at location: SourceLocation) -> String {
        (secrets[location.line] ?? []).reduce(text) { redacted, secret in
            redacted.split(separator: secret, omittingEmptySubsequences: false).joined(separator: Secret.mask)
        }
    }

    /// The strings that must not be shown, plain and quoted, by line.
    private static func secrets(in document: YAMLDocument) -> [Int: [String]] {
        var found: [Int: [String]] = [:]
        DocumentWalk(document).eachValue { path, node in
            let purpose = KeyPurpose(of: path)
            let isURL = purpose == .address && node.value.contains("://")
            guard purpose == .secret || isURL, Placeholder.first(in: node.value, of: purpose) == nil else {
                return
            }
            let forms = [Quote.quote(node.value), node.value].filter { $0.utf8.count > 3 }
            found[Int(node.line), default: []] += forms
        }
        return found
    }
}
