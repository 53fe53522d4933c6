import AMText
import Testing

struct ASCIITests {
    @Test func `every byte is classified like its character`() {
        for byte in UInt8.min...UInt8.max {
            let character: Character = byte < 0x80 ? Character(Unicode.Scalar(byte)) : " "
            #expect(
                byte.isASCIIDigit == character.isNumber && byte.isASCIILetter == character.isLetter, "\(byte)"
            )
            #expect(byte.hexDigitValue.map { Int($0) } == character.hexDigitValue, "\(byte)")
        }
    }

    @Test func `a hexadecimal digit shows the lowest four bits`() {
        #expect((16..<32).map { (value: Int) in UInt8.hexDigit(value) } == Array("0123456789abcdef".utf8))
        #expect(
            (0..<16).map { (value: Int) in UInt8.hexDigit(value, isUpper: true) }
                == Array("0123456789ABCDEF".utf8))
    }
}
