/// A Swift file, with and without its comments and strings.
struct SourceFile: Sendable {
    /// Relative to the package.
    let path: String
    let lines: [String]
    /// The lines, with spaces instead of comments and the contents of strings.
    let code: [String]

    init(path: String, raw: [UInt8]) {
        self.path = path
        lines = Self.split(raw)
        var blanking = Blanking(raw)
        code = Self.split(blanking.run())
    }

    /// The target of the file: the directory in `Sources` or `Tests`.
    var target: String {
        let parts = path.split(separator: "/")
        return parts.count > 2 ? String(parts[1]) : ""
    }

    /// Whether the rules for shipped code apply. They also apply to the simulation in `Tests`, because it is
    /// optimized too, and a seed must always give the same run.
    var isProduct: Bool { path.hasPrefix("Sources/") || target == "AMSimulation" || target == "amsim" }

    func words(inLine number: Int) -> [Word] { Word.all(in: code[number]) }

    /// The names that the file declares itself. There a banned word has another meaning.
    var ownNames: Set<String> {
        let kinds: Set<String> = ["func", "var", "let", "case"]
        return Set(
            code.flatMap { line in
                let words = Word.all(in: line)
                return zip(words, words.dropFirst()).filter { kinds.contains($0.0.text) }.map(\.1.text)
            })
    }

    /// The imported modules with their lines.
    var imports: [(line: Int, module: String)] {
        code.indices.compactMap { number in
            guard code[number].includes("import") else { return nil }
            let parts = code[number].split(separator: " ")
            guard let at = parts.firstIndex(of: "import"), at + 1 < parts.count else { return nil }
            let modifiers: Set<Substring> = [
                "package", "public", "internal", "private", "fileprivate", "@testable",
            ]
            guard parts[..<at].allSatisfy({ modifiers.contains($0) || $0.hasPrefix("@") }) else { return nil }
            let kinds: Set<Substring> = [
                "struct", "class", "enum", "protocol", "func", "var", "let", "typealias",
            ]
            let name = kinds.contains(parts[at + 1]) && at + 2 < parts.count ? parts[at + 2] : parts[at + 1]
            return (number, String(name.prefix { $0 != "." && $0 != ";" }))
        }
    }

    private static func split(_ bytes: [UInt8]) -> [String] {
        // `split` takes seconds for the sources of the package in a debug build.
        var lines: [String] = []
        var (start, end) = (0, 0)
        while start <= bytes.count {
            while end < bytes.count, bytes[end] != 0x0A { end += 1 }
            lines.append(String(decoding: bytes[start..<end], as: UTF8.self))
            end += 1
            start = end
        }
        return lines
    }
}
