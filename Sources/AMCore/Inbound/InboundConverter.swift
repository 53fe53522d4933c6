package import AMText

/// Turns the body of a request to an inbound webhook into an ordinary batch. The engine sees only that batch.
package protocol InboundConverter: Sendable {
    func batch(from body: [UInt8], at now: Timestamp) throws(InboundFault) -> AlertBatch
}

/// Why a body gives no alerts.
package struct InboundFault: Error, Equatable {
    /// Limit: the text, which may quote the body. Unit: bytes.
    private static let longest = 1_000

    package let text: String

    package init(_ text: String) { self.text = Truncate.bytes(text, Self.longest).text }
}
