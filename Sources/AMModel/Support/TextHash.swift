private import CXXHash

/// The hash of a group key or a receiver name, as used in acknowledgement links, the group table and the
/// notification log.
package enum TextHash {
    package static func of(_ text: String) -> UInt64 {
        text.withBytes { XXH3_64bits($0.baseAddress, $0.count) }
    }
}
