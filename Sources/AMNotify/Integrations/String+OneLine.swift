internal import AMText

extension String {
    /// The lines, trimmed and joined with single spaces. A string without line breaks is returned unchanged.
    var onOneLine: String {
        guard unicodeScalars.contains(where: Self.isLineEnd) else { return self }
        return unicodeScalars.split(whereSeparator: Self.isLineEnd)
            .map { String($0).trimmingWhiteSpace() }.filter { !$0.isEmpty }.joined(separator: " ")
    }

    private static func isLineEnd(_ scalar: Unicode.Scalar) -> Bool {
        (0x0A...0x0D).contains(scalar.value) || [0x85, 0x2028, 0x2029].contains(scalar.value)
    }
}
