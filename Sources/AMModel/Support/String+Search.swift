extension String {
    /// Whether the string contains the bytes of `part`, which must not be empty and should be short. This is
    /// faster than `contains`, which compares characters and takes about ten thousand instructions for an
    /// email address.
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
