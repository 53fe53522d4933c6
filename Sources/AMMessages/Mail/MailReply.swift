/// One reply of a mail server: a code, and the text of each line.
/// Source: RFC 5321 §4.2.
package struct MailReply: Sendable, Equatable {
    package var code: Int
    /// Never empty.
    package var lines: [String]

    package init(code: Int, lines: [String]) {
        self.code = code
        self.lines = lines
    }
}
