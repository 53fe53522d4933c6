private import CXXHash

/// The hash by which links, groups and the notification log name a group's key or a receiver.
package enum TextHash {
    package static func of(_ text: String) -> UInt64 {
        text.withBytes { XXH3_64bits($0.baseAddress, $0.count) }
    }
}
