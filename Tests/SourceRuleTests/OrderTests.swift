import Testing

/// The order of dictionaries and sets differs between processes. If it had an effect, a simulation could not
/// be repeated. So in the modules that decide, a loop over one is sorted, or a comment `// any order` says
/// why the order has no effect.
@Suite struct OrderTests {
    static let modules: Set<String> = ["AMCore", "AMGossip", "AMModel", "AMSimulation"]
    /// Calls on the same line after which the order has no effect.
    static let harmless = [
        "sorted", "reduce(0", ".max()", ".min()", ".contains", ".count", "allSatisfy", "isEmpty",
        "reduce(into: 0",
    ]

    @Test func `iterations over dictionaries and sets have a fixed order`() throws {
        let files = try SourceTree.swift().filter { Self.modules.contains($0.target) }
        let faults = Self.faults(in: files)
        #expect(Set(files.map(\.target)) == Self.modules)
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test func `an iteration without a fixed order is found`() {
        let text = """
            struct A {
                var names: [String: Int] = [:]
                var marks: Set<Int> = []
                func f() -> [Int] { for (name, at) in names { use(name, at) }; return marks.map { $0 } }
                func g() { for (name, at) in names.sorted(by: <) { use(name, at) } }
                func h() { for (name, at) in names { use(name, at) }  // any order, a sum
                }
            }
            """
        let file = SourceFile(path: "Sources/AMCore/Sample.swift", raw: Array(text.utf8))
        #expect(Self.faults(in: [file]).count == 2)
    }

    private static func faults(in files: [SourceFile]) -> [String] {
        let names = unordered(files)
        return files.flatMap { file in
            file.code.indices.flatMap { number -> [String] in
                let line = file.code[number]
                if harmless.contains(where: { line.includes($0) }) { return [] }
                if file.lines[max(0, number - 1)...number].contains(where: { $0.includes("// any order") }) {
                    return []
                }
                return file.words(inLine: number).compactMap { word in
                    guard names.contains(word.text), word.text != "count", isIteration(word, in: line) else {
                        return nil
                    }
                    return
                        "\(file.path):\(number + 1): the order of \(word.text) is not fixed; sort it, or add "
                        + "`// any order, …` with the reason"
                }
            }
        }
    }

    /// Whether a name is followed by an iteration over all its elements.
    private static func isIteration(_ word: Word, in line: String) -> Bool {
        if word.rest.hasPrefix("[") { return false }
        var rest = word.rest
        for part in [".keys", ".values"] where rest.hasPrefix(part) { rest = rest.dropFirst(part.count) }
        let steps = [".map", ".flatMap", ".compactMap", ".filter", ".forEach", ".first {", ".first(where"]
        if steps.contains(where: { rest.hasPrefix($0) }) { return true }
        let before = line[..<word.rest.startIndex].split(separator: " ")
        let isLast = rest.drop { $0 == " " }.hasPrefix("{") || rest.drop { $0 == " " }.hasPrefix("where")
        return isLast && before.contains("for") && before.count >= 2 && before[before.count - 2] == "in"
    }

    /// The names that are declared only as dictionaries or sets.
    private static func unordered(_ files: [SourceFile]) -> Set<String> {
        var names: Set<String> = []
        var others: Set<String> = []
        for line in files.flatMap(\.code) where line.includes(": ") {
            for word in Word.all(in: line) where word.rest.hasPrefix(": ") {
                let type = word.rest.dropFirst(2)
                if type.hasPrefix("Set<") || type.hasPrefix("Dictionary<") || isKeyed(type) {
                    names.insert(word.text)
                } else if type.hasPrefix("[") {
                    others.insert(word.text)
                }
            }
        }
        return names.subtracting(others)
    }

    /// Whether a type has the form `[Key: Value]`.
    private static func isKeyed(_ type: Substring) -> Bool {
        guard type.hasPrefix("[") else { return false }
        var depth = 0
        for character in type {
            switch character {
            case "[", "(": depth += 1
            case "]", ")":
                depth -= 1
                if depth == 0 { return false }
            case ":" where depth == 1: return true
            default: continue
            }
        }
        return false
    }
}
