internal import AMText

extension ConfigSources {
    /// All files as one document, with their variables replaced.
    /// - Parameter problems: Collects the problems of `--config.dir` that do not make the configuration
    ///   invalid.
    func document(
        _ variables: inout VariableExpansion, problems: inout [ReviewFinding]
    ) throws(ConfigError) -> YAMLDocument {
        func expanded(_ file: File) throws(ConfigError) -> YAMLDocument {
            var document = try file.parsed()
            if additions.expandsVariables { try variables.expand(&document) }
            return document
        }
        let document = try expanded(main)
        guard !additions.directory.isEmpty else { return document }
        var join = DocumentJoin(document)
        for file in added {
            // Reject a second YAML document in an added file, because ignoring it would lose routes. In the
            // main file it is ignored, as Alertmanager does.
            if let line = SourceNode.secondDocument(in: FileText.normalized(file.bytes)) {
                var error = ConfigError("a file may contain only one YAML document")
                error.location = SourceLocation(file: file.path, line: line, column: 1)
                throw error
            }
            try join.add(try expanded(file))
        }
        problems += unreadFiles(addsNothing: join.addsNothing)
        guard !added.isEmpty else { return document }
        var references = ObjectReferences(try join.joined(), main: main.path)
        references.removeMissing()
        problems += join.conflicts + references.problems
        return references.document
    }

    /// The maximum number of file names that one warning lists.
    private static let maxNamed = 5

    private func unreadFiles(addsNothing: Bool) -> [ReviewFinding] {
        let rule = "Only files whose names end with .yml or .yaml are read, and no subfolders."
        func list(_ paths: [String]) -> String {
            let more = paths.count - Self.maxNamed
            return paths.prefix(Self.maxNamed).joined(separator: ", ")
                + (more > 0 ? " and \(more) more" : "")
        }
        if addsNothing {
            let seen = [("empty", added.compactMap(\.path)), ("skipped", skipped)].filter { !$1.isEmpty }
            let text = "--config.dir adds nothing from \(additions.directory)"
            let details = seen.map { "; \($0): \(list($1))" }.joined()
            return [
                ReviewFinding(.warning, "folder-empty", at: ConfigPath(), text + details, suggestion: rule)
            ]
        }
        let misspelt = skipped.filter { Self.isYAML($0.lowercased()) }
        guard !misspelt.isEmpty else { return [] }
        let text = "--config.dir skips \(list(misspelt))"
        return [ReviewFinding(.warning, "file-skipped", at: ConfigPath(), text, suggestion: rule)]
    }

    /// Converts a load error into findings for `check-config`, grouped by file, in the order in which the
    /// files were read.
    package func findings(about error: ConfigError) -> [ReviewFinding] {
        guard main.path != nil else { return ErrorReview(of: error, in: main.bytes).findings }
        let documents = all.compactMap { try? $0.parsed() }
        return all.flatMap { file -> [ReviewFinding] in
            guard let own = error.cause(in: file.path) else { return [] }
            return ErrorReview(of: own, in: file, among: documents, expands: additions.expandsVariables)
                .findings
        }
    }
}
