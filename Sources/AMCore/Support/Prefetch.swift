internal import CXXHash

// Responses visit alerts in another order than that of the memory, and would spend most of their time
// waiting for one cache miss after the other. Asking ahead lets these misses overlap. It changes no result.

/// Asks the processor for up to 128 bytes.
@inline(__always)
func prefetchBytes(of base: UnsafeRawPointer?, at offset: Int, count: Int) {
    am_prefetch(base, offset)
    am_prefetch(base, offset &+ count / 2)
    am_prefetch(base, offset &+ count &- 1)
}

extension Chunked {
    @inline(__always)
    fileprivate func prefetch(_ index: Int) {
        prefetchBytes(of: address(of: index), at: 0, count: MemoryLayout<Element>.stride)
    }
}

extension UnsafeRawBufferPointer {
    @inline(__always)
    fileprivate func prefetch() { prefetchBytes(of: baseAddress, at: 0, count: count) }
}

extension AlertmanagerView {
    /// Call before reading `slots[position]` in a walk through all of them.
    package func prefetch(_ slots: [UInt32], at position: Int) {
        let step = 32
        if position % step == 0 { prefetch(slots[position...].prefix(step)) }
    }

    /// Asks for some alerts with their labels. Each loop needs what the one before it asked for.
    func prefetch(_ slots: ArraySlice<UInt32>) {
        for slot in slots { alerts.prefetch(Int(slot)) }
        for slot in slots { alerts[Int(slot)]?.packed.unretained.prefetch() }
        var wanted: [Int] = []
        wanted.reserveCapacity(16 * slots.count)
        for slot in slots {
            alerts[Int(slot)]?.labels.forEachLabel { wanted.append(Int($0)) }
        }
        for label in wanted { labels.entries.prefetch(label) }
        for label in wanted { labels.entries[label].packed.unretained.prefetch() }
    }
}
