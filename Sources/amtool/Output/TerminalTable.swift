import AMText

/// Chooses the layout of a table for the width of a terminal.
struct TerminalTable {
    private static let indent: String = "  "
    private static let gap: String = "  "

    let table: FittedTable
    let width: Int
    let paint: TerminalStyle
    /// Whether a stacked record repeats the names of the columns. Only its first cell never does.
    let namesCells: Bool

    /// The plain table if it fits, and otherwise the shorter of two layouts that wrap between words.
    var text: String {
        let plain: String = table.unwrapped(paint)
        if table.rows.count < 2 || Self.lineWidths(plain).allSatisfy({ $0 <= width }) { return plain }
        let records: String = stacked
        guard let wrapped = table.text(width: width, paint) else { return records }
        return screenLines(wrapped) <= screenLines(records) ? wrapped : records
    }

    private var stacked: String { table.rows.dropFirst().map(stacked).joined() }

    /// Formats a row as a record. Its cells follow each other, and one that does not fit begins an indented line.
    /// The last cell is never on the first line, or records would displace a table in which few rows wrap.
    private func stacked(_ row: [FittedTable.Cell]) -> String {
        var lines: [String] = []
        var used: Int = 0
        for (column, cell) in row.enumerated() where column == 0 || !cell.text.isEmpty {
            let name: String = namesCells ? table.rows[0][column].text + ": " : ""
            let parts: [String] = FittedTable.wrapped(
                column == 0 ? [VisibleText.line(cell.text)] : FittedTable.plain(name + cell.text),
                width: max(1, width - Self.indent.count))
            for part in parts {
                let painted: String = paint(part, cell.style ?? (column == 0 ? .bold : nil))
                let length: Int = Self.lineWidths(part).first ?? 0
                let mayShareLine: Bool = parts.count == 1 && (column < row.count - 1 || lines.count > 1)
                if lines.isEmpty {
                    (lines, used) = ([painted], length)
                } else if mayShareLine, used + Self.gap.count + length <= width {
                    lines[lines.count - 1] += Self.gap + painted
                    used += Self.gap.count + length
                } else {
                    lines.append(Self.indent + painted)
                    used = Self.indent.count + length
                }
            }
        }
        return lines.map { $0 + "\n" }.joined()
    }

    private func screenLines(_ text: String) -> Int {
        Self.lineWidths(text).reduce(0) { $0 + max(0, $1 - 1) / max(1, width) + 1 }
    }

    /// The width of each line in terminal cells. The escape sequences of colours have none.
    private static func lineWidths(_ text: String) -> [Int] {
        var widths: [Int] = []
        var (current, isInSequence) = (0, false)
        for scalar in text.unicodeScalars {
            if isInSequence || scalar == "\u{1B}" {
                isInSequence = scalar != "m"
            } else if scalar == "\n" {
                widths.append(current)
                current = 0
            } else {
                current += FittedTable.width(of: scalar)
            }
        }
        return current > 0 ? widths + [current] : widths
    }
}
