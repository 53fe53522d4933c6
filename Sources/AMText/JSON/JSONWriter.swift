/// Appends JSON to a buffer, byte for byte like Go's encoding/json.
package enum JSONWriter {
    /// Appends a string with its quotes.
    package static func string(_ text: String, to out: inout [UInt8]) {
        var text = text
        text.withUTF8 { string($0, to: &out) }
    }

    /// Appends a string with its quotes; each invalid byte becomes `\ufffd`.
    package static func string(_ bytes: UnsafeBufferPointer<UInt8>, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "\""))
        content(bytes, to: &out)
        out.append(UInt8(ascii: "\""))
    }

    /// Appends the content of a string, without quotes.
    package static func content(_ bytes: UnsafeBufferPointer<UInt8>, to out: inout [UInt8]) {
        JSONEscaper.escape(UnsafeRawBufferPointer(bytes)) { out.append(contentsOf: $0) }
    }

    package static func integer(_ value: some FixedWidthInteger, to out: inout [UInt8]) {
        if value < 0 { out.append(UInt8(ascii: "-")) }
        DecimalDigits.append(UInt64(value.magnitude), to: &out)
    }

    /// Appends a finite number in Go's JSON form, or `null` if it is not finite.
    /// Source: Go encoding/json floatEncoder.
    package static func number(_ value: Double, to out: inout [UInt8]) {
        guard value.isFinite else { return out.append(contentsOf: "null".utf8) }
        GoNumber.append(value, plainBelow: 21, plainFrom: -6, exponentDigits: 1, to: &out)
    }
}
