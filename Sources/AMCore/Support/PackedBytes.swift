/// Immutable bytes that may share their allocation with others.
///
/// New bytes have a block of their own. Later a `Packer` copies the bytes of a whole chunk of a table into
/// one block, an arena, which saves about 50 bytes per element. A block is never written again, so any thread
/// may read it, and it is freed with the last table, view or flush that refers to it.
struct PackedBytes: Sendable {
    private let block: [UInt8]
    fileprivate var start: UInt16 = 0
    /// The number of bytes. `.max` means the whole block, which may have more than 65,535 bytes.
    fileprivate var length: UInt16

    init(_ bytes: [UInt8] = []) {
        block = bytes
        length = UInt16(clamping: bytes.count)
    }

    var count: Int { length == .max ? block.count : Int(length) }

    /// Calls `body` with the bytes. The buffer must not escape `body`.
    @inline(always)
    func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        withExtendedLifetime(block) { body(unretained) }
    }

    /// The bytes, valid as long as something retains the block. They do not move, because it never changes.
    var unretained: UnsafeRawBufferPointer {
        @inline(always) get {
            let base = block.withUnsafeBufferPointer { UnsafeRawPointer($0.baseAddress) }
            return UnsafeRawBufferPointer(start: base?.advanced(by: Int(start)), count: count)
        }
    }

    /// The identity and the size of the allocation, for tests that measure memory.
    var allocation: (address: Int, size: Int) {
        (block.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }, block.count)
    }
}

/// An element of a table that has bytes to pack.
protocol Packable: Sendable {
    var packed: PackedBytes { get set }
    /// The bytes of `packed`. It changes nothing, but `mutating` makes Swift access the element in place
    /// instead of copying it.
    mutating func unretainedBytes() -> UnsafeRawBufferPointer
}

extension Packable {
    @inline(always)
    mutating func unretainedBytes() -> UnsafeRawBufferPointer { packed.unretained }
}

extension Optional: Packable where Wrapped: Packable {
    var packed: PackedBytes {
        @inline(always) get { self?.packed ?? PackedBytes() }
        @inline(always) set { self?.packed = newValue }
    }

    @inline(always)
    mutating func unretainedBytes() -> UnsafeRawBufferPointer {
        self?.unretainedBytes() ?? UnsafeRawBufferPointer(start: nil, count: 0)
    }
}

/// Saves memory by keeping the bytes of all elements in a chunk of a `Chunked` table in one allocation. It
/// rebuilds that allocation after half as many changes as the chunk has elements. That drops the bytes of
/// removed elements, at a constant amortized cost per change.
struct Packer<Index: TableIndex, Element: Packable>: Sendable {
    /// By chunk: changes since it was packed.
    private var changes: [Int] = []

    /// The maximum length in bytes of a packed element, so that offsets fit into 16 bits. Longer elements
    /// keep their own block.
    private static var maxPackedLength: Int { Int(UInt16.max) / Chunked<Index, Element>.chunk }

    /// Call after an element was added or removed, or got other bytes.
    mutating func countChange(of index: Index, in table: inout Chunked<Index, Element>) {
        let size = Chunked<Index, Element>.chunk
        let chunk = index.ordinal / size
        while changes.count <= chunk { changes.append(0) }
        changes[chunk] += 1
        // Do not pack the last chunk before it is full.
        guard changes[chunk] >= size / 2, (chunk + 1) * size <= table.count else { return }
        changes[chunk] = 0
        Self.pack(&table.chunks[chunk])
    }

    private static func pack(_ elements: inout ContiguousArray<Element>) {
        var all = ByteBuilder(capacity: 8192)
        var spans: [(index: Int, start: UInt16, length: UInt16)] = []
        spans.reserveCapacity(elements.count)
        for index in elements.indices {
            let bytes = elements[index].unretainedBytes()
            guard (1...maxPackedLength).contains(bytes.count) else { continue }
            spans.append((index, UInt16(all.count), UInt16(bytes.count)))
            all.append(bytes)
        }
        var moved = PackedBytes(all.array)
        for span in spans {
            (moved.start, moved.length) = (span.start, span.length)
            elements[span.index].packed = moved
        }
    }
}
