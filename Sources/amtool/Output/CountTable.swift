/// A table with names on the left, and counts that are aligned on the right.
enum CountTable {
    /// - Parameter rows: All must have the same length.
    static func lines(_ rows: [[String]]) -> [String] {
        let widths = (rows.first ?? []).indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        return rows.map { row in
            let cells = row.indices.map { column in
                let gap = String(repeating: " ", count: widths[column] - row[column].count)
                return column == 0 ? row[column] + gap : gap + row[column]
            }
            return cells.joined(separator: "  ")
        }
    }

    /// Formats a count with thousands separators: `1,412`.
    static func grouped(_ count: Int) -> String {
        guard count >= 1000 else { return String(count) }
        return grouped(count / 1000) + "," + String(1000 + count % 1000).dropFirst()
    }
}
