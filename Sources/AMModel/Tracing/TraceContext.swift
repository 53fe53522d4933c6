internal import AMBytes

/// Identifies a span within its trace.
/// Source: W3C Trace Context, §3.2.
package struct TraceContext: Sendable, Hashable {
    /// 16 bytes.
    package let traceID: [UInt8]
    /// 8 bytes.
    package private(set) var spanID: [UInt8]
    /// Whether the spans of the trace are recorded.
    package let isSampled: Bool

    /// Begins a trace. Its id decides whether it is among the sampled fraction, as in OpenTelemetry.
    package init(sampling fraction: Double, using random: inout some RandomNumberGenerator) {
        let low: UInt64 = random.next()
        traceID = Self.bytes(random.next()) + Self.bytes(low)
        spanID = Self.bytes(random.next())
        isSampled = Double(low >> 11) * 0x1p-53 < fraction
    }

    /// Reads the header `traceparent`. Returns nil if it is invalid. Versions after 00 may have more fields.
    package init?(traceparent: String) {
        let texts = traceparent.split(separator: "-", maxSplits: 4, omittingEmptySubsequences: false)
        let fields = texts.prefix(4).compactMap { $0 == $0.lowercased() ? Hex.decode($0) : nil }
        guard fields.map(\.count) == [1, 16, 8, 1], fields[0] != [0xFF], fields[0] != [0] || texts.count == 4,
            fields[1].contains(where: { $0 != 0 }), fields[2].contains(where: { $0 != 0 })
        else { return nil }
        (traceID, spanID, isSampled) = (fields[1], fields[2], fields[3][0] & 1 == 1)
    }

    package var traceparent: String {
        "00-\(Hex.encode(traceID))-\(Hex.encode(spanID))-\(isSampled ? "01" : "00")"
    }

    /// Another span of the same trace.
    package func child(using random: inout some RandomNumberGenerator) -> TraceContext {
        var child = self
        child.spanID = Self.bytes(random.next())
        return child
    }

    /// Returns the big-endian bytes of a number. 0 becomes 1, because an ID of all zeros is invalid.
    private static func bytes(_ number: UInt64) -> [UInt8] {
        withUnsafeBytes(of: max(number, 1).bigEndian) { Array($0) }
    }
}
