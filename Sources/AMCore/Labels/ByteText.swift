/// The engine compares all text by its bytes. Swift's own `==` on `String` takes "é" and "e" with a combining
/// accent for equal; Alertmanager, its hashes and its peers take them for different labels.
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
    @inline(__always)
    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        var text = self
        return text.withUTF8 { body(UnsafeRawBufferPointer($0)) }
    }

    /// Whether this text sorts before another one by bytes, as Go compares strings.
    @inlinable
    package func precedesByBytes(_ other: String) -> Bool {
        utf8.lexicographicallyPrecedes(other.utf8)
    }
}

extension UnsafeRawBufferPointer {
    /// Appends the bytes with one copy. `append(contentsOf:)` takes raw bytes one by one.
    package func append(to array: inout [UInt8]) {
        withMemoryRebound(to: UInt8.self) { array.append(contentsOf: $0) }
    }

    func hasPrefix(_ prefix: UnsafeRawBufferPointer) -> Bool { commonPrefix(self, prefix) == prefix.count }

    /// Whether both have the same bytes; compared eight at a time.
    @inlinable
    package func sameBytes(as other: UnsafeRawBufferPointer) -> Bool {
        guard count == other.count else { return false }
        var at = 0
        while at + 8 <= count {
            let word = loadUnaligned(fromByteOffset: at, as: UInt64.self)
            guard word == other.loadUnaligned(fromByteOffset: at, as: UInt64.self) else { return false }
            at += 8
        }
        while at < count {
            guard self[at] == other[at] else { return false }
            at += 1
        }
        return true
    }
}
