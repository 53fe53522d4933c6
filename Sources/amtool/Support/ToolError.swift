/// Why a command fails.
struct ToolError: Error, Equatable {
    /// The text after `amtool: error: `. If empty, nothing is printed.
    var text: String
    /// Whether an empty line follows.
    var hasBlankLine = true
    var code: Int32 = 1

    init(_ text: String, hasBlankLine: Bool = true, code: Int32 = 1) {
        self.text = text
        self.hasBlankLine = hasBlankLine
        self.code = code
    }

    var shown: String { text.isEmpty ? "" : "amtool: error: \(text)\n" + (hasBlankLine ? "\n" : "") }
}
