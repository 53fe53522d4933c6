import Testing

@testable import AMNotify

/// Where a text is cut, and what is closed there.
@Suite struct MarkedUpTextTests {
    /// The markup or nil for HTML, a text in which `¦` marks the limit, and its beginning.
    private static let cuts: [(TextMarkup?, String, String)] = [
        (TextMarkup.none, "a line that is long\na b¦c", "a line that is long"),
        (TextMarkup.none, "a\nline-that-is-long wo¦rd", "a\nline-that-is-long"),
        (TextMarkup.none, "a b\nword-that-is-lo¦ng", "a b\nword-that-is-lo"),
        (TextMarkup.none, "see(https://host/a?b¦=c)", "see("), (TextMarkup.none, "https://ho¦st", ""),
        (nil, "a&am¦p;", "a"), (nil, "a&amp;¦b", "a&amp;"), (.entities, "a&#4¦2;", "a"),
        (nil, "a<a\nhref='x'  ¦>b</a>", "a"), (nil, "<b>a</¦b>", "<b>a</b>"), (nil, "<b>a</b>¦c", "<b>a</b>"),
        (
            nil, "<blockquote expandable><B><i>a</i><br>bbbbbbbbbbbbbb¦c</b></blockquote>",
            "<blockquote expandable><B><i>a</i><br>bbbbbbbbbbbbbb</B></blockquote>"
        ),
        (.markdown, "<font>a¦b</font>", "<font>a</font>"), (.inert, "a<http://h|b c¦>", "a"),
        (.markdown, "a[b c](http://h/(d)¦)", "a"), (.markdown, "[b](http://h)¦c", "[b](http://h)"),
        (.jira, "a[b|http://h¦]", "a"), (.telegramMarkdownV2, #"a\¦."#, "a"),
        (.markdown, "```\n<b>aaaaaaaa¦a</b>\n```", "```\n<b>aaaaaaaa\n```"), (.markdown, "a``¦`b```", "a"),
        (.markdown, "```aa¦a", "```aa\n```"), (.jira, "{code:go}aa¦a{code}", "{code:go}aa{code}"),
        (.telegramMarkdown, "*a_b¦c*", "*a_b*"),
        (.telegramMarkdownV2, "*http://h* _aaaaaaaa¦b_", "*http://h* _aaaaaaaa_"),
        // What only looks like markup is neither closed nor kept whole.
        (.markdown, "List<T>=<nil>,a<b¦c", "List<T>=<nil>,a<b"), (TextMarkup.none, "```a¦b```", "```a"),
        (.markdown, "```a```b*c¦d*", "```a```b*c"), (.markdown, #"\`\`\`a¦b"#, #"\`\`\`a"#),
        (.markdown, "[a¦" + String(repeating: "b", count: 300) + "]", "[a"),
        (.markdown, "<a¦" + String(repeating: "b", count: 300) + ">", "<a"),
    ]

    @Test(arguments: cuts.indices)
    func `a cut keeps the markup whole`(index: Int) {
        let (markup, marked, expected) = Self.cuts[index]
        let parts = marked.split(separator: "¦").map(String.init)
        let text = MarkedUpText(parts.joined(), markup: markup ?? TextMarkup.none, isHTML: markup == nil)
        #expect(text.beginning(atMost: parts[0].utf8.count) == expected)
    }

    @Test func `a cut is between characters`() {
        let text = MarkedUpText("磁🔥", markup: .none, isHTML: false)
        #expect((0...8).map(text.beginning) == ["", "", "", "磁", "磁", "磁", "磁", "磁🔥", "磁🔥"])
    }
}
