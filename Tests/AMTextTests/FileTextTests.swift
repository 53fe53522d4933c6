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
        for isLittle in [true, false] {
            all.append(
                ("UTF-16, little endian: \(isLittle)", saved(text, width: 2, isLittle: isLittle, mark: true)))
        }
        return all
    }

    @Test func `UTF-8 and marked UTF-16 give the same text`() {
        var faults: [String] = []
        for (name, bytes) in Self.forms {
            let all = [
                try? FileText.lines(bytes), FileText.unmarked(bytes), FileText.normalized(bytes),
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

    @Test func `an old code page is rejected with its line, and never guessed`() {
        let rest: [UInt8] = [0xD1, 0xE1, 0xEE, 0xE9]
        let bytes: [UInt8] = Array("first\r\n".utf8) + rest
        let error = #expect(throws: FileText.InvalidEncoding.self) { try FileText.lines(bytes) }
        #expect(
            error?.message(in: "team.tmpl") == "team.tmpl:2: the file is not UTF-8 text; save it as UTF-8")
        #expect(FileText.normalized(bytes) == Array("first\n".utf8) + rest)
        #expect(FileText.unmarked(bytes) == bytes)
    }

    @Test(arguments: [true, false])
    func `UTF-32 and UTF-16 without a mark are rejected, even if they are valid UTF-8`(isLittle: Bool) {
        for (width, mark) in [(2, false), (4, false), (4, true)] {
            let bytes: [UInt8] = Self.saved("a: b\n", width: width, isLittle: isLittle, mark: mark)
            let error = #expect(throws: FileText.InvalidEncoding.self) { try FileText.lines(bytes) }
            #expect(error?.message.hasPrefix("line 1: the file has a NUL byte") == true)
        }
    }

    @Test func `a secret is decoded exactly or not at all`() {
        func secret(_ bytes: [UInt8]) -> Result<String, FileAccess.Failure> {
            SecretFileText.secret(in: bytes, of: "/s")
        }
        #expect(secret(Self.saved("Grün\r\n", width: 2, isLittle: true, mark: true)) == .success("Grün"))
        #expect(secret(Array("a\u{FFFD}b".utf8)) == .success("a\u{FFFD}b"))
        let failure = FileAccess.Failure("read /s: the file is not UTF-8 text; save it as UTF-8")
        #expect(secret([0x47, 0x72, 0xFC, 0x6E]) == .failure(failure))
    }

    @Test func `a compressed file is refused as such`() {
        let error = #expect(throws: (any Error).self) { try FileText.lines([0x1F, 0x8B, 8, 0, 0, 0, 0, 0]) }
        #expect("\(error as Any)".contains("compressed with gzip"))
    }

    @Test func `invalid UTF-16 is rejected and never traps`() {
        let broken: [[UInt8]] = [
            [0xFF, 0xFE, 0x41], [0xFF, 0xFE, 0x00, 0xD8], [0xFF, 0xFE, 0x00, 0xDC],
            [0xFE, 0xFF, 0xD8, 0x00, 0, 0x41],
        ]
        for bytes in broken {
            #expect(throws: FileText.InvalidEncoding.self, "\(bytes)") { try FileText.lines(bytes) }
            #expect(FileText.normalized(bytes) == bytes && FileText.unmarked(bytes) == bytes)
        }
    }
}
