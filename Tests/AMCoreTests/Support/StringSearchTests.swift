import AMModel
import Testing

@Suite struct StringSearchTests {
    @Test(arguments: [
        ("{{ .A }}", true), ("a{{", true), ("{a{{b", true), ("é{{\u{301}", true),
        ("a string that is too long to be stored inline {{", true),
        ("", false), ("{", false), ("{a{", false),
    ])
    func `bytes are found at any position`(text: String, isFound: Bool) {
        #expect(text.containsBytes(of: "{{") == isFound)
    }
}
