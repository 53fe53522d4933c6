import AMBytes
import Glibc

/// Finds the readable records in a damaged `silences` or `nflog` file. Each record is a protobuf message
/// prefixed with its length as a varint. After a damaged region, it searches for the next record.
struct RecordSearch {
    /// The records that were found, each preceded by its length.
    private(set) var records: [UInt8] = []
    /// The number of records that were found.
    private(set) var kept = 0
    /// The number of damaged regions. One region may contain several records.
    private(set) var lost = 0

    private let bytes: [UInt8]
    /// How many more bytes may be decoded. This keeps the time linear in the file's size.
    private var budget: Int

    /// Searches the content of a file.
    /// - Parameter isRecord: Returns whether a candidate, including its length prefix, is a valid record.
    init(_ bytes: [UInt8], isRecord: ([UInt8]) -> Bool) {
        self.bytes = bytes
        budget = 16 * bytes.count
        var at = 0
        while at < bytes.count, budget > 0 {
            if let end = end(at), reads(at..<end, isRecord) {
                keep(at..<end)
                at = end
                continue
            }
            lost += 1
            at = afterDamage(at, isRecord)
        }
    }

    private mutating func keep(_ range: Range<Int>) {
        records += bytes[range]
        kept += 1
    }

    /// The end of the record that begins at a position, or nil if there is none.
    private func end(_ at: Int) -> Int? {
        var reader = ProtobufReader(bytes[at...])
        return (try? reader.delimited())?.endIndex
    }

    /// Returns the position of the next readable record after an unreadable one. The length prefix may still
    /// be intact, so first try the position that it points to. If no record begins there, search forward.
    private mutating func afterDamage(_ start: Int, _ isRecord: ([UInt8]) -> Bool) -> Int {
        if let next = end(start), begins(next, isRecord) { return next }
        var from = start + 1
        while budget > 0, let offset = nextLength(from) {
            if begins(offset, isRecord) { return offset }
            from = offset + 1
        }
        return bytes.count
    }

    /// Returns the next position that could be a length prefix followed by the tag of field 1. This rules out
    /// most positions, so a file with unrelated content is searched at `memchr` speed.
    private func nextLength(_ start: Int) -> Int? {
        bytes.withUnsafeBytes { bytes in
            var from = start + 1
            while from < bytes.count, let base = bytes.baseAddress {
                guard let found = memchr(base + from, Self.messageTag, bytes.count - from) else { return nil }
                let tag = found - UnsafeMutableRawPointer(mutating: base)
                if bytes[tag - 1] < 0x80 {
                    var offset = tag - 1
                    // Go back at most five bytes: a longer varint would be a length larger than any file that
                    // is read.
                    while offset > start, tag - offset < 5, bytes[offset - 1] >= 0x80 { offset -= 1 }
                    return offset
                }
                from = tag + 1
            }
            return nil
        }
    }

    /// The tag of field 1, a message.
    private static let messageTag: CInt = 0x0A

    private mutating func begins(_ at: Int, _ isRecord: ([UInt8]) -> Bool) -> Bool {
        guard let end = end(at), looksLikeRecord(at, end) else { return false }
        return reads(at..<end, isRecord)
    }

    private mutating func reads(_ range: Range<Int>, _ isRecord: ([UInt8]) -> Bool) -> Bool {
        budget -= range.count
        return isRecord(Array(bytes[range]))
    }

    /// Whether the bytes are a message in field 1, alone or followed by a time in field 2. This is checked
    /// without decoding them.
    private func looksLikeRecord(_ at: Int, _ end: Int) -> Bool {
        var reader = ProtobufReader(bytes[at..<end])
        guard (try? reader.varint()) != nil, (try? reader.varint()) == UInt64(Self.messageTag),
            let inner = try? reader.delimited()
        else { return false }
        return inner.endIndex == end || bytes[inner.endIndex] == 0x12
    }
}
