import AMText
import Testing

/// Text files in the forms in which editors, shells and spreadsheets save them.
struct FileTextTests {
    private static let text = "name: äöü 😀\nnext: €\n"

    /// The text in UTF-16 or UTF-32.
    private static func saved(_ text: String, width: Int, isLittle: Bool, mark: Bool) -> [UInt8] {
        let units =
            width == 2 ? text.utf16.map(UInt32.init) : text.unicodeScalars.map(\.value)
        return ((mark ? [0xFEFF] : []) + units).flatMap { unit in
            let bytes = (0..<width).map { UInt8(truncatingIfNeeded: unit >> (8 * UInt32($0))) }
            return isLittle ? bytes : bytes.reversed()
        }
    }

    private static var forms: [(name: String, bytes: [UInt8])] {
        var all: [(String, [UInt8])] = [
            ("UTF-8", Array(text.utf8)), ("UTF-8 with a mark", [0xEF, 0xBB, 0xBF] + Array(text.utf8)),
        ]
        for width in [2, 4] {
            for isLittle in [true, false] {
                for mark in [true, false] {
                    let name = "\(width) bytes, little endian: \(isLittle), mark: \(mark)"
                    all.append((name, saved(text, width: width, isLittle: isLittle, mark: mark)))
                }
            }
        }
        return all
    }

    @Test func `every Unicode encoding gives the same text`() {
        var faults: [String] = []
        for (name, bytes) in Self.forms {
            let all = [
                try? FileText.lines(bytes), FileText.unmarked(bytes), FileText.guessedLines(bytes).text,
            ]
            for found in all where found != Array(Self.text.utf8) {
                faults.append("\(name): \(String(decoding: found ?? [], as: UTF8.self))")
            }
        }
        #expect(faults == [])
    }

    @Test func `all line ends become one line feed`() {
        let table = [
            ("a\r\nb\r\n", "a\nb\n"), ("a\rb\r", "a\nb\n"), ("a\nb", "a\nb"), ("a\rb\nc\r\n", "a\rb\nc\n"),
            ("", ""), ("\r", "\n"), ("a\r\r\nb", "a\r\nb"),
        ]
        for (bytes, expected) in table {
            #expect(
                (try? FileText.lines(Array(bytes.utf8))) == Array(expected.utf8), "\(bytes.debugDescription)")
        }
    }

    @Test func `an old code page is rejected with its line, or read with a warning`() throws {
        let bytes = Array("first\r\nM".utf8) + [0xFC] + Array("de: 5 ".utf8) + [0x80] + Array(" ü".utf8)
        let (text, doubt) = FileText.guessedLines(bytes)
        #expect(String(decoding: text, as: UTF8.self) == "first\nMüde: 5 € ü")
        #expect(throws: try #require(doubt)) { try FileText.lines(bytes) }
        #expect(
            doubt?.message(in: "team.tmpl")
                == "team.tmpl:2: the byte 0xFC is not UTF-8: the file is in an old code page, perhaps "
                + "Windows-1252; save it as UTF-8")
        // `unmarked` is for keys and certificates too, so it does not change bytes that are not Unicode.
        #expect(FileText.unmarked(bytes) == bytes)
    }

    @Test func `a compressed file is refused as such`() {
        let error = #expect(throws: (any Error).self) { try FileText.lines([0x1F, 0x8B, 8, 0, 0, 0, 0, 0]) }
        #expect("\(error as Any)".contains("compressed with gzip"))
    }

    @Test func `invalid UTF-16 and UTF-32 are rejected and never trap`() {
        let broken: [[UInt8]] = [
            [0xFF, 0xFE, 0x41], [0xFF, 0xFE, 0x00, 0xD8], [0xFF, 0xFE, 0x00, 0xDC],
            [0xFE, 0xFF, 0xD8, 0x00, 0, 0x41],
            [0x00, 0x00, 0xFE, 0xFF, 0x7F, 0, 0, 0],
        ]
        for bytes in broken {
            #expect(throws: FileText.InvalidEncoding.self, "\(bytes)") { try FileText.lines(bytes) }
            #expect(FileText.guessedLines(bytes).text == bytes && FileText.unmarked(bytes) == bytes)
        }
    }
}
