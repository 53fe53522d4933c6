import AMText
private import CPure

extension TemplateText {
    /// Calls `body` with the offset of each occurrence of `part`, until it returns false. Occurrences do not
    /// overlap. As in Go, an empty `part` occurs before each character and at the end.
    ///
    /// glibc's `memmem` takes linear time, which matters because both strings may come from an alert.
    func forEachOffset(of part: TemplateText, _ body: (Int) -> Bool) {
        guard part.count <= count else { return }
        let wanted: [UInt8] = Array(part.bytes)
        if wanted.isEmpty { return forEachCharacterBoundary(body) }
        withBytes { bytes in
            var offset: Int = am_find(bytes.baseAddress, bytes.count, 0, wanted, wanted.count)
            while offset >= 0, body(offset) {
                offset = am_find(bytes.baseAddress, bytes.count, offset + wanted.count, wanted, wanted.count)
            }
        }
    }

    private func forEachCharacterBoundary(_ body: (Int) -> Bool) {
        withBytes { bytes in
            var offset = 0
            while body(offset), offset < bytes.count {
                offset += max(1, GoUTF8.sequenceLength(bytes, at: offset))
            }
        }
    }

    func hasPrefix(_ part: TemplateText) -> Bool { part.count <= count && slice(0, part.count) == part }

    func hasSuffix(_ part: TemplateText) -> Bool {
        part.count <= count && slice(count - part.count, count) == part
    }
}
