/// A label set in memory. Shape: `nameID << 32 | labelID` for each label, sorted by the bytes of the name.
package struct LabelRun: Sendable, RandomAccessCollection, ExpressibleByArrayLiteral {
    /// Shape: for each label its number in four bytes, then that of its name: in one byte, or in four if one
    /// of the run's names needs more. An `AlertContent` keeps further bytes behind them.
    var bytes: PackedBytes
    /// Twice the number of labels, plus 1 if names take four bytes.
    private let shape: UInt32

    package init(_ elements: some Collection<UInt64>) { self.init(elements) { _ in } }

    package init(arrayLiteral elements: UInt64...) { self.init(elements) }

    /// A run whose bytes continue with those that `appendRest` writes.
    init(_ elements: some Collection<UInt64>, appendRest: (inout ByteBuilder) -> Void) {
        let isWide = elements.contains { $0 >> 40 != 0 }
        var out = ByteBuilder()
        for element in elements { out.append(bytesOf: element.littleEndian, first: isWide ? 8 : 5) }
        appendRest(&out)
        bytes = PackedBytes(out.array)
        shape = UInt32(2 * elements.count + (isWide ? 1 : 0))
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { Int(shape >> 1) }

    private var isWide: Bool { shape & 1 == 1 }

    /// How many of `bytes` the labels take.
    var byteCount: Int { endIndex * (isWide ? 8 : 5) }

    package subscript(_ index: Int) -> UInt64 {
        @inline(__always) get {
            precondition(index >= 0 && index < endIndex, "a run has no such label")
            return bytes.read { raw in
                if isWide {
                    return raw.loadUnaligned(fromByteOffset: 8 &* index, as: UInt64.self).littleEndian
                }
                let label = raw.loadUnaligned(fromByteOffset: 5 &* index, as: UInt32.self).littleEndian
                return UInt64(raw[5 &* index &+ 4]) << 32 | UInt64(label)
            }
        }
    }

    /// Calls `body` with the number of each label. Unlike an iterator, it counts no reference to the bytes.
    @inline(__always)
    func forEachLabel(_ body: (LabelID) -> Void) {
        let raw = bytes.unretained
        for at in stride(from: 0, to: byteCount, by: isWide ? 8 : 5) {
            body(raw.loadUnaligned(fromByteOffset: at, as: LabelID.self).littleEndian)
        }
    }

    /// The label with a name, if there is one.
    @inline(__always)
    func label(named name: UInt32?) -> LabelID? {
        for i in indices where UInt32(self[i] >> 32) == name { return LabelID(truncatingIfNeeded: self[i]) }
        return nil
    }

    /// Calls `body` with the bytes of the labels. Equal runs have equal bytes.
    @inline(__always)
    func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.read { body(UnsafeRawBufferPointer(rebasing: $0[..<byteCount])) }
    }
}

extension LabelRun: Hashable {
    package static func == (a: LabelRun, b: LabelRun) -> Bool {
        a.shape == b.shape && a.read { x in b.read { y in x.sameBytes(as: y) } }
    }

    package func hash(into hasher: inout Hasher) { read { hasher.combine(bytes: $0) } }
}
