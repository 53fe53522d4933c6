private import CPure

extension [UInt8] {
    /// Whether `part` occurs in these bytes. It takes linear time.
    package func contains(bytes part: [UInt8]) -> Bool { am_find(self, count, 0, part, part.count) >= 0 }
}
