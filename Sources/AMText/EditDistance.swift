/// The number of typing errors between two words (restricted Damerau-Levenshtein distance).
package enum EditDistance {
    /// Words that are longer than this are not compared.
    private static let maxLength = 200

    /// The number of bytes that are added, removed, replaced, or swapped with the next one.
    package static func between(_ a: String, _ b: String) -> Int {
        let (x, y) = (Array(a.utf8), Array(b.utf8))
        guard x.count <= maxLength, y.count <= maxLength else { return Int.max }
        var (above, row) = ([Int](), Array(0...y.count))
        for (i, letter) in x.enumerated() {
            var next = [i + 1]
            for (j, other) in y.enumerated() {
                var least = min(row[j] + (letter == other ? 0 : 1), next[j] + 1, row[j + 1] + 1)
                if i > 0, j > 0, letter == y[j - 1], x[i - 1] == other {
                    least = min(least, above[j - 1] + 1)
                }
                next.append(least)
            }
            (above, row) = (row, next)
        }
        return row[y.count]
    }
}
