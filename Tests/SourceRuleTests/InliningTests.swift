import Testing

/// The compiler accepts `@inlinable` in a `package` type, but ignores it unless the type is `@usableFromInline`.
/// Other modules then call even its comparisons through a table.
@Suite struct InliningTests {
    @Test func `a type with inlinable members is usable from inline`() throws {
        let faults = try SourceTree.swift().filter(\.isProduct).flatMap(Self.faults)
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test func `an attribute without effect is found`() {
        let text = """
            @usableFromInline
            package struct A {
                @inlinable package init() {}
            }
            package final class B {
                @inlinable package init() {}
            }
            extension String {
                @inlinable package func f() {}
            }
            """
        let file = SourceFile(path: "Sources/AMText/Sample.swift", raw: Array(text.utf8))
        #expect(Self.faults(in: file) == ["Sources/AMText/Sample.swift:6"])
    }

    private static func faults(in file: SourceFile) -> [String] {
        var isHidden = false
        return file.code.indices.compactMap { number in
            let line = file.code[number]
            if line.hasPrefix("}") { isHidden = false }
            if ["struct", "enum", "final class"].contains(where: { line.hasPrefix("package \($0) ") }) {
                isHidden = number == 0 || !file.code[number - 1].contains("@usableFromInline")
            }
            return isHidden && line.contains("@inlinable") ? "\(file.path):\(number + 1)" : nil
        }
    }
}
