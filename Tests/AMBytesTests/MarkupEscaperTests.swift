import AMMessages
import Testing

struct MarkupEscaperTests {
    private static let text: String = "<a&b>\"'\t\0\u{1}\u{FFFF} é"

    @Test func `HTML is escaped as in Go`() {
        #expect(
            MarkupEscaper.html.escape(Self.text) == "&lt;a&amp;b&gt;&#34;&#39;\t\u{FFFD}\u{1}\u{FFFF} é")
    }

    @Test func `only what XML forbids is replaced as forbidden`() {
        #expect(MarkupEscaper([:], forbidden: "?").escape(Self.text) == "&lt;a&amp;b&gt;\"'\t??? é")
        #expect(MarkupEscaper(["\t": "&#9;"], forbidden: "").escape("\t\n\r\u{B}") == "&#9;\n\r")
    }
}
