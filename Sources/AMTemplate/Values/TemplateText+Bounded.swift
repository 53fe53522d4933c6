import AMText

extension TemplateText {
    /// What `rewrite` makes of the bytes, which it is handed in pieces that part no character; given up soon
    /// behind the limit.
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

    /// Appends the bytes, of those behind the limit only the first. False: they were too many.
    package func append(to out: inout [UInt8], limit: Int) -> Bool {
        withBytes { out.append($0, limit: limit) }
    }
}
