internal import CZlib

/// Writes the gzip format (RFC 1952) piece by piece. Compresses fast rather than well, because each response
/// is written once and read once.
package struct GzipStream: ~Copyable {
    private let stream: UnsafeMutablePointer<z_stream>
    private var isFinished = false

    package init() { self.init(level: 1) }

    fileprivate init(level: CInt) {
        stream = .allocate(capacity: 1)
        let code = am_gzip_init(stream, level)
        precondition(code == Z_OK, "zlib could not be readied: code \(code)")
    }

    deinit {
        deflateEnd(stream)
        stream.deallocate()
    }

    /// Adds content.
    /// - Returns: The compressed bytes that are ready, possibly none.
    package mutating func add(_ content: [UInt8]) -> [UInt8] { run(content, Z_NO_FLUSH) }

    /// Ends the content.
    /// - Returns: The remaining compressed bytes.
    package mutating func finish() -> [UInt8] {
        precondition(!isFinished, "a gzip stream was ended twice")
        isFinished = true
        return run([], Z_FINISH)
    }

    private mutating func run(_ content: [UInt8], _ flush: CInt) -> [UInt8] {
        var out: [UInt8] = []
        var content = content
        content.withUnsafeMutableBytes { input in
            stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: Bytef.self)
            stream.pointee.avail_in = uInt(input.count)
            withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 65_536) { buffer in
                repeat {
                    stream.pointee.next_out = buffer.baseAddress
                    stream.pointee.avail_out = uInt(buffer.count)
                    let code = deflate(stream, flush)
                    precondition(code != Z_STREAM_ERROR, "zlib lost its state")
                    let made = buffer.count - Int(stream.pointee.avail_out)
                    out.append(contentsOf: UnsafeBufferPointer(rebasing: buffer[..<made]))
                } while stream.pointee.avail_out == 0
            }
        }
        return out
    }
}

/// Compresses and decompresses whole byte arrays.
package enum Gzip {
    /// Compresses at a higher level, for content that is compressed once and sent often.
    package static func compressWell(_ content: [UInt8]) -> [UInt8] {
        var stream = GzipStream(level: 6)
        return stream.add(content) + stream.finish()
    }

    package static func compress(_ bytes: [UInt8]) -> [UInt8] {
        var stream = GzipStream()
        return stream.add(bytes) + stream.finish()
    }

    /// The decompressed content; nil if the bytes are not complete gzip data or the content is longer than
    /// the limit.
    package static func decompress(_ bytes: [UInt8], limit: Int) -> [UInt8]? {
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        defer { stream.deallocate() }
        guard am_gunzip_init(stream) == Z_OK else { return nil }
        defer { inflateEnd(stream) }
        var bytes = bytes
        var out: [UInt8] = []
        var code = Z_OK
        bytes.withUnsafeMutableBytes { input in
            stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: Bytef.self)
            stream.pointee.avail_in = uInt(input.count)
            withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 16_384) { buffer in
                repeat {
                    stream.pointee.next_out = buffer.baseAddress
                    stream.pointee.avail_out = uInt(buffer.count)
                    code = inflate(stream, Z_NO_FLUSH)
                    let made = buffer.count - Int(stream.pointee.avail_out)
                    out.append(contentsOf: UnsafeBufferPointer(rebasing: buffer[..<made]))
                } while code == Z_OK && out.count <= limit
            }
        }
        return code == Z_STREAM_END && out.count <= limit ? out : nil
    }
}
