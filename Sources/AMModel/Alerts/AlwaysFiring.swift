/// Recognizes the names of alerts that fire while all is well, so that their end reports a broken pipeline.
/// The web interface has the same words (`severity.js`).
package enum AlwaysFiring {
    private static let words: [[UInt8]] = ["watchdog", "deadman", "heartbeat"].map { Array($0.utf8) }

    /// Whether a name contains one of the words, in any case. That also holds for ordinary alerts, such as
    /// `HeartbeatMissing`, so it suits only a rule that does them no harm.
    package static func mayDescribe(_ name: UnsafeRawBufferPointer) -> Bool {
        words.contains { word in
            name.indices.dropLast(word.count - 1).contains { has(word, at: $0, in: name) }
        }
    }

    /// Whether a name is one of the words, or ends in one of them and `switch`, as `DeadMansSwitch` does. Only
    /// such an alert may be left out of a count.
    package static func describes(_ name: String) -> Bool {
        let text: [UInt8] = name.utf8.map { $0 | 0x20 }
        return words.contains { word in
            text == word
                || ["switch", "sswitch"].contains {
                    text.reversed().starts(with: (word + $0.utf8).reversed())
                }
        }
    }

    @inline(always)
    private static func has(_ word: [UInt8], at start: Int, in name: UnsafeRawBufferPointer) -> Bool {
        word.indices.allSatisfy { name[start + $0] | 0x20 == word[$0] }
    }
}
