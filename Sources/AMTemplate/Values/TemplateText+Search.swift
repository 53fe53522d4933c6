import AMText

extension TemplateText {
    /// Calls `body` with the offset of each occurrence of `part`, until it returns false. Occurrences do not
    /// overlap. As in Go, an empty `part` occurs before each character and at the end.
    ///
    /// The time is linear, because both strings may come from an alert.
    /// Source: Knuth, Morris and Pratt, "Fast pattern matching in strings".
    func forEachOffset(of part: TemplateText, _ body: (Int) -> Bool) {
        guard part.count <= count else { return }
        let wanted = part.bytes
        if wanted.isEmpty { return forEachCharacterBoundary(body) }
        // For each prefix of `wanted`, the length of the longest shorter prefix that it ends with.
        var borders: [Int32] = [0]
        func matchLength(after byte: UInt8, from previous: Int) -> Int {
            var length = previous
            while length > 0, wanted[length] != byte { length = Int(borders[length - 1]) }
            return wanted[length] == byte ? length + 1 : 0
        }
        for index in 1..<wanted.count {
            let length = matchLength(after: wanted[index], from: Int(borders[index - 1]))
            borders.append(Int32(length))
        }
        withBytes { bytes in
            var length = 0
            for index in bytes.indices {
                length = matchLength(after: bytes[index], from: length)
                guard length == wanted.count else { continue }
                guard body(index + 1 - length) else { return }
                length = 0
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
