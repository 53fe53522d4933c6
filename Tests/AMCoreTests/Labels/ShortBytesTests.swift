import AMCore
import AMText
import Testing

/// Short strings are copied and compared as overlapping words.
struct ShortBytesTests {
    @Test func `a difference is found at each position of each length`() {
        func isSame(_ a: [UInt8], _ b: [UInt8]) -> Bool {
            a.withUnsafeBytes { x in b.withUnsafeBytes { x.sameBytes(as: $0) } }
        }
        for count in UInt8(0)...40 {
            let bytes = Array(0..<count)
            #expect(isSame(bytes, Array(0..<count)) && !isSame(bytes, bytes + [0]))
            for index in bytes.indices {
                var other = bytes
                other[index] = 0xFF
                #expect(!isSame(bytes, other), "byte \(index) of \(count)")
            }
        }
    }

    @Test func `bytes of each length are appended unchanged`() {
        let pieces = (UInt8(0)...40).map { Array($0..<2 * $0) }
        var builder = ByteBuilder(capacity: 1)
        for piece in pieces { builder.append(piece) }
        let built = builder.array
        #expect(built == Array(pieces.joined()))
    }
}
