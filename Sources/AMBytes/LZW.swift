/// The compression of memberlist's packets and streams: LZW as in GIF, least significant bit first, with
/// 8-bit literals and codes of 9 to 12 bits.
/// Source: T. Welch, "A Technique for High-Performance Data Compression", 1984; Go compress/lzw.
package enum LZW {
    static let clear = 256
    static let end = 257
    static let maxCodeWidth: UInt32 = 12
    /// When the encoder has assigned all codes up to this one, it clears its table and starts again.
    static let lastCode = 4095

    /// Compresses bytes to exactly the output of Go's encoder.
    package static func compress(_ bytes: some Collection<UInt8>) -> [UInt8] {
        let compressed = bytes.withContiguousStorageIfAvailable { compress($0) }
        return compressed ?? Array(bytes).withUnsafeBufferPointer { compress($0) }
    }

    /// Decompresses bytes and ignores those after the end code.
    /// The result has at most `limit` bytes.
    package static func decompress(
        _ bytes: ArraySlice<UInt8>, limit: Int
    ) throws(LZWError) -> [UInt8] {
        var decoder = LZWDecoder(limit: limit)
        var output = [UInt8](repeating: 0, count: min(limit, 3 * bytes.count + 64))
        while true {
            let outcome = bytes.withUnsafeBufferPointer { input in
                output.withUnsafeMutableBufferPointer { decoder.run(input, into: $0) }
            }
            switch outcome {
            case .done:
                output.removeLast(output.count - decoder.count)
                return output
            case .failed(let error): throw error
            case .needs(let count):
                var larger = [UInt8](repeating: 0, count: min(limit, max(count, 2 * output.count)))
                larger.withUnsafeMutableBytes { room in output.withUnsafeBytes { room.copyMemory(from: $0) } }
                output = larger
            }
        }
    }

    private static func compress(_ bytes: UnsafeBufferPointer<UInt8>) -> [UInt8] {
        // At most a quarter of the table is used, so that searches are short. Small inputs get a small table.
        var size = 256
        while size < 16384 && size < 4 * bytes.count { size *= 2 }
        var table = [UInt32](repeating: 0, count: size)
        // In the worst case, each input byte becomes a 12-bit code, which takes 1.5 bytes. The other terms
        // leave space for the end code, and for the clear code that is written whenever the table is full.
        let maxOutputLength = bytes.count + bytes.count / 2 + bytes.count / 2048 + 16
        return [UInt8](unsafeUninitializedCapacity: maxOutputLength) { buffer, count in
            count = table.withUnsafeMutableBufferPointer { table in
                var encoder = LZWEncoder(output: buffer, table: table)
                encoder.add(bytes)
                return encoder.finish()
            }
        }
    }
}

/// Bytes that cannot be decompressed.
package enum LZWError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The bytes end before the end code.
    case truncated
    /// A code that is not in the table yet.
    case badCode
    /// The output is longer than the limit.
    case tooLong

    package var description: String {
        switch self {
        case .truncated: "lzw: unexpected EOF"
        case .badCode: "lzw: invalid code"
        case .tooLong: "lzw: decompressed size exceeds the limit"
        }
    }
}

/// One run of the encoder, on memory that the caller owns.
private struct LZWEncoder {
    private let output: UnsafeMutableBufferPointer<UInt8>
    /// Maps byte sequences to their codes, as a hash table with open addressing. The upper 20 bits of an
    /// entry are the key: the code of the sequence without its last byte, and that byte. The lower 12 bits
    /// are the sequence's code. 0 marks a free entry.
    private let table: UnsafeMutableBufferPointer<UInt32>
    private var written = 0
    private var bits: UInt32 = 0
    private var bitCount: UInt32 = 0
    private var width: UInt32 = 9
    private var limit = 512
    private var counter = LZW.end
    /// The code for the bytes read but not written yet; -1 before the first byte.
    private var current = -1

    init(output: UnsafeMutableBufferPointer<UInt8>, table: UnsafeMutableBufferPointer<UInt32>) {
        self.output = output
        self.table = table
        put(LZW.clear)
    }

    private mutating func put(_ code: Int) {
        bits |= UInt32(truncatingIfNeeded: code) << bitCount
        bitCount &+= width
        while bitCount >= 8 {
            output[written] = UInt8(truncatingIfNeeded: bits)
            written &+= 1
            bits >>= 8
            bitCount &-= 8
        }
    }

    /// Advances to the next unused code after a code was written. Widens the codes or clears the table if
    /// they run out.
    /// - Returns: Whether the table was cleared.
    private mutating func count() -> Bool {
        counter += 1
        if counter == limit {
            width += 1
            limit *= 2
        }
        guard counter == LZW.lastCode else { return false }
        put(LZW.clear)
        width = 9
        limit = 512
        counter = LZW.end
        table.update(repeating: 0)
        return true
    }

    mutating func add(_ bytes: UnsafeBufferPointer<UInt8>) {
        guard let first = bytes.first else { return }
        let mask = table.count - 1
        var code = Int(first)
        // A `for` loop would call generic code for each byte in a debug build, which slows the tests.
        var next = 1
        while next < bytes.count {
            let byte = bytes[next]
            next += 1
            let key = UInt32(truncatingIfNeeded: code << 8 | Int(byte))
            var slot = Int((key >> 12 ^ key) & 0x3FFF) & mask
            while table[slot] != 0 && table[slot] >> 12 != key { slot = (slot + 1) & mask }
            if table[slot] != 0 {
                code = Int(table[slot] & 0xFFF)
                continue
            }
            put(code)
            code = Int(byte)
            if !count() { table[slot] = key << 12 | UInt32(truncatingIfNeeded: counter) }
        }
        current = code
    }

    /// Ends the stream.
    /// - Returns: The length of the output.
    mutating func finish() -> Int {
        if current >= 0 {
            put(current)
            _ = count()
        }
        put(LZW.end)
        if bitCount > 0 {
            output[written] = UInt8(truncatingIfNeeded: bits)
            written += 1
        }
        return written
    }
}

/// One run of the decoder. It stops when its output buffer is full and continues with a larger one.
private struct LZWDecoder {
    enum Outcome {
        case done
        case failed(LZWError)
        /// The output buffer must hold this number of bytes.
        case needs(Int)
    }

    /// The number of bytes written.
    private(set) var count = 0
    private let maxOutputLength: Int
    private var at = 0
    private var bits: UInt32 = 0
    private var bitCount: UInt32 = 0
    private var width: UInt32 = 9
    private var next = LZW.end
    /// Codes below this are in the table.
    private var filled = LZW.end + 1
    /// Where the output of the previous code starts; -1 if there is none or the table is full.
    private var last = -1
    /// The code table: for each code, the offset and length of its bytes in the earlier output. No copy is
    /// needed, because a new code always stands for the previous code's output plus the byte that follows it.
    private var starts = [Int](repeating: 0, count: 1 << LZW.maxCodeWidth)
    private var lengths = [Int](repeating: 0, count: 1 << LZW.maxCodeWidth)

    init(limit: Int) { maxOutputLength = limit }

    mutating func run(
        _ input: UnsafeBufferPointer<UInt8>, into output: UnsafeMutableBufferPointer<UInt8>
    ) -> Outcome {
        while true {
            while bitCount < width {
                guard at < input.count else { return .failed(.truncated) }
                bits |= UInt32(input[at]) << bitCount
                bitCount += 8
                at += 1
            }
            let code = Int(bits & (1 << width - 1))
            if code == LZW.end { return .done }
            if code == LZW.clear {
                consume()
                (width, next, last, filled) = (9, LZW.end, -1, LZW.end + 1)
                continue
            }
            if last >= 0 {
                starts[next] = last
                lengths[next] = count - last + 1
                filled = next + 1
            }
            guard code < filled else { return .failed(.badCode) }
            let length = code < LZW.clear ? 1 : lengths[code]
            guard length <= maxOutputLength - count else { return .failed(.tooLong) }
            guard length <= output.count - count else { return .needs(count + length) }
            consume()
            last = count
            if code < LZW.clear {
                output[count] = UInt8(truncatingIfNeeded: code)
            } else {
                // Byte by byte, because the newest entry can overlap the bytes that are being written.
                let start = starts[code]
                for i in 0..<length { output[count + i] = output[start + i] }
            }
            count += length
            next += 1
            if next < 1 << width { continue }
            if width == LZW.maxCodeWidth {
                last = -1
                next -= 1
            } else {
                width += 1
            }
        }
    }

    private mutating func consume() {
        bits >>= width
        bitCount -= width
    }
}
