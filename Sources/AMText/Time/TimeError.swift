/// Text that is not a valid time, duration or time zone.
package struct TimeError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Go's error message.
    package let text: String

    package init(_ text: String) { self.text = text }

    package var description: String { text }

    /// Quotes a value like Go's time package in its errors: control characters and bytes from 0x80 on in
    /// hexadecimal.
    /// Source: Go time/format.go quote.
    package static func quote(_ text: some Sequence<UInt8>) -> String {
        var out: [UInt8] = [UInt8(ascii: "\"")]
        for byte in text {
            if byte < 0x20 || byte >= 0x80 {
                out.append(contentsOf: [
                    0x5C, UInt8(ascii: "x"), UInt8.hexDigit(byte >> 4), UInt8.hexDigit(byte),
                ])
                continue
            }
            if byte == UInt8(ascii: "\"") || byte == 0x5C { out.append(0x5C) }
            out.append(byte)
        }
        out.append(UInt8(ascii: "\""))
        return String(decoding: out, as: UTF8.self)
    }
}
