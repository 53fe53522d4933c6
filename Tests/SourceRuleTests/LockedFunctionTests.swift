import Testing

/// Swift 6.3 wraps a function that is the value of a lock in two more at each access. Calls get slower, and at
/// last overflow the stack. So such a function is the field of a struct.
@Suite struct LockedFunctionTests {
    @Test func `no function is the value of a lock`() throws {
        let faults = try Self.faults(in: SourceTree.swift().filter(\.isProduct))
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test func `a locked function is found`() {
        let text = """
            typealias Deliver = @Sendable (Int) -> Void
            let a = Mutex<Transport.Deliver?>(nil)
            let b: ConditionLock<(@Sendable () -> Void)?>
            let c = Mutex<Receiver?>(nil)
            let d = Mutex<[Deliver]>([])
            """
        let file = SourceFile(path: "Sources/AMNet/Sample.swift", raw: Array(text.utf8))
        #expect(Self.faults(in: [file]) == ["Sources/AMNet/Sample.swift:2", "Sources/AMNet/Sample.swift:3"])
    }

    private static func faults(in files: [SourceFile]) -> [String] {
        let functions = Set(
            files.flatMap(\.code).filter { $0.includes("typealias ") && $0.includes("->") }.compactMap {
                line in
                Word.all(in: line).drop { $0.text != "typealias" }.dropFirst().first?.text
            })
        return files.flatMap { file in
            file.code.indices.filter { number in
                file.code[number].contains("<")
                    && file.words(inLine: number).contains { isLock($0, ofAny: functions) }
            }.map { "\(file.path):\($0 + 1)" }
        }
    }

    /// Elements of collections and other generic types are not wrapped again while they stay there.
    private static func isLock(_ word: Word, ofAny functions: Set<String>) -> Bool {
        guard ["Mutex", "ConditionLock"].contains(word.text), word.rest.hasPrefix("<") else { return false }
        let type = word.rest.dropFirst().prefix { !"<[>".contains($0) }
        return type.hasSuffix("-") || Word.all(in: String(type)).contains { functions.contains($0.text) }
    }
}
