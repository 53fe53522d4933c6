/// Wraps the text of a help page.
enum TextWrap {
    /// The lines of a string: paragraphs are wrapped, indented blocks stay as they are.
    static func lines(_ text: String, width: Int) -> [String] {
        var out: [String] = []
        for (i, group) in groups(text).enumerated() {
            if i > 0 && group.followsBlank { out.append("") }
            if group.isIndented {
                let common = group.lines.filter { !$0.isEmpty }.map { $0.prefix { $0 == " " || $0 == "\t" } }
                let shared = common.min { $0.count < $1.count }?.count ?? 0
                out += group.lines.map { $0.isEmpty ? "" : "  " + $0.dropFirst(shared) }
            } else {
                out += wrap(group.lines.flatMap { $0.split(separator: " ") }, width: width)
            }
        }
        return out
    }

    /// A paragraph, or indented lines with the blank lines between them.
    private struct Group {
        var lines: [Substring]
        let isIndented: Bool
        let followsBlank: Bool
    }

    private static func groups(_ text: String) -> [Group] {
        var groups: [Group] = []
        var blanks = 0
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.allSatisfy({ $0 == " " || $0 == "\t" }) {
                blanks += 1
                continue
            }
            let isIndented = line.first == " " || line.first == "\t"
            let last = groups.count - 1
            if last >= 0 && groups[last].isIndented == isIndented && (isIndented || blanks == 0) {
                groups[last].lines += Array(repeating: "", count: blanks) + [line]
            } else {
                groups.append(Group(lines: [line], isIndented: isIndented, followsBlank: blanks > 0))
            }
            blanks = 0
        }
        return groups
    }

    /// Fills each line with as many words as fit. A longer word gets a line of its own.
    private static func wrap(_ words: [Substring], width: Int) -> [String] {
        var lines: [String] = []
        for word in words {
            if let last = lines.last, last.unicodeScalars.count + 1 + word.unicodeScalars.count <= width {
                lines[lines.count - 1] += " " + word
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}
