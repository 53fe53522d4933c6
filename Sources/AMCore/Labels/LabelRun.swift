import AMText

/// A label set in compact form, as numbers from the `LabelTable`. Each element is `nameID << 32 | labelID`,
/// and they are sorted by the bytes of the name.
package struct LabelRun: Sendable, RandomAccessCollection, ExpressibleByArrayLiteral {
    /// For each label, its number in four bytes and then its name's number. Name numbers use one byte, or
    /// four if any name in the run needs more than one. An `AlertContent` stores further bytes after the
    /// labels.
    var bytes: PackedBytes
    /// Twice the number of labels, plus 1 if names take four bytes.
    private let shape: UInt32

    package init(arrayLiteral elements: UInt64...) { self.init(elements) }

    /// - Parameter rest: The bytes that follow those of the labels.
    package init(
        _ elements: some Collection<UInt64>, rest: UnsafeRawBufferPointer = .init(start: nil, count: 0)
    ) {
        let width = elements.contains { $0 >> 40 != 0 } ? 8 : 5
        shape = UInt32(2 * elements.count + (width == 8 ? 1 : 0))
        // Each label is written as 8 bytes. With a width of 5, the next label overwrites the 3 extra bytes.
        let capacity = width * elements.count + Swift.max(rest.count, 3)
        // Fill a temporary buffer and copy it. Filling an uninitialized array directly is slower, because
        // Swift then looks up the array's type metadata at run time.
        bytes = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: capacity) { buffer in
            let raw = UnsafeMutableRawBufferPointer(buffer)
            var count = 0
            for element in elements {
                raw.storeBytes(of: element.littleEndian, toByteOffset: count, as: UInt64.self)
                count += width
            }
            UnsafeMutableRawBufferPointer(rebasing: raw[count...]).copyMemory(from: rest)
            return PackedBytes(Array(buffer.extracting(..<(count + rest.count))))
        }
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { Int(shape >> 1) }

    /// The labels, valid as long as the run lives. Iterating over them causes no reference counting.
    var unretained: Elements {
        @inline(always) get {
            Elements(bytes: bytes.unretained, endIndex: endIndex, isWide: shape & 1 == 1)
        }
    }

    struct Elements: RandomAccessCollection {
        var bytes: UnsafeRawBufferPointer
        var startIndex: Int { 0 }
        let endIndex: Int
        fileprivate let isWide: Bool

        /// How many of `bytes` the labels take.
        var byteCount: Int { endIndex &* (isWide ? 8 : 5) }

        subscript(_ index: Int) -> UInt64 {
            @inline(always) get {
                precondition(index >= 0 && index < endIndex, "a run has no such label")
                if isWide {
                    return bytes.loadUnaligned(fromByteOffset: 8 &* index, as: UInt64.self).littleEndian
                }
                let label = bytes.loadUnaligned(fromByteOffset: 5 &* index, as: UInt32.self).littleEndian
                return UInt64(bytes[5 &* index &+ 4]) << 32 | UInt64(label)
            }
        }
    }

    package subscript(_ index: Int) -> UInt64 {
        @inline(always) get { withExtendedLifetime(self) { unretained[index] } }
    }

    /// Calls `body` with each label. Unlike an iterator, it does not retain the bytes.
    @inline(always)
    func forEachElement(_ body: (UInt64) -> Void) {
        for element in unretained { body(element) }
        extendLifetime(self)
    }

    /// The label with a name, if there is one.
    @inline(always)
    func label(named name: UInt32?) -> LabelID? {
        for i in indices where UInt32(self[i] >> 32) == name { return LabelID(truncatingIfNeeded: self[i]) }
        return nil
    }

    /// Calls `body` with the bytes of the labels. Equal runs have equal bytes.
    @inline(always)
    func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.read { body(UnsafeRawBufferPointer(rebasing: $0[..<unretained.byteCount])) }
    }
}

extension LabelRun: Hashable {
    package static func == (a: LabelRun, b: LabelRun) -> Bool {
        a.shape == b.shape && a.read { x in b.read { y in x.sameBytes(as: y) } }
    }

    package func hash(into hasher: inout Hasher) { read { hasher.combine(bytes: $0) } }
}
