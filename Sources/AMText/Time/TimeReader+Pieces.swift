extension TimeReader {
    private func isDigit(_ offset: Int) -> Bool {
        offset < text.count && text[offset] &- UInt8(ascii: "0") < 10
    }

    private func digit(_ offset: Int) -> Int { Int(text[offset] &- UInt8(ascii: "0")) }

    mutating func skipBlank() {
        if at < text.count && text[at] == UInt8(ascii: " ") { at += 1 }
    }

    /// Reads one or two digits; exactly two if `fixed`.
    mutating func twoDigits(fixed: Bool) throws(Mismatch) -> Int {
        guard isDigit(at) else { throw .mismatch }
        let high = digit(at)
        guard isDigit(at + 1) else {
            if fixed { throw .mismatch }
            at += 1
            return high
        }
        at += 2
        return high * 10 + digit(at - 1)
    }

    /// Reads up to three digits; exactly three if `fixed`.
    mutating func threeDigits(fixed: Bool) throws(Mismatch) -> Int {
        var value = 0
        var count = 0
        while count < 3 && isDigit(at + count) {
            value = value * 10 + digit(at + count)
            count += 1
        }
        if count == 0 || (fixed && count != 3) { throw .mismatch }
        at += count
        return value
    }

    /// Reads one or two digits and checks the range.
    mutating func number(below bound: Int, _ what: String, fixed: Bool) throws(Mismatch) -> Int {
        let value = try twoDigits(fixed: fixed)
        if value >= bound { throw .outOfRange(what) }
        return value
    }

    /// Reads a number of exactly `length` bytes, of which the first may be a sign.
    mutating func signedNumber(_ length: Int) throws(Mismatch) -> Int {
        guard text.count - at >= length else { throw .mismatch }
        guard let value = Self.signed(text[at..<at + length]) else { throw .mismatch }
        at += length
        return value
    }

    mutating func longYear() throws(Mismatch) -> Int {
        guard isDigit(at) else { throw .mismatch }
        return try signedNumber(4)
    }

    /// Parses digits with an optional sign. Returns 0 if there are no digits, and nil for any other
    /// character.
    private static func signed(_ bytes: ArraySlice<UInt8>) -> Int? {
        var rest = bytes
        let isNegative = rest.first == UInt8(ascii: "-")
        if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
        var value = 0
        for byte in rest {
            let digit = byte &- UInt8(ascii: "0")
            guard digit < 10 else { return nil }
            value = value * 10 + Int(digit)
        }
        return isNegative ? -value : value
    }

    /// The number of digits of the fraction at the position; nil if there is no fraction.
    func fractionDigits() -> Int? {
        guard at < text.count, text[at] == UInt8(ascii: ".") || text[at] == UInt8(ascii: ","), isDigit(at + 1)
        else { return nil }
        var count = 1
        while isDigit(at + 1 + count) { count += 1 }
        return count
    }

    /// Reads a separator and a fraction, and returns it in nanoseconds. Digits after the ninth are ignored.
    mutating func fraction(_ digits: Int) throws(Mismatch) -> Int {
        guard text[at] == UInt8(ascii: ".") || text[at] == UInt8(ascii: ",") else { throw .mismatch }
        let counted = min(digits, 9)
        guard var value = Self.signed(text[at + 1..<at + 1 + counted]) else { throw .mismatch }
        if value < 0 { throw .outOfRange("fractional second") }
        for _ in counted..<9 { value *= 10 }
        at += 1 + digits
        return value
    }

    /// Finds the name at the position in a list, ignoring case. Compares only the first `prefix` letters if
    /// it is set.
    mutating func name(of names: [String], prefix: Int?) throws(Mismatch) -> Int {
        for (index, name) in names.enumerated() {
            let wanted = Array(prefix.map { name.utf8.prefix($0) } ?? name.utf8[...])
            guard text.count - at >= wanted.count else { continue }
            let here = text[at..<at + wanted.count]
            guard here.elementsEqual(wanted, by: { $0 | 0x20 == $1 | 0x20 }) else { continue }
            at += wanted.count
            return index
        }
        throw .mismatch
    }

    /// Reads AM or PM.
    mutating func readMeridiem(_ afternoon: String, _ morning: String) throws(Mismatch) -> Bool {
        let rest = text[at...]
        let isAfternoon = rest.starts(with: afternoon.utf8)
        guard isAfternoon || rest.starts(with: morning.utf8) else { throw .mismatch }
        at += 2
        return isAfternoon
    }

    /// Reads a numeric offset.
    mutating func offset(_ form: GoTimeLayout.Offset) throws(Mismatch) {
        if form.hasZ, at < text.count, text[at] == UInt8(ascii: "Z") {
            at += 1
            fields.isUTC = true
            return
        }
        let pairs = 1 + (form.hasMinutes ? 1 : 0) + (form.hasSeconds ? 1 : 0)
        let step = form.hasColons ? 3 : 2
        let length = 1 + 2 * pairs + (form.hasColons ? pairs - 1 : 0)
        guard text.count - at >= length else { throw .mismatch }
        var values = [0, 0, 0]
        for i in 0..<pairs {
            let offset = at + 1 + i * step
            if i > 0 && form.hasColons && text[offset - 1] != UInt8(ascii: ":") { throw .mismatch }
            guard isDigit(offset) && isDigit(offset + 1) else { throw .mismatch }
            values[i] = digit(offset) * 10 + digit(offset + 1)
        }
        // Go accepts offsets of 24 hours or 60 minutes, because they occur in practice.
        if values[2] > 60 { throw .outOfRange("time zone offset second") }
        if values[1] > 60 { throw .outOfRange("time zone offset minute") }
        if values[0] > 24 { throw .outOfRange("time zone offset hour") }
        let size = (values[0] * 60 + values[1]) * 60 + values[2]
        switch text[at] {
        case UInt8(ascii: "+"): fields.offsetSeconds = size
        case UInt8(ascii: "-"): fields.offsetSeconds = -size
        default: throw .mismatch
        }
        at += length
    }

    /// Reads a zone's abbreviation. Only `UTC` and forms like `GMT+3` set the offset; others, such as `CET`,
    /// are only stored.
    mutating func abbreviation() throws(Mismatch) {
        let rest = text[at...]
        if rest.starts(with: "UTC".utf8) {
            at += 3
            fields.isUTC = true
            return
        }
        let length = Self.abbreviationLength(rest)
        guard length > 0 else { throw .mismatch }
        let name = rest.prefix(length)
        at += length
        fields.abbreviation = String(decoding: name, as: UTF8.self)
        if fields.offsetSeconds == nil, length > 3, name.starts(with: "GMT".utf8) {
            fields.offsetSeconds = (Self.signed(name.dropFirst(3)) ?? 0) * 3600
        }
    }

    /// Returns the length of the zone abbreviation at the start of `rest`, or 0 if there is none. Accepts the
    /// same forms as Go, such as `CET`, `CEST`, `GMT+3` and `+03`.
    private static func abbreviationLength(_ rest: ArraySlice<UInt8>) -> Int {
        guard rest.count >= 3, let first = rest.first else { return 0 }
        if rest.starts(with: "ChST".utf8) || rest.starts(with: "MeST".utf8) { return 4 }
        if rest.starts(with: "GMT".utf8) { return 3 + signedHourLength(rest.dropFirst(3)) }
        if first == UInt8(ascii: "+") || first == UInt8(ascii: "-") { return signedHourLength(rest) }
        let capitals = rest.prefix(6).prefix { $0 >= UInt8(ascii: "A") && $0 <= UInt8(ascii: "Z") }
        switch capitals.count {
        case 3: return 3
        case 4: return capitals.last == UInt8(ascii: "T") || capitals.elementsEqual("WITA".utf8) ? 4 : 0
        case 5: return capitals.last == UInt8(ascii: "T") ? 5 : 0
        default: return 0
        }
    }

    /// The length of a sign and a number up to 23; 0 if there is none.
    private static func signedHourLength(_ rest: ArraySlice<UInt8>) -> Int {
        guard let sign = rest.first, sign == UInt8(ascii: "+") || sign == UInt8(ascii: "-") else { return 0 }
        var value = 0
        var count = 0
        for byte in rest.dropFirst() {
            let digit = byte &- UInt8(ascii: "0")
            guard digit < 10 else { break }
            value = value * 10 + Int(digit)
            if value > 23 { return 0 }
            count += 1
        }
        return count == 0 ? 0 : count + 1
    }
}
