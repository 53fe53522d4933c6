import AMCore
import AMTesting
import AMText
import Testing

@testable import AMWeb

/// The fast ways to write an alert, compared with the general ones.
struct AlertWriterTests {
    @Test func `every character is escaped at every position as in other JSON`() {
        let characters = (UInt8(0)..<0x80).map { String(Unicode.Scalar($0)) } + ["é", "\u{2028}", "😀<", ""]
        for character in characters {
            let set = LabelSet(
                (0..<34).flatMap { before in
                    [0, 1, 5, 9, 17].map { after in
                        let (start, end) = (
                            String(repeating: "x", count: before), String(repeating: "y", count: after)
                        )
                        return Label("n\(before)-\(after)", start + character + end)
                    }
                })
            var expected: [UInt8] = []
            JSONText.append(set, to: &expected)
            var body = ByteBuilder(capacity: 0)
            body.append(Array(AlertBody(labels: set, annotations: [:], generatorURL: "").bytes))
            var json = ByteBuilder(capacity: 0)
            body.read { bytes in
                var cursor = BodyCursor(bytes)
                json.appendJSONObject(from: &cursor)
            }
            let written = json.array
            #expect(written == expected)
        }
    }

    @Test(arguments: [-62_135_596_800, 0, 1_800_000_000, 253_402_300_800] as [Int64])
    func `times are written as everywhere else`(around: Int64) {
        var random = TestRandom(seed: 1)
        var text = TimeText()
        for _ in 0..<500 {
            let moment = Timestamp(
                seconds: around + Int64(random.below(200_000) - 100_000),
                nanoseconds: Int32(random.below(1_000_000_000)))
            let offset = random.pick([0, 0, 19_800, -36_000, 3208])
            var out = ByteBuilder()
            text.append(moment, offsetSeconds: offset, to: &out)
            let written = String(decoding: out.array, as: UTF8.self)
            #expect(written == moment.apiText(offsetSeconds: offset))
        }
    }
}
