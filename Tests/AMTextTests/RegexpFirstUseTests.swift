import AMTesting
import AMText
import Testing

/// What `Regexp` says before RE2 has seen the pattern.
@Suite struct RegexpFirstUseTests {
    @Test func `RE2 takes each accepted pattern, and agrees about the empty text`() {
        let parts =
            #"ab0é.*+?|()[]^$-:\,_ "#.map(String.init) + [
                "(?:", "(?i)", "(?s:", "(?U)", "(?-m)", "(?", "[^", "[:alpha:]", "{0}", "{2,}", #"\d"#,
                #"\W"#,
                #"\b"#, #"\B"#, #"\A"#, #"\z"#, #"\x41"#, #"\07"#, #"\Q"#, #"\E"#, #"\pL"#, "\n", "\0",
            ]
        var random = TestRandom(seed: 5)
        let patterns = (0..<30_000).map { _ in (0...random.below(7)).map { _ in random.pick(parts) }.joined()
        }
        let longest = [".", "(?i)\\W", "[^a]*"].map { String(repeating: $0, count: 256 / $0.count) }
        let accepted = (patterns + longest).lazy.compactMap { try? Regexp($0) }
        var count = 0
        for regexp in accepted {
            count += 1
            #expect(regexp.compiles && regexp.matchesWhole("") == regexp.matches(""), "\(regexp.pattern)")
        }
        #expect(count > 5000)
    }
}
