package import AMText

/// Turns the body of a request to an inbound webhook into ordinary alerts. The engine sees only these.
package protocol InboundConverter: Sendable {
    /// All alerts of a body, or none.
    /// Returns: also sentences about what was left out of them.
    func alerts(from body: [UInt8], at now: Timestamp) throws(InboundFault)
        -> (alerts: [PlainAlert], warnings: [String])
}

/// Why a body gives no alerts.
package struct InboundFault: Error, Equatable {
    /// Limit: the text, which may quote the body. Unit: bytes.
    private static let longest = 1_000

    package let text: String

    package init(_ text: String) { self.text = Truncate.bytes(text, Self.longest).text }
}
