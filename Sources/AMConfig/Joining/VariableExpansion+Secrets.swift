internal import AMText

// Keeps the values of variables out of errors.
extension VariableExpansion {
    /// Redacts the values of variables in an error, and appends their names. A variable that is used in the
    /// wrong setting may be a secret.
    func hidden(in error: ConfigError) -> ConfigError {
        guard !uses.isEmpty else { return error }
        guard error.parts.isEmpty else {
            let byLine = Dictionary(grouping: uses) { $0.location.startOfLine }
            var listing = ConfigError.listing(
                error.parts.map { part in
                    let text = Self.hidden(part.text, near: byLine[part.location.startOfLine] ?? [])
                    return ConfigError.Part(location: part.location, text: text, advice: part.advice)
                })
            listing.location = error.location
            return listing
        }
        // An error about several keys may quote a value from another line, so search it for the values of all
        // variables. A value that is short or a plain word counts only if it appears in quotes.
        let quoted = Set(uses.map(\.value)).filter { value in
            error.text.contains(Quote.quote(value))
                || Secret(value).canBeRedacted && Self.forms(of: value).contains(where: error.text.contains)
        }
        let near = uses.filter {
            $0.location.startOfLine == error.location?.startOfLine || quoted.contains($0.value)
        }
        return error.with(text: Self.hidden(error.text, near: near))
    }

    /// Returns a value both raw and escaped, as it appears between quotes in an error.
    private static func forms(of value: String) -> [String] {
        [value, String(Quote.quote(value).dropFirst().dropLast())]
    }

    /// Redacts the values of `near` in an error message, and appends the variables' names. Quoted parts of a
    /// value are redacted too, because errors may quote the unit of a duration, or a URL scheme in lower
    /// case.
    private static func hidden(_ text: String, near: [Use]) -> String {
        guard !near.isEmpty else { return text }
        let values = Set(near.map(\.value)).sorted()
        let long = values.filter { $0.utf8.count >= Secret.minRedactedLength }
        let lowered = values.flatMap(forms).map { $0.lowercased() }
        let pieces = SecretRedactor(hiding: long.flatMap(forms)).hide(text)
            .split(separator: "\"", omittingEmptySubsequences: false).enumerated().map { position, piece in
                let isQuoted = !position.isMultiple(of: 2) && !piece.isEmpty
                return isQuoted && lowered.contains { $0.contains(piece.lowercased()) }
                    ? Secret.mask : String(piece)
            }
        let names = Set(near.map(\.name)).sorted().map { "${\($0)}" }.joined(separator: ", ")
        return pieces.joined(separator: "\"") + " (with \(names))"
    }
}

extension SourceLocation {
    fileprivate var startOfLine: SourceLocation { SourceLocation(file: file, line: line, column: 1) }
}
