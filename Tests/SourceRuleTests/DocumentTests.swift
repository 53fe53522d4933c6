import Testing

@Suite struct DocumentTests {
    @Test func `every metric is documented`() throws {
        let page = try SourceTree.text("docs/reference/metrics.md")
        let names = try SourceTree.swift().filter { $0.target == "AMWeb" }.flatMap { file in
            file.lines.flatMap { line in
                line.split(separator: "\"").filter { Self.isMetric($0) }.map(String.init)
            }
        }
        let missing = Set(names).filter { !page.includes("`\($0)`") }.sorted()
        #expect(names.count > 50 && missing.isEmpty, "\(missing.joined(separator: "\n"))")
    }

    @Test func `every documented metric exists`() throws {
        let sources = try SourceTree.swift().filter { $0.target == "AMWeb" }.map {
            $0.lines.joined(separator: "\n")
        }
        let documented = try SourceTree.text("docs/reference/metrics.md").split(separator: "\n")
            .filter { $0.hasPrefix("| `") }.compactMap {
                $0.split(separator: "`").dropFirst().first.map(String.init)
            }
        let extra = documented.filter { name in !sources.contains { $0.includes("\"\(name)\"") } }
        #expect(documented.count > 50 && extra.isEmpty, "\(extra.joined(separator: "\n"))")
    }

    @Test func `every directory of vectors is read by a test`() throws {
        let tests = try SourceTree.swift().filter { !$0.isProduct && $0.target != "SourceRuleTests" }
            .map { $0.lines.joined(separator: "\n") }
        let directories = Set(
            try SourceTree.files(below: "Tests/Vectors").filter { !$0.hasSuffix(".md") }.map { path in
                path.split(separator: "/").dropFirst(2).dropLast().joined(separator: "/")
            })
        // A directory counts as read if a test names it, or if a vector in the parent directory does.
        let unread = try directories.sorted().filter { directory in
            let parts = directory.split(separator: "/").map(String.init)
            let name = parts.last ?? directory
            if tests.contains(where: {
                $0.includes("\"\(directory)") || $0.includes("/\(name)") || $0.includes("\"\(name)\"")
            }) {
                return false
            }
            guard parts.count > 1 else { return true }
            let above = "Tests/Vectors/" + parts.dropLast().joined(separator: "/")
            return try !SourceTree.files(below: above).contains {
                try SourceTree.text($0).includes(name + "/")
            }
        }
        #expect(!directories.isEmpty && unread.isEmpty, "\(unread.joined(separator: "\n"))")
    }

    static func isMetric(_ text: Substring) -> Bool {
        ["alertmanager_", "net_", "process_", "promhttp_", "amserver_"].contains { text.hasPrefix($0) }
            && text.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "_") }
            && !text.hasSuffix("_")
    }
}
