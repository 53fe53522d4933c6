import AMText

extension TemplateText {
    /// Transforms the bytes with `rewrite`, in chunks that never split a character. Stops soon after the
    /// result exceeds `limit`.
    package func rewritten(
        limit: Int, _ rewrite: (UnsafeBufferPointer<UInt8>, inout [UInt8]) -> Void
    ) -> TemplateText {
        withBytes { bytes in
            var out: [UInt8] = []
            out.reserveCapacity(bytes.count + bytes.count / 8)
            out.append(piecesOf: bytes, limit: limit, rewrite)
            return TemplateText(out)
        }
    }

    /// Appends the bytes, but stops at the first byte beyond `limit`.
    /// - Returns: Whether all bytes fit within the limit.
    package func append(to out: inout [UInt8], limit: Int) -> Bool {
        withBytes { out.append($0, limit: limit) }
    }
}
