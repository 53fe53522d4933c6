extension String {
    /// Whether it contains the UTF-8 of a short string that is not empty. `contains` compares characters,
    /// which costs about ten thousand instructions for an email address.
    package func containsBytes(of part: String) -> Bool { Self.find(part.utf8.span, in: utf8.span) }

    /// Not inlined, because the optimiser would compute the spans of the strings several times.
    @inline(never)
    private static func find(_ wanted: Span<UInt8>, in bytes: Span<UInt8>) -> Bool {
        let first = wanted[0]
        for start in bytes.indices where bytes[start] == first && start + wanted.count <= bytes.count {
            if compareBytes(bytes.extracting(start..<start + wanted.count), wanted) == 0 { return true }
        }
        return false
    }
}
