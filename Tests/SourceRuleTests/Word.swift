/// A word in a line of code, with its context.
struct Word {
    var text: String
    /// The byte before it; a space at the start of a line.
    var before: UInt8
    /// The rest of the line.
    var rest: Substring

    /// Whether the rest starts with a string, ignoring spaces.
    func isFollowed(by start: String) -> Bool { rest.drop { $0 == " " }.hasPrefix(start) }

    static func all(in line: String) -> [Word] {
        let bytes = line.utf8
        var words: [Word] = []
        var at = bytes.startIndex
        var before: UInt8 = 0x20
        while at < bytes.endIndex {
            let byte = bytes[at]
            guard isWordByte(byte) else {
                before = byte
                at = bytes.index(after: at)
                continue
            }
            var end = at
            while end < bytes.endIndex, isWordByte(bytes[end]) { end = bytes.index(after: end) }
            words.append(Word(text: String(line[at..<end]), before: before, rest: line[end...]))
            before = 0x61
            at = end
        }
        return words
    }

    static func isWordByte(_ byte: UInt8) -> Bool {
        // Patterns of ranges are slow in a debug build.
        let lowercase = byte | 0x20
        let isLetter = lowercase >= 0x61 && lowercase <= 0x7A
        return isLetter || byte >= 0x30 && byte <= 0x39 || byte == 0x5F || byte >= 0x80
    }
}
