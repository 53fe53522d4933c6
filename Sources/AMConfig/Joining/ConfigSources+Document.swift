internal import AMText

extension ConfigSources {
    /// All files as one document, with their variables replaced.
    func document(_ variables: inout VariableExpansion) throws(ConfigError) -> YAMLDocument {
        func expanded(_ file: File) throws(ConfigError) -> YAMLDocument {
            var document = try file.parsed()
            if additions.expandsVariables { try variables.expand(&document) }
            return document
        }
        let document = try expanded(main)
        guard !added.isEmpty else { return document }
        var join = DocumentJoin(document)
        for file in added {
            // Alertmanager ignores further documents in the main file. Here they would be lost routes.
            if let line = SourceNode.secondDocument(in: FileText.guessedLines(file.bytes).text) {
                var error = ConfigError("a second document; a file has one")
                error.place = SourceLocation(file: file.path, line: line, column: 1)
                throw error
            }
            try join.add(try expanded(file))
        }
        return try join.joined()
    }

    /// The findings about an error of these files. Shape: by file, in the order of reading.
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
