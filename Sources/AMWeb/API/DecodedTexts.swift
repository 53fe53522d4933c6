/// Decoded strings of one alert, which stay in place until the alert ends.
struct DecodedTexts: ~Copyable {
    private var chunks: [UnsafeMutableRawBufferPointer] = []
    /// The bytes of the last chunk that are taken.
    private var used = 0
    private static let chunkSize = 16_384

    deinit { for chunk in chunks { chunk.deallocate() } }

    mutating func keep(_ text: [UInt8]) -> UnsafeRawBufferPointer {
        room(for: text.count).copyBytes(from: text)
        return keepRoom(text.count)
    }

    /// A place to write the next text to, by default with room for all but very long ones.
    mutating func room(for count: Int = chunkSize / 2) -> UnsafeMutableRawBufferPointer {
        if chunks.last.map({ $0.count - used < count }) ?? true {
            chunks.append(.allocate(byteCount: max(Self.chunkSize, count), alignment: 1))
            used = 0
        }
        return UnsafeMutableRawBufferPointer(rebasing: chunks[chunks.count - 1][used...])
    }

    /// Keeps the first bytes of the last `room`.
    mutating func keepRoom(_ count: Int) -> UnsafeRawBufferPointer {
        defer { used += count }
        return UnsafeRawBufferPointer(rebasing: chunks[chunks.count - 1][used..<used + count])
    }

    /// Drops all texts; one chunk is kept for the next ones.
    mutating func forget() {
        while chunks.count > 1 { chunks.removeLast().deallocate() }
        used = 0
    }
}
