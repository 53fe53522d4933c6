import AMText

/// The identity of a label set: 64-bit FNV-1a over name, 0xFF, value, 0xFF of each label in name order.
/// Source: Prometheus' model.LabelSet.Fingerprint.
@usableFromInline
package struct Fingerprint: Hashable, Comparable, Sendable {
    @usableFromInline package var rawValue: UInt64
    @inlinable
    package init(rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable
    package static func < (a: Fingerprint, b: Fingerprint) -> Bool { a.rawValue < b.rawValue }
    @inlinable
    package static func == (a: Fingerprint, b: Fingerprint) -> Bool { a.rawValue == b.rawValue }
    @inlinable
    package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
}

extension Fingerprint {
    package init(of labels: LabelSet) {
        var hash = FNV1a()
        for label in labels.labels {
            hash.feed(label.name)
            hash.feed(0xFF)
            hash.feed(label.value)
            hash.feed(0xFF)
        }
        self.init(rawValue: hash.value)
    }

    /// A fingerprint from 1 … 16 hexadecimal digits, as it is printed, or nil for other text.
    package init?(hex: String) {
        guard !hex.isEmpty, hex.utf8.count <= 16, hex.utf8.allSatisfy({ $0.isASCIIHexDigit }),
            let number = UInt64(hex, radix: 16)
        else { return nil }
        self.init(rawValue: number)
    }
}

extension Fingerprint: CustomStringConvertible {
    /// Exactly 16 lower-case hexadecimal digits.
    @usableFromInline package var description: String {
        String(unsafeUninitializedCapacity: 16) { digits in
            for i in 0..<16 { digits[i] = UInt8.hexDigit(rawValue >> UInt64(60 - 4 * i)) }
            return 16
        }
    }
}
