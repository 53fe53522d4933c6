internal import CXXHash

// Asking for memory before it is read lets cache misses overlap. It changes no result.

/// Asks the processor for up to 128 bytes.
@inline(always)
func prefetchBytes(of base: UnsafeRawPointer?, at offset: Int, count: Int) {
    am_prefetch(base, offset)
    am_prefetch(base, offset &+ count / 2)
    am_prefetch(base, offset &+ count &- 1)
}

extension Chunked {
    @inline(always)
    func prefetch(_ index: Int) {
        prefetchBytes(of: address(of: index), at: 0, count: MemoryLayout<Element>.stride)
    }
}

extension UnsafeRawBufferPointer {
    @inline(always)
    func prefetch() { prefetchBytes(of: baseAddress, at: 0, count: count) }
}
