import AMText

/// A table for terminals: long cells are wrapped, so that no row is wider than the terminal.
struct FittedTable {
    struct Cell {
        var text: String
        var style: TerminalStyle.Style?

        init(_ text: String, _ style: TerminalStyle.Style? = nil) {
            self.text = text
            self.style = style
        }
    }

    private static let padding = 2
    /// The minimum width to which a column is narrowed, in terminal cells.
    private static let minColumnWidth = 10

    /// The header comes first.
    let rows: [[Cell]]
    /// Columns that are hard to read when wrapped, such as dates: these are narrowed last.
    let rigid: Set<Int>
    /// Columns that are never wrapped, because users copy their contents.
    let whole: Set<Int>

    func text(width: Int, _ paint: TerminalStyle) -> String {
        // Keep line breaks out of the first column, because a second line there would look like a new row.
        let lines = rows.map { row in
            row.enumerated().map { $0 == 0 ? [VisibleText.line($1.text)] : Self.plain($1.text) }
        }
        let widths = widths(lines, width)
        var out = ""
        for (row, cells) in lines.enumerated() {
            let wrapped = cells.enumerated().map { Self.wrapped($1, width: widths[$0]) }
            for line in 0..<(wrapped.map(\.count).max() ?? 0) {
                out += shown(row, wrapped.map { line < $0.count ? $0[line] : "" }, widths, paint) + "\n"
            }
        }
        return out
    }

    private func shown(_ row: Int, _ parts: [String], _ widths: [Int], _ paint: TerminalStyle) -> String {
        let last = parts.lastIndex { !$0.isEmpty } ?? 0
        var out = ""
        for (column, part) in parts.enumerated().prefix(last + 1) {
            out += paint(part, row == 0 ? .bold : rows[row][column].style)
            guard column < last else { break }
            out += String(
                repeating: " ", count: widths[column] - part.unicodeScalars.count + Self.padding)
        }
        return out
    }

    /// The natural widths of the columns; if they do not fit, the widest ones are narrowed to the same width.
    private func widths(_ lines: [[[String]]], _ width: Int) -> [Int] {
        let count = lines.first?.count ?? 0
        let natural = (0..<count).map { column in
            lines.flatMap { $0[column] }.map(\.unicodeScalars.count).max() ?? 0
        }
        var widths = natural
        // The rigid columns are narrowed only if the others are not enough.
        let breakable = (0..<count).filter { !whole.contains($0) }
        for columns in [breakable.filter { !rigid.contains($0) }, breakable] {
            var excess = widths.reduce(0, +) + Self.padding * max(0, count - 1) - width
            while excess > 0, let widest = columns.max(by: { widths[$0] < widths[$1] }),
                widths[widest] > Self.minColumnWidth
            {
                widths[widest] -= 1
                excess -= 1
            }
        }
        return widths
    }

    /// Splits a string into lines, with control characters made visible.
    static func plain(_ text: String) -> [String] {
        var lines = [""]
        for scalar in VisibleText.shown(text).unicodeScalars {
            switch scalar.value {
            case 0x0A: lines.append("")
            case 0x09: lines[lines.count - 1] += " "
            // `VisibleText` leaves a carriage return only before a line feed.
            case 0x0D: break
            default: lines[lines.count - 1].unicodeScalars.append(scalar)
            }
        }
        return lines
    }

    /// Wraps lines to a width, at spaces where possible.
    static func wrapped(_ lines: [String], width: Int) -> [String] {
        lines.flatMap { line -> [String] in
            var rest = line.unicodeScalars[...]
            var out: [String] = []
            while rest.count > width {
                let head = rest.prefix(width + 1)
                let blank = head.lastIndex(of: " ").flatMap { $0 > rest.startIndex ? $0 : nil }
                let end = blank ?? rest.index(rest.startIndex, offsetBy: max(1, width))
                out.append(String(rest[..<end]))
                rest = rest[end...].drop { $0 == " " }
            }
            return rest.isEmpty && !out.isEmpty ? out : out + [String(rest)]
        }
    }
}
