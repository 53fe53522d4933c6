private import CXXHash

/// How an alert's annotations and generator URL become the next ones. Mostly a number in a text has changed.
///
/// Shape: four bytes of the checksum of the result, then edits: how many bytes stay, how many go, and the
/// text that takes their place. What follows the last edit stays. The journal stores these bytes.
package struct DetailsPatch: Sendable, Hashable {
    /// The bytes of a usual patch, which so needs no allocation.
    private var short = SIMD32<UInt8>()
    private var shortCount = 0
    /// All bytes of a longer one.
    private var long: [UInt8] = []

    private static let checksumSize = 4

    /// Compares text by text, so that a change costs the same wherever it is. Shape: details of `AlertBody`.
    package init(from old: UnsafeRawBufferPointer, to new: UnsafeRawBufferPointer) {
        var editor = Editor(old: old, new: new, patch: self)
        withUnsafeBytes(of: Self.checksum(new).littleEndian) { editor.patch.append($0) }
        var (before, after) = (BodyCursor(old), BodyCursor(new))
        if let count = before.varint(), after.varint() == count {
            editor.compare(upTo: before.position, after.position)
            while let oldText = before.text(), let newText = after.text() {
                editor.compare(upTo: before.position - oldText.count, after.position - newText.count)
                editor.compare(upTo: before.position, after.position)
            }
        }
        editor.compare(upTo: old.count, new.count)
        self = editor.patch
    }

    /// Calls `body` with the bytes, which it must not keep.
    package func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        guard long.isEmpty else { return long.withUnsafeBytes(body) }
        return withUnsafeBytes(of: short) { body(UnsafeRawBufferPointer(rebasing: $0[..<shortCount])) }
    }

    /// The body with the new details; nil: the patch was made from details that differ in what it keeps.
    package func applied(to body: AlertBody) -> AlertBody? { read { Self.apply($0, to: body) } }

    /// As `applied`, for the bytes of a patch.
    package static func apply(_ patch: UnsafeRawBufferPointer, to body: AlertBody) -> AlertBody? {
        guard patch.count >= checksumSize else { return nil }
        var edits = BodyCursor(patch)
        edits.position = checksumSize
        var bytes: [UInt8] = []
        bytes.reserveCapacity(body.bytes.count + patch.count)
        let isInBounds = body.bytes.withUnsafeBytes { old in
            var (copied, at) = (0, body.detailsOffset)
            while edits.position < patch.count {
                guard let kept = edits.varint(), let removed = edits.varint(), let text = edits.text(),
                    kept <= old.count - at, removed <= old.count - at - kept
                else { return false }
                UnsafeRawBufferPointer(rebasing: old[copied..<at + kept]).append(to: &bytes)
                text.append(to: &bytes)
                at += kept + removed
                copied = at
            }
            UnsafeRawBufferPointer(rebasing: old[copied...]).append(to: &bytes)
            return true
        }
        guard isInBounds else { return nil }
        let result = AlertBody(bytes: bytes[...], detailsOffset: body.detailsOffset)
        let expected = UInt32(littleEndian: patch.loadUnaligned(as: UInt32.self))
        return result.details.withUnsafeBytes(checksum) == expected ? result : nil
    }

    private mutating func append(_ bytes: UnsafeRawBufferPointer) {
        if long.isEmpty, shortCount + bytes.count <= short.scalarCount {
            for byte in bytes { (short[shortCount], shortCount) = (byte, shortCount + 1) }
        } else {
            if long.isEmpty { long = read { Array($0) } }
            bytes.append(to: &long)
        }
    }

    /// Appends a LEB128 number.
    private mutating func append(varint value: Int) {
        var rest = value
        repeat {
            withUnsafeBytes(of: UInt8(rest & 0x7F) | (rest > 0x7F ? 0x80 : 0)) { append($0) }
            rest >>= 7
        } while rest > 0
    }

    private static func checksum(_ details: UnsafeRawBufferPointer) -> UInt32 {
        UInt32(truncatingIfNeeded: XXH64(details.baseAddress, details.count, 0))
    }

    /// Walks through the old and the new details side by side.
    private struct Editor {
        let old: UnsafeRawBufferPointer
        let new: UnsafeRawBufferPointer
        var patch: DetailsPatch
        var oldStart = 0
        var newStart = 0
        /// Where the last edit ends in the old details.
        var edited = 0

        /// Writes one edit if the next stretches differ, without the bytes that they begin and end with.
        mutating func compare(upTo oldEnd: Int, _ newEnd: Int) {
            defer { (oldStart, newStart) = (oldEnd, newEnd) }
            let before = UnsafeRawBufferPointer(rebasing: old[oldStart..<oldEnd])
            let after = UnsafeRawBufferPointer(rebasing: new[newStart..<newEnd])
            let head = commonPrefix(before, after)
            if head == before.count, head == after.count { return }
            let most = min(before.count, after.count) - head
            var tail = 0
            while tail + 8 <= most,
                before.loadUnaligned(fromByteOffset: before.count - tail - 8, as: UInt64.self)
                    == after.loadUnaligned(fromByteOffset: after.count - tail - 8, as: UInt64.self)
            { tail += 8 }
            while tail < most, before[before.count - 1 - tail] == after[after.count - 1 - tail] { tail += 1 }
            patch.append(varint: oldStart + head - edited)
            patch.append(varint: before.count - head - tail)
            patch.append(varint: after.count - head - tail)
            patch.append(UnsafeRawBufferPointer(rebasing: after[head..<after.count - tail]))
            edited = oldEnd - tail
        }
    }
}
