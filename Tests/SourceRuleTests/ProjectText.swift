/// The text files of the project, without captured cases.
enum ProjectText {
    /// The paths of all such files, except for this folder, whose tests contain the words that they search
    /// for.
    static func files() throws -> [String] {
        let folders = ["Sources", "Tests", "docs", "scripts", "examples", "monitoring", "packaging"]
        let single = [
            "Package.swift", "Makefile", ".ci/run", "README.md", "ARCHITECTURE.md", "CONTRIBUTING.md",
            "CHANGELOG.md",
        ]
        let found = try folders.flatMap { try SourceTree.files(below: $0) }
        return single
            + found.filter { path in
                !path.hasPrefix("Tests/SourceRuleTests/") && !path.hasPrefix("Tests/Vectors/")
                    && !path.hasPrefix("Tests/Fuzz/seeds/") && !path.contains("__pycache__")
                    && !path.hasSuffix(".png")
            }
    }

    /// `line: word` for each occurrence.
    /// - Parameter inComments: Whether to search only after `//`.
    static func places(of marks: [String], in text: String, inComments: Bool = false) -> [String] {
        var places: [String] = []
        for mark in marks where text.contains(mark) {
            let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
            for (number, line) in lines.enumerated() where line.contains(mark) {
                let comment = line.firstRange(of: "//").map { String(line[$0.upperBound...]) } ?? ""
                if !inComments || Word.all(in: comment).contains(where: { $0.text == mark }) {
                    places.append("\(number + 1): \(mark)")
                }
            }
        }
        return places
    }
}
