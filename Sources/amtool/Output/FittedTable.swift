import AMText

/// A table for terminals: long cells are wrapped at spaces, so that no name or ID is cut.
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
    var rigid: Set<Int> = []

    /// The table within a width, or nil if it does not fit or its width cannot be measured.
    func text(width: Int, _ paint: TerminalStyle) -> String? {
        if rows.joined().contains(where: { $0.text.unicodeScalars.contains(where: Self.mayBeWide) }) {
            return nil
        }
        let lines = linesOfCells
        return widths(lines, width).map { text(lines, $0, paint) }
    }

    /// The table with each column as wide as its longest line.
    func unwrapped(_ paint: TerminalStyle) -> String {
        let lines = linesOfCells
        return text(lines, Self.maxima(lines) { $0.unicodeScalars.count }, paint)
    }

    private var linesOfCells: [[[String]]] {
        // Keep line breaks out of the first column, because a second line there would look like a new row.
        rows.map { row in
            row.enumerated().map { $0 == 0 ? [VisibleText.line($1.text)] : Self.plain($1.text) }
        }
    }

    private func text(_ lines: [[[String]]], _ widths: [Int], _ paint: TerminalStyle) -> String {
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
    /// - Returns: Nil if the longest words of the columns do not fit side by side.
    private func widths(_ lines: [[[String]]], _ width: Int) -> [Int]? {
        var widths: [Int] = Self.maxima(lines) { $0.unicodeScalars.count }
        let minima: [Int] = Self.maxima(lines) { line in
            line.unicodeScalars.split(separator: " ").reduce(Self.minColumnWidth) { max($0, $1.count) }
        }
        var excess: Int = widths.reduce(0, +) + Self.padding * max(0, widths.count - 1) - width
        // The rigid columns are narrowed only if the others are not enough.
        for columns in [widths.indices.filter { !rigid.contains($0) }, Array(widths.indices)] {
            while excess > 0 {
                let narrowable: [Int] = columns.filter { widths[$0] > minima[$0] }
                guard let widest = narrowable.max(by: { widths[$0] < widths[$1] }) else { break }
                widths[widest] -= 1
                excess -= 1
            }
        }
        return excess > 0 ? nil : widths
    }

    /// For each column, the largest measure of a line in it.
    private static func maxima(_ lines: [[[String]]], of measure: (String) -> Int) -> [Int] {
        (lines.first ?? []).indices.map { column in lines.flatMap { $0[column] }.map(measure).max() ?? 0 }
    }

    /// The most terminal cells that a character may take.
    static func width(of scalar: Unicode.Scalar) -> Int { mayBeWide(scalar) ? 2 : 1 }

    /// Whether a terminal may give the character two cells: East Asian scripts, full-width forms and emoji.
    private static func mayBeWide(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case ..<0x1100: false
        case ...0x11FF, 0x2329...0x232A, 0x2E80...0xA4CF, 0xA960...0xA97F, 0xAC00...0xD7FF, 0xF900...0xFAFF,
            0xFE0F...0xFE6F, 0xFF00...0xFFE6, 0x16FE0...:
            true
        default: scalar.properties.isEmojiPresentation
        }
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

    /// Wraps lines to a width in terminal cells, only at spaces. A longer word gets a line of its own.
    static func wrapped(_ lines: [String], width: Int) -> [String] {
        lines.flatMap { line -> [String] in
            var rest = line[...].unicodeScalars
            var out: [String] = []
            while let overflow = firstIndex(beyond: width, in: rest),
                let end = rest[...overflow].lastIndex(of: " ") ?? rest.firstIndex(of: " ")
            {
                if end > rest.startIndex { out.append(String(rest[..<end])) }
                rest = rest[end...].drop { $0 == " " }
            }
            return rest.isEmpty && !out.isEmpty ? out : out + [String(rest)]
        }
    }

    /// The first character that does not fit into a width, or nil if all do.
    private static func firstIndex(beyond width: Int, in text: Substring.UnicodeScalarView) -> String.Index? {
        var used: Int = 0
        return text.firstIndex { scalar in
            used += Self.width(of: scalar)
            return used > width
        }
    }
}
