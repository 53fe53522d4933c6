/// The engine compares all strings by their bytes. Swift's `==` treats "é" and "e" with a combining accent as
/// equal, but they are different labels for Alertmanager, its hashes and its peers.
extension String {
    @inlinable
    package func sameBytes(as other: String) -> Bool {
        let a = utf8
        let b = other.utf8
        guard a.count == b.count else { return false }
        let result = a.withContiguousStorageIfAvailable { x in
            b.withContiguousStorageIfAvailable { y in
                UnsafeRawBufferPointer(x).sameBytes(as: UnsafeRawBufferPointer(y))
            }
        }
        if case .some(.some(let isSame)) = result { return isSame }
        return a.elementsEqual(b)
    }

    /// Calls `body` with the bytes, which it must not keep.
    @inlinable @inline(always)
    package func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        var text = self
        return text.withUTF8 { body(UnsafeRawBufferPointer($0)) }
    }

    /// Whether this string sorts before another one by bytes, as Go compares strings.
    package func precedesByBytes(_ other: String) -> Bool { compareTexts(self, other) < 0 }
}

extension UnsafeRawBufferPointer {
    /// Appends the bytes with one copy. `append(contentsOf:)` would copy raw bytes one by one.
    @inlinable
    package func append(to array: inout [UInt8]) {
        withMemoryRebound(to: UInt8.self) { array.append(contentsOf: $0) }
    }

    @inlinable
    package func hasPrefix(_ prefix: UnsafeRawBufferPointer) -> Bool {
        commonPrefix(self, prefix) == prefix.count
    }

    /// Whether both buffers have the same bytes. It compares whole machine words; if the length is not a
    /// multiple of the word size, the last word overlaps the one before.
    @inlinable
    package func sameBytes(as other: UnsafeRawBufferPointer) -> Bool {
        guard count == other.count else { return false }
        guard count >= 4 else {
            return isEmpty || self[0] == other[0] && self[count / 2] == other[count / 2] && last == other.last
        }
        @inline(always) func isSame<Word: BitwiseCopyable & Equatable>(_ word: Word.Type, at: Int) -> Bool {
            loadUnaligned(fromByteOffset: at, as: word) == other.loadUnaligned(fromByteOffset: at, as: word)
        }
        guard count >= 8 else { return isSame(UInt32.self, at: 0) && isSame(UInt32.self, at: count &- 4) }
        guard count > 16 else { return isSame(UInt64.self, at: 0) && isSame(UInt64.self, at: count &- 8) }
        var at = 0
        while at < count &- 16 {
            guard isSame(UInt128.self, at: at) else { return false }
            at &+= 16
        }
        return isSame(UInt128.self, at: count &- 16)
    }
}
