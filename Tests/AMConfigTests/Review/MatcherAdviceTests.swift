import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// The findings about matchers, and the matchers that they advise.
struct MatcherAdviceTests {
    /// Where a string of matchers can stand, in place of `@`.
    private static let places = [
        "route: {receiver: a, routes: [{matchers: [@]}]}",
        "route: {receiver: a, routes: [{matchers: [n=1], routes: [{matchers: [@]}]}]}",
        "route: {receiver: a}\ninhibit_rules: [{source_matchers: [@], target_matchers: [n=1]}]",
        "route: {receiver: a}\ninhibit_rules: [{source_matchers: [n=1], target_matchers: [@]}]",
    ]
    private static let files = FileAccess(read: { _ in [] }, glob: { [$0] })

    private static func findings(_ matchers: String, in place: String) throws -> [ReviewFinding] {
        let text = place.split(separator: "@").joined(separator: Quote.quote(matchers))
        return try Loading.load(text + "\nreceivers: [{name: a}]").review(ReviewOptions(), files: files)
            .filter { $0.code.hasPrefix("matcher-") }
    }

    /// Expects the same single finding in each place. `advised` has the matchers for each `@` of the
    /// suggestion, which must load without a finding.
    private static func expectFinding(
        _ code: String, of written: String, saying message: String, _ suggestion: String, _ advised: [String]
    ) throws {
        let words = suggestion.split(separator: "@", omittingEmptySubsequences: false)
        let whole = zip(words, advised + [""]).map { String($0) + $1 }.joined()
        for place in places {
            let found = try findings(written, in: place)
            #expect(found.map(\.code) == [code])
            #expect(found.map(\.suggestion) == [whole])
            #expect(found.allSatisfy { $0.severity == .warning && $0.message.contains(message) })
            for matchers in advised { #expect(try findings(matchers, in: place) == []) }
        }
    }

    @Test(arguments: [
        ("x = 'a'", "the single quotes", #"x="a""#),
        ("x!='a b'", "the single quotes", #"x!="a b""#),
        ("x =~ 'a|b'", "the single quotes", #"x=~"a|b""#),
        ("x=''", "the single quotes", #"x="""#),
        (#"x='\"a\"'"#, "the single quotes", #"x="\"a\"""#),
        (#"x!~`\d+`"#, "the backticks", #"x!~"\\d+""#),
        ("x=`it's`", "the backticks", #"x="it's""#),
        ("x == a", "the extra =", #"x="a""#),
        ("x===a", "the extra =", #"x="a""#),
        ("x !== a", "the extra =", #"x!="a""#),
        ("x ==~ a+", "the extra =", #"x=~"a+""#),
        ("x == 'a'", "the extra = and the single quotes", #"x="a""#),
        // The value is a pattern too.
        ("x='a|b'", "the single quotes", #"x=~"a|b""#),
        ("x !== a.*", "the extra =", #"x!~"a.*""#),
        ("x='*'", "the single quotes", #"x=~".+""#),
        ("x!~'*'", "the single quotes", #"x!~".+""#),
        // Only the matchers with the mistake change.
        ("{x='a', y=b, z=`c`,}", "the single quotes and the backticks", #"x="a",y="b",z="c""#),
        (
            #"x!="'a',b", x!="'a'", x!='a', y="=b""#, "the single quotes",
            #"x!="'a',b",x!="'a'",x!="a",y="=b""#
        ),
    ])
    func `characters that were meant as syntax are named, and left out of the advice`(
        written: String, strays: String, meant: String
    ) throws {
        try Self.expectFinding(
            "matcher-read-the-old-way", of: written, saying: "compares \(strays) too", "Write it as @",
            [meant])
    }

    @Test(arguments: ["x=~'a'|'b'", "x='a' or y='b'", "x=~'*.org'", "y='a', x='it's'"])
    func `no matcher is advised if it would be a guess, or invalid`(written: String) throws {
        try Self.expectFinding(
            "matcher-read-the-old-way", of: written, saying: "compares the single quotes too",
            "Remove these characters, and put the whole value in double quotes.", [])
    }

    @Test(arguments: [
        ("x=a b", #"x="a b""#), ("x=it's", #"x="it's""#), ("x='", #"x="'""#), ("x='a`", #"x="'a`""#),
        ("x=a=b", #"x="a=b""#), (#"x="'a'", y=b c"#, #"x="'a'",y="b c""#),
        (#"x="=a", y=b c"#, #"x="=a",y="b c""#),
    ])
    func `other matchers of the classic parser keep their meaning`(written: String, same: String) throws {
        try Self.expectFinding(
            "matcher-read-the-old-way", of: written, saying: "rules of older versions", "Write it as @",
            [same])
    }

    @Test(arguments: [
        (#"x="a|b""#, #"x=~"a|b""#), (#"x!="a.*""#, #"x!~"a.*""#), (#"x="\\d.+""#, #"x=~"\\d.+""#),
        (#""x y"="a|b""#, #""x y"=~"a|b""#), ("x=\"a\tb|c\"", "x=~\"a\tb|c\""),
    ])
    func `a regular expression behind an equals sign is found`(written: String, meant: String) throws {
        try Self.expectFinding(
            "matcher-looks-like-regexp", of: written, saying: "stands for itself",
            "Write @ if it is meant as a regular expression.", [meant])
    }

    @Test(arguments: [(#"x="*""#, "=~"), ("x=*", "=~"), (#"x!="*""#, "!~")])
    func `a lone star is found`(written: String, op: String) throws {
        try Self.expectFinding(
            "matcher-looks-like-regexp", of: written, saying: "* in it stands for itself",
            "Write @ if it stands for any value, or @ for a literal star.", ["x\(op)\".+\"", "x\(op)\"[*]\""])
    }

    @Test(arguments: [(#"x="(a|b""#, #"x=~"\\(a\\|b""#), (#"x!="*.a.*""#, #"x!~"\\*\\.a\\.\\*""#)])
    func `an invalid regular expression is not advised`(written: String, literal: String) throws {
        try Self.expectFinding(
            "matcher-looks-like-regexp", of: written, saying: "stands for itself",
            "It is not a valid regular expression either. Write @ if it is meant literally.", [literal])
    }

    @Test(arguments: [
        "x=a", #"x="'a'""#, #"x="`a`""#, #"x="= a""#, #"x=~"'a'|b""#, #"x="a*""#, #"x="**""#, #"x=~".*""#,
        #"x="""#,
    ])
    func `a correct matcher has no finding`(written: String) throws {
        for place in Self.places { #expect(try Self.findings(written, in: place) == []) }
    }

    @Test func `a pattern on both sides of a rule is reported once, also from the deprecated keys`() throws {
        let rule = "route: {receiver: a}\ninhibit_rules: [{source_match: {x: '*'}, target_matchers: [@]}]"
        for target in ["n=1", "n=1,x=*"] {
            #expect(try Self.findings(target, in: rule).map { "\($0.path)" } == ["inhibit_rules[0]"])
        }
    }
}
