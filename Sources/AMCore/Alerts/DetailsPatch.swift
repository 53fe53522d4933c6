private import CXXHash

/// A binary diff of an alert's annotations and generator URL. Usually only a number in a string has changed.
///
/// It consists of four bytes of the checksum of the result, followed by edits. Each edit has the number of
/// bytes to keep, the number to remove, and the bytes to insert. Everything after the last edit is kept. The
/// journal stores this format.
package struct DetailsPatch: Sendable, Hashable {
    /// Inline storage, so that a typical patch needs no allocation.
    private var short = SIMD32<UInt8>()
    private var shortCount = 0
    /// All bytes of a patch that does not fit into `short`.
    private var long: [UInt8] = []

    private static let checksumSize = 4

    /// Creates the patch between two details in the encoding of `AlertBody`. Names and values are compared
    /// one by one, so that a change gives an equally small patch wherever it is.
    package init(from old: UnsafeRawBufferPointer, to new: UnsafeRawBufferPointer) {
        var editor = Editor(old: old, new: new)
        editor.edits.append(bytesOf: Self.checksum(new).littleEndian)
        var (before, after) = (BodyCursor(old), BodyCursor(new))
        if let count = before.varint(), after.varint() == count {
            editor.compare(upTo: before.position, after.position)
            while !editor.isDone, let oldText = before.text(), let newText = after.text() {
                editor.compare(upTo: before.position - oldText.count, after.position - newText.count)
                editor.compare(upTo: before.position, after.position)
            }
        }
        editor.compare(upTo: old.count, new.count)
        guard editor.edits.count <= short.scalarCount else {
            long = editor.edits.array
            return
        }
        shortCount = editor.edits.count
        withUnsafeMutableBytes(of: &short) { room in editor.edits.read { room.copyMemory(from: $0) } }
    }

    /// Calls `body` with the bytes, which it must not keep.
    package func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        guard long.isEmpty else { return long.withUnsafeBytes(body) }
        return withUnsafeBytes(of: short) { body(UnsafeRawBufferPointer(rebasing: $0[..<shortCount])) }
    }

    /// Returns the body with the new details, or nil if the patch does not fit it or the checksum does not
    /// match.
    package func applied(to body: AlertBody) -> AlertBody? { read { Self.apply($0, to: body) } }

    /// As `applied`, for the bytes of a patch.
    package static func apply(_ patch: UnsafeRawBufferPointer, to body: AlertBody) -> AlertBody? {
        guard patch.count >= checksumSize else { return nil }
        var edits = BodyCursor(patch)
        edits.position = checksumSize
        var bytes: [UInt8] = []
        bytes.reserveCapacity(body.bytes.count + patch.count)
        let isInBounds = body.bytes.withUnsafeBytes { old in
            var (copied, offset) = (0, body.detailsOffset)
            while edits.position < patch.count {
                guard let kept = edits.varint(), let removed = edits.varint(), let text = edits.text(),
                    kept <= old.count - offset, removed <= old.count - offset - kept
                else { return false }
                UnsafeRawBufferPointer(rebasing: old[copied..<offset + kept]).append(to: &bytes)
                text.append(to: &bytes)
                offset += kept + removed
                copied = offset
            }
            UnsafeRawBufferPointer(rebasing: old[copied...]).append(to: &bytes)
            return true
        }
        guard isInBounds else { return nil }
        let result = AlertBody(bytes: bytes[...], detailsOffset: body.detailsOffset)
        let expected = UInt32(littleEndian: patch.loadUnaligned(as: UInt32.self))
        return result.details.withUnsafeBytes(checksum) == expected ? result : nil
    }

    private static func checksum(_ details: UnsafeRawBufferPointer) -> UInt32 {
        UInt32(truncatingIfNeeded: XXH64(details.baseAddress, details.count, 0))
    }

    /// Walks through the old and the new details side by side.
    private struct Editor: ~Copyable {
        private let old: UnsafeRawBufferPointer
        private let new: UnsafeRawBufferPointer
        var edits = ByteBuilder(capacity: 128)
        private var oldStart = 0
        private var newStart = 0
        /// Where the last edit ends in the old details.
        private var edited = 0
        /// Up to where the old details are known to be the same as the new ones.
        private var same: Int

        init(old: UnsafeRawBufferPointer, new: UnsafeRawBufferPointer) {
            self.old = old
            self.new = new
            same = commonPrefix(old, new)
        }

        /// Whether no difference is left.
        var isDone: Bool { same == old.count && old.count - oldStart == new.count - newStart }

        /// Writes one edit if the next old and new ranges differ.
        @inline(always)
        mutating func compare(upTo oldEnd: Int, _ newEnd: Int) {
            if oldEnd > same || oldEnd - oldStart != newEnd - newStart { edit(upTo: oldEnd, newEnd) }
            (oldStart, newStart) = (oldEnd, newEnd)
        }

        /// Writes an edit, leaving out the common prefix and suffix of the two ranges.
        private mutating func edit(upTo oldEnd: Int, _ newEnd: Int) {
            let before = UnsafeRawBufferPointer(rebasing: old[oldStart..<oldEnd])
            let after = UnsafeRawBufferPointer(rebasing: new[newStart..<newEnd])
            let head = commonPrefix(before, after)
            let maxTail = min(before.count, after.count) - head
            var tail = 0
            while tail + 8 <= maxTail,
                before.loadUnaligned(fromByteOffset: before.count - tail - 8, as: UInt64.self)
                    == after.loadUnaligned(fromByteOffset: after.count - tail - 8, as: UInt64.self)
            { tail += 8 }
            while tail < maxTail, before[before.count - 1 - tail] == after[after.count - 1 - tail] {
                tail += 1
            }
            edits.append(varint: oldStart + head - edited)
            edits.append(varint: before.count - head - tail)
            edits.append(text: UnsafeRawBufferPointer(rebasing: after[head..<after.count - tail]))
            edited = oldEnd - tail
            same =
                oldEnd
                + commonPrefix(
                    UnsafeRawBufferPointer(rebasing: old[oldEnd...]),
                    UnsafeRawBufferPointer(rebasing: new[newEnd...]))
        }
    }
}
