internal import AMModel
internal import AMText

/// Finds problems in individual strings of a file: placeholders, invisible characters and typographic
/// quotation marks. The file need not be a valid configuration.
struct TextReview {
    /// In the order of the file.
    private(set) var findings: [ReviewFinding] = []

    init(_ document: YAMLDocument) {
        var all: [ReviewFinding] = []
        DocumentWalk(document).eachScalar { path, node, isKey in
            guard !node.isNull else { return }
            let found =
                isKey ? Self.visible(node, path, .name) : Self.findings(node, path, KeyPurpose(of: path))
            all += found.map { $0.located(at: SourceLocation(node)) }
        }
        findings = all
    }

    private static func findings(
        _ node: YAMLNode, _ path: ConfigPath, _ purpose: KeyPurpose
    ) -> [ReviewFinding] {
        var found: [ReviewFinding] = []
        if node.value.sameBytes(as: Secret.mask) {
            found.append(
                ReviewFinding(
                    .warning, "placeholder", at: path,
                    "\(path) is \(Secret.mask): a server shows this in place of a secret",
                    suggestion: "Write the secret itself, or name its file in the setting that ends in _file."
                ))
        } else if !node.isExpanded, let placeholder = Placeholder.first(in: node.value, of: purpose) {
            found.append(finding(placeholder, path, purpose))
        }
        return found + visible(node, path, purpose)
    }

    /// Finds characters that are invisible or look like others.
    private static func visible(_ node: YAMLNode, _ path: ConfigPath, _ purpose: KeyPurpose)
        -> [ReviewFinding]
    {
        var found: [ReviewFinding] = []
        if purpose != .prose, let sign = HiddenCharacter.first(in: node.value) {
            found.append(
                ReviewFinding(
                    .warning, "hidden-character", at: path,
                    "\(path) has \(sign.label) in it, as character \(sign.offset + 1)",
                    suggestion: "Retype the text; such characters come from web pages and documents."))
        }
        if hasTypographicQuotes(node, purpose) {
            found.append(
                ReviewFinding(
                    .warning, "typographic-quotes", at: path,
                    "\(path) has typographic quotes, which quote nothing here: they belong to the text",
                    suggestion: "Write \" or ' in their place."))
        }
        return found
    }

    private static func finding(
        _ placeholder: Placeholder, _ path: ConfigPath, _ purpose: KeyPurpose
    ) -> ReviewFinding {
        let isSecret = purpose == .secret || path.description.hasSuffix("url")
        let file = isSecret ? ", or name a file in the setting that ends in _file" : ""
        if placeholder.isVariable {
            let flag = placeholder.shown.hasPrefix("${") ? " Or use --config.expand-env." : ""
            return ReviewFinding(
                .warning, "placeholder", at: path,
                "\(path) has the placeholder \(placeholder.shown): environment variables and the like are "
                    + "never filled in here",
                suggestion: "Let envsubst, Helm or Ansible write the file\(file).\(flag)")
        }
        let shown = placeholder.shown.isEmpty ? "" : " \(placeholder.shown)"
        return ReviewFinding(
            .warning, "placeholder", at: path, "\(path) still has a placeholder\(shown) in it",
            suggestion: "Write the actual value\(file).")
    }

    private static func hasTypographicQuotes(_ node: YAMLNode, _ purpose: KeyPurpose) -> Bool {
        if node.isImplicit && TypographicQuotes.surround(node.value) { return true }
        if purpose == .matcher && TypographicQuotes.areInMatcher(node.value) { return true }
        return TypographicQuotes.areInActions(node.value)
    }
}

extension ConfigReview {
    /// Finds strings that are probably not meant as they are written.
    mutating func reviewTexts(_ document: YAMLDocument) { add(TextReview(document).findings) }
}
