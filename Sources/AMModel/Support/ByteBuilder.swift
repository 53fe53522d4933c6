/// A growing buffer for code that appends many short pieces. It has one owner, so an append costs a
/// comparison and a copy, where an array also checks whether it is shared.
@usableFromInline
package struct ByteBuilder: ~Copyable {
    @usableFromInline var base: UnsafeMutableRawPointer
    @usableFromInline var capacity: Int
    /// The number of initialised bytes. Never above `capacity`.
    @usableFromInline var used = 0

    @inlinable
    package init(capacity: Int = 1024) {
        self.capacity = capacity
        base = .allocate(byteCount: capacity, alignment: 1)
    }

    deinit { base.deallocate() }

    @inlinable
    package var count: Int { used }

    /// A copy of the bytes.
    package var array: [UInt8] { read { $0.withMemoryRebound(to: UInt8.self) { Array($0) } } }

    /// Calls `body` with the bytes, which it must not keep.
    @inlinable @inline(always)
    package func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        body(UnsafeRawBufferPointer(start: base, count: used))
    }

    @inlinable
    package mutating func removeAll() { used = 0 }

    /// Appends a value as it is in memory, or only its first bytes.
    @inlinable @inline(always)
    package mutating func append<Value: BitwiseCopyable>(bytesOf value: Value, first count: UInt = .max) {
        reserve(MemoryLayout<Value>.size).storeBytes(of: value, as: Value.self)
        used &+= Int(min(count, UInt(MemoryLayout<Value>.size)))
    }

    @inlinable @inline(always)
    package mutating func append(_ byte: UInt8) { append(bytesOf: byte) }

    @inlinable @inline(always)
    package mutating func append(_ bytes: UnsafeRawBufferPointer) {
        guard let source = bytes.baseAddress else { return }
        let target = reserve(bytes.count)
        used &+= bytes.count
        Self.copy(source, count: bytes.count, to: target)
    }

    /// Copies `count` bytes. Sizes from 4 to 32 bytes, which most names and values have, are copied inline,
    /// because calling `memcpy` would cost more than the copy.
    @inlinable @inline(always)
    package static func copy(_ source: UnsafeRawPointer, count: Int, to target: UnsafeMutableRawPointer) {
        if count > 32 || count < 4 {
            target.copyMemory(from: source, byteCount: count)
        } else if count > 16 {
            copyEnds(SIMD16<UInt8>.self, of: source, count: count, to: target)
        } else if count >= 8 {
            copyEnds(UInt64.self, of: source, count: count, to: target)
        } else {
            copyEnds(UInt32.self, of: source, count: count, to: target)
        }
    }

    /// Copies between one and two words of data with two stores: the first word and the last word, which may
    /// overlap.
    @inlinable @inline(always)
    static func copyEnds<Word: BitwiseCopyable>(
        _ word: Word.Type, of source: UnsafeRawPointer, count: Int, to target: UnsafeMutableRawPointer
    ) {
        let last = count &- MemoryLayout<Word>.size
        target.storeBytes(of: source.loadUnaligned(as: word), as: word)
        (target + last).storeBytes(of: (source + last).loadUnaligned(as: word), as: word)
    }

    @inlinable @inline(always)
    package mutating func append(_ bytes: [UInt8]) { bytes.withUnsafeBytes { append($0) } }

    @inlinable @inline(always)
    package mutating func append(_ text: StaticString) {
        reserve(text.utf8CodeUnitCount).copyMemory(from: text.utf8Start, byteCount: text.utf8CodeUnitCount)
        used &+= text.utf8CodeUnitCount
    }

    /// Appends a number as `BodyCursor.varint` reads it.
    @inlinable @inline(always)
    package mutating func append(varint value: Int) {
        var rest = value
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }

    /// Appends a string as `BodyCursor.text` reads it.
    @inlinable @inline(always)
    package mutating func append(text: UnsafeRawBufferPointer) {
        guard text.count < 0x80, let source = text.baseAddress else {
            append(varint: text.count)
            return append(text)
        }
        let target = reserve(text.count &+ 1)
        used &+= text.count &+ 1
        target.storeBytes(of: UInt8(truncatingIfNeeded: text.count), as: UInt8.self)
        Self.copy(source, count: text.count, to: target + 1)
    }

    /// Reserves space for the next `count` bytes, and returns its address. Every write goes through this
    /// method.
    @inlinable @inline(always)
    mutating func reserve(_ count: Int) -> UnsafeMutableRawPointer {
        if _slowPath(count > capacity &- used) { grow(by: count) }
        return base + used
    }

    @usableFromInline @inline(never)
    mutating func grow(by count: Int) {
        capacity = max(2 * capacity, used + count)
        let new = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 1)
        new.copyMemory(from: base, byteCount: used)
        base.deallocate()
        base = new
    }
}
