import AMText
import Testing

@testable import AMCore

struct PatternTableTests {
    @Test func `each pattern is found until it is removed`() throws {
        let patterns = ["ab.*", "ab.*", "cd.*", "abc.*", ".*cd.*", ".*bcd.*"]
        let texts = try patterns.map {
            try #require(try Matcher(name: "a", op: .regexp, value: $0).requiredTexts.first)
        }
        var table = PatternTable<Int>()
        for (i, text) in texts.enumerated() { table.add(i, under: text) }
        for (i, text) in texts.enumerated() {
            var found: [Int] = []
            Array("abcdcd".utf8).withUnsafeBytes { value in
                table.visit(candidatesFor: value) { found.append($0) }
            }
            #expect(found.sorted() == [0, 1, 3, 4, 5].filter { $0 >= i })
            table.remove(under: text) { $0 == i }
        }
        #expect(table.isEmpty)
    }
}
