import Testing

/// The comment of a special case in the engine names the scene that fails without it.
@Suite struct NamedSceneTests {
    @Test func `each scene that a comment names exists`() throws {
        let files = try SourceTree.swift()
        let tests = Set(files.filter { !$0.isProduct }.flatMap { Self.names(after: "func", in: $0) })
        let named = files.filter { $0.target == "AMCore" }.flatMap { Self.names(after: "Scene:", in: $0) }
        #expect(!named.isEmpty)
        #expect(named.filter { !tests.contains($0) } == [])
    }

    /// The names in backticks that follow a word. They may begin or go on in the next lines of a comment.
    private static func names(after word: String, in file: SourceFile) -> [String] {
        file.lines.indices.filter { file.lines[$0].contains(word) }.compactMap { number in
            let text = file.lines[number...].prefix(3).map { $0.drop { $0 == " " || $0 == "/" } }.joined(
                separator: " ")
            let parts = text.split(separator: "`", maxSplits: 2)
            return parts.count > 1 && parts[0].hasSuffix(word + " ") ? String(parts[1]) : nil
        }
    }
}
