import AMMessages
import Testing

@Suite struct HTTPFieldsTests {
    @Test(arguments: [
        ("Content-Type", "content-TYPE", true), ("X-RateLimit-Reset-After", "x-ratelimit-reset-after", true),
        ("", "", true), ("Host", "Hosts", false), ("Host", "Hose", false), ("a@", "a`", false),
        ("a[", "a{", false), ("É", "é", false),
    ])
    func `names differ in more than the case of ASCII letters, or not at all`(
        sent: String, wanted: String, isFound: Bool
    ) {
        #expect(HTTPFields([.init(sent, "value")])[wanted] == (isFound ? "value" : nil))
    }
}
