private import CXXHash

/// The hash that identifies an alert in the notification log and in events: xxHash64 with seed 0 over the
/// same bytes as the fingerprint (name, 0xFF, value, 0xFF of each label in name order).
/// Source: notify/notify.go hashAlert.
package enum AlertHash {
    /// The hash of the canonical bytes of a label set.
    package static func hash(_ canonical: UnsafeRawBufferPointer) -> UInt64 {
        XXH64(canonical.baseAddress, canonical.count, 0)
    }

    package static func hash(of labels: LabelSet) -> UInt64 {
        let count = labels.labels.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 2 }
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: count) { bytes in
            var end = 0
            for label in labels.labels {
                for text in [label.name, label.value] {
                    for byte in text.utf8 {
                        bytes[end] = byte
                        end += 1
                    }
                    bytes[end] = 0xFF
                    end += 1
                }
            }
            return hash(UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(bytes)[..<end]))
        }
    }
}
