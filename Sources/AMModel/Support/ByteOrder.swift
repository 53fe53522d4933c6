/// Returns the length of the common prefix, comparing 16 or 8 bytes at a time.
@inlinable @inline(always)
package func commonPrefix(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
    let shared = min(a.count, b.count)
    var at = 0
    while at &+ 16 <= shared {
        let differs =
            a.loadUnaligned(fromByteOffset: at, as: SIMD16<UInt8>.self)
            .!= b.loadUnaligned(fromByteOffset: at, as: SIMD16<UInt8>.self)
        if unsafeBitCast(differs, to: UInt128.self) != 0 { break }
        at &+= 16
    }
    while at &+ 8 <= shared {
        let different =
            a.loadUnaligned(fromByteOffset: at, as: UInt64.self)
            ^ b.loadUnaligned(fromByteOffset: at, as: UInt64.self)
        if different != 0 { return at &+ different.littleEndian.trailingZeroBitCount / 8 }
        at &+= 8
    }
    while at < shared, a[at] == b[at] { at &+= 1 }
    return at
}

/// Compares bytes as Go compares strings.
/// - Returns: A negative number, zero or a positive number.
@inlinable @inline(always)
package func compareBytes(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
    if !a.isEmpty, !b.isEmpty, a[0] != b[0] { return Int(a[0]) &- Int(b[0]) }
    let at = commonPrefix(a, b)
    return at < min(a.count, b.count) ? Int(a[at]) - Int(b[at]) : a.count - b.count
}

/// Compares two strings by their bytes, with the same result as `compareBytes`.
package func compareTexts(_ a: String, _ b: String) -> Int {
    a.withBytes { x in b.withBytes { y in compareBytes(x, y) } }
}
