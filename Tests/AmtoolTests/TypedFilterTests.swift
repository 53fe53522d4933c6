import AMClient
import AMCore
import AMText
import Testing

@testable import amtool

/// The server must read a typed filter of `AMClient` as the matcher that it was made from.
@Suite struct TypedFilterTests {
    private static let values = [
        "", #"C:\temp\new"#, #"say "hi""#, "a\nb", "a\r\nb\t", #"\"#, "{a,b}", " ü\"\u{301} ", "\u{1}",
    ]

    @Test(arguments: [MatcherDialect.fallback, .classic, .utf8])
    func `each parser reads the same name, operator and value`(dialect: MatcherDialect) throws {
        let names = dialect == .classic ? ["path", "_a1"] : ["path", "1a", "k8s.pod", "a \"b\"", "näme"]
        var all = names.flatMap { name in Self.values.map { APIMatcher(name: name, value: $0) } }
        for (isRegex, isEqual) in [(false, false), (true, false), (true, true)] {
            all.append(APIMatcher(name: "a", value: #"\d+"#, isRegex: isRegex, isEqual: isEqual))
        }
        #expect(SilenceQuery(matching: all).filters == AlertQuery(matching: all).filters)
        for (matcher, filter) in zip(all, AlertQuery(matching: all).filters) {
            #expect(
                APIMatcher(try MatcherParser(dialect: dialect).parseOne(filter, origin: .api).result.get())
                    == matcher, "\(filter)")
        }
    }
}
