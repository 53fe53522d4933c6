/// Decodes text files as editors and shells save them: UTF-8, or UTF-16 with a byte-order mark, with any line
/// endings. Other encodings are not guessed, because a wrong guess turns "Сбой" into "Ñáîé".
package enum FileText {
    /// Why a file is not text in one of these encodings.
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

    /// Removes a byte-order mark, and converts the UTF-16 that follows one to UTF-8. Other bytes, invalid UTF-16
    /// included, are returned unchanged.
    package static func unmarked(_ bytes: [UInt8]) -> [UInt8] {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes.dropFirst(3)) }
        let isLittle: Bool = bytes.starts(with: [0xFF, 0xFE])
        guard isLittle || bytes.starts(with: [0xFE, 0xFF]), bytes.count.isMultiple(of: 2) else {
            return bytes
        }
        let units: [UInt16] = stride(from: 2, to: bytes.count, by: 2).map { (at: Int) -> UInt16 in
            let unit: UInt16 = UInt16(bytes[at]) << 8 | UInt16(bytes[at + 1])
            return isLittle ? unit.byteSwapped : unit
        }
        return String(validating: units, as: UTF16.self).map { Array($0.utf8) } ?? bytes
    }

    /// Like `unmarked`, and replaces the line endings of Windows (CR LF) and of old Macs (CR) with LF.
    package static func normalized(_ file: [UInt8]) -> [UInt8] {
        let bytes: [UInt8] = unmarked(file)
        guard bytes.contains(0x0D) else { return bytes }
        let end: UInt8 = bytes.contains(0x0A) ? 0x0A : 0x0D
        let lines: [ArraySlice<UInt8>] = bytes.split(separator: end, omittingEmptySubsequences: false)
        return Array(lines.map { $0.last == 0x0D ? $0.dropLast() : $0 }.joined(separator: [0x0A]))
    }

    /// Like `normalized`, for a file that is useless unless all of it is text.
    package static func lines(_ file: [UInt8]) throws(InvalidEncoding) -> [UInt8] {
        let text: [UInt8] = normalized(file)
        if let problem = problem(in: text) { throw problem }
        return text
    }

    /// Finds the first line that is not UTF-8. A NUL counts too, because UTF-16 without a byte-order mark is
    /// often valid UTF-8. The reason quotes no byte, because the file may hold a secret.
    package static func problem(in text: [UInt8]) -> InvalidEncoding? {
        func isText(_ bytes: ArraySlice<UInt8>) -> Bool {
            !bytes.contains(0) && String(validating: bytes, as: UTF8.self) != nil
        }
        if isText(text[...]) { return nil }
        if text.starts(with: [0x1F, 0x8B]) {
            return InvalidEncoding(line: nil, text: "the file is compressed with gzip; unpack it first")
        }
        let lines: [ArraySlice<UInt8>] = text.split(separator: 0x0A, omittingEmptySubsequences: false)
        let index: Int = lines.firstIndex { !isText($0) } ?? 0
        let reason: String = lines[index].contains(0) ? "has a NUL byte, so it is not" : "is not"
        return InvalidEncoding(line: index + 1, text: "the file \(reason) UTF-8 text; save it as UTF-8")
    }
}
