/// Decodes text files as editors and shells save them: in any Unicode encoding, with any line endings.
package enum FileText {
    /// Why a file cannot be read without guessing its encoding.
    package struct InvalidEncoding: Error, Sendable, Equatable {
        /// Counted from 1; nil if the problem concerns the whole file.
        package let line: Int?
        /// What is wrong and what to do, without the name of the file.
        package let text: String

        /// The reason with its line, for messages that name the file elsewhere.
        package var message: String { (line.map { "line \($0): " } ?? "") + text }

        /// Returns the message as `path:line: text`.
        package func message(in path: String) -> String {
            path + (line.map { ":\($0)" } ?? "") + ": " + text
        }
    }

    /// The Unicode encodings that the first bytes of a file reveal.
    private enum Form: String {
        case utf8 = "UTF-8"
        case utf16Little = "UTF-16LE"
        case utf16Big = "UTF-16BE"
        case utf32Little = "UTF-32LE"
        case utf32Big = "UTF-32BE"

        /// The encoding, and the length of the byte-order mark.
        static func found(in bytes: [UInt8]) -> (form: Form, mark: Int) {
            let marks: [(Form, [UInt8])] = [
                (.utf8, [0xEF, 0xBB, 0xBF]), (.utf32Little, [0xFF, 0xFE, 0, 0]),
                (.utf32Big, [0, 0, 0xFE, 0xFF]), (.utf16Little, [0xFF, 0xFE]), (.utf16Big, [0xFE, 0xFF]),
            ]
            for (form, mark) in marks where bytes.starts(with: mark) { return (form, mark.count) }
            // Without a byte-order mark, the zero bytes reveal the encoding, because a text file nearly
            // always begins with ASCII characters other than NUL.
            guard bytes.count >= 4 else { return (.utf8, 0) }
            switch (bytes[0] == 0, bytes[1] == 0, bytes[2] == 0, bytes[3] == 0) {
            case (false, true, false, true): return (.utf16Little, 0)
            case (true, false, true, false): return (.utf16Big, 0)
            case (false, true, true, true): return (.utf32Little, 0)
            case (true, true, true, false): return (.utf32Big, 0)
            default: return (.utf8, 0)
            }
        }
    }

    /// The bytes as UTF-8 without a byte-order mark. Bytes that are not valid Unicode are returned unchanged.
    package static func unmarked(_ bytes: [UInt8]) -> [UInt8] {
        let (form, mark) = Form.found(in: bytes)
        if form == .utf8 { return mark == 0 ? bytes : Array(bytes.dropFirst(mark)) }
        return decoded(bytes.dropFirst(mark), form) ?? bytes
    }

    /// Converts the content of a file to UTF-8 without a byte-order mark, and its line endings to LF.
    /// - Throws: An error if the file is damaged, compressed or in an old code page.
    package static func lines(_ bytes: [UInt8]) throws(InvalidEncoding) -> [UInt8] {
        if bytes.starts(with: [0x1F, 0x8B]) {
            throw InvalidEncoding(line: nil, text: "the file is compressed with gzip; unpack it first")
        }
        let (form, mark) = Form.found(in: bytes)
        guard form == .utf8 else {
            guard let text = decoded(bytes.dropFirst(mark), form) else {
                throw InvalidEncoding(
                    line: nil, text: "the file is broken \(form.rawValue); save it as UTF-8")
            }
            return withLineFeeds(text)
        }
        let text = withLineFeeds(mark == 0 ? bytes : Array(bytes.dropFirst(mark)))
        if let problem = problem(in: text) { throw problem }
        return text
    }

    /// Like `lines`, but falls back to Windows-1252 for bytes that are not UTF-8. `doubt` is the error that
    /// `lines` would have thrown.
    package static func guessedLines(_ bytes: [UInt8]) -> (text: [UInt8], doubt: InvalidEncoding?) {
        do throws(InvalidEncoding) {
            return (try lines(bytes), nil)
        } catch {
            return (error.line == nil ? bytes : decodedAsWindows1252(withLineFeeds(bytes)), error)
        }
    }

    /// Finds the first byte that is not UTF-8.
    private static func problem(in text: [UInt8]) -> InvalidEncoding? {
        if String(validating: text, as: UTF8.self) != nil { return nil }
        let offset = text.withUnsafeBufferPointer { buffer in
            var at = 0
            while at < buffer.count {
                let length = GoUTF8.sequenceLength(buffer, at: at)
                if length == 0 { break }
                at += length
            }
            return at
        }
        guard offset < text.count else { return nil }
        let digits = String(text[offset], radix: 16, uppercase: true)
        return InvalidEncoding(
            line: text[..<offset].count { $0 == 0x0A } + 1,
            text: "the byte 0x\(digits) is not UTF-8: the file is in an old code page, "
                + "perhaps Windows-1252; save it as UTF-8")
    }

    /// Replaces the line endings of Windows (CR LF) and of old Macs (CR).
    private static func withLineFeeds(_ text: [UInt8]) -> [UInt8] {
        guard text.contains(0x0D) else { return text }
        let isOldMac = !text.contains(0x0A)
        var out: [UInt8] = []
        out.reserveCapacity(text.count)
        for (at, byte) in text.enumerated() {
            if byte != 0x0D {
                out.append(byte)
            } else if isOldMac {
                out.append(0x0A)
            } else if at + 1 == text.count || text[at + 1] != 0x0A {
                out.append(byte)
            }
        }
        return out
    }

    /// Converts UTF-16 or UTF-32 to UTF-8; nil if the text is invalid.
    private static func decoded(_ bytes: ArraySlice<UInt8>, _ form: Form) -> [UInt8]? {
        let width = form == .utf16Little || form == .utf16Big ? 2 : 4
        guard bytes.count.isMultiple(of: width) else { return nil }
        let isLittle = form == .utf16Little || form == .utf32Little
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count / width)
        var high: UInt32?
        var at = bytes.startIndex
        while at < bytes.endIndex {
            var unit: UInt32 = 0
            for offset in 0..<width {
                unit = unit << 8 | UInt32(bytes[at + (isLittle ? width - 1 - offset : offset)])
            }
            at += width
            if let first = high {
                guard width == 2, (0xDC00..<0xE000).contains(unit) else { return nil }
                GoUTF8.append(0x10000 + (first - 0xD800) << 10 + (unit - 0xDC00), to: &out)
                high = nil
            } else if width == 2 && (0xD800..<0xDC00).contains(unit) {
                high = unit
            } else {
                guard Unicode.Scalar(unit) != nil else { return nil }
                GoUTF8.append(unit, to: &out)
            }
        }
        return high == nil ? out : nil
    }

    /// Keeps valid UTF-8 and converts every other byte from Windows-1252.
    private static func decodedAsWindows1252(_ text: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(text.count + 16)
        text.withUnsafeBufferPointer { buffer in
            var at = 0
            while at < buffer.count {
                let length = GoUTF8.sequenceLength(buffer, at: at)
                if length == 0 {
                    GoUTF8.append(windows1252Scalar(buffer[at]), to: &out)
                } else {
                    out.append(contentsOf: buffer[at..<at + length])
                }
                at += max(length, 1)
            }
        }
        return out
    }

    /// Converts a Windows-1252 byte to its code point. The five unassigned bytes become control characters.
    /// Source: unicode.org VENDORS/MICSFT/WINDOWS/CP1252.TXT.
    private static func windows1252Scalar(_ byte: UInt8) -> UInt32 {
        let special: [UInt32] = [
            0x20AC, 0x81, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039,
            0x0152, 0x8D, 0x017D, 0x8F, 0x90, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014,
            0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x9D, 0x017E, 0x0178,
        ]
        return (0x80..<0xA0).contains(byte) ? special[Int(byte) - 0x80] : UInt32(byte)
    }
}
