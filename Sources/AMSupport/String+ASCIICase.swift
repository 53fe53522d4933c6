extension String {
    /// Whether both strings are equal, ignoring the case of ASCII letters.
    package func equalsIgnoringASCIICase(_ other: String) -> Bool {
        guard utf8.count == other.utf8.count else { return false }
        var (a, b) = (self, other)
        return a.withUTF8 { x in
            b.withUTF8 { y in
                x.indices.allSatisfy { i in
                    let lower = x[i] | 0x20
                    return x[i] == y[i] || lower == y[i] | 0x20 && lower >= 0x61 && lower <= 0x7A
                }
            }
        }
    }
}
