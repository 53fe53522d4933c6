package import AMText

/// Turns a request to an inbound webhook into alerts.
package protocol InboundConverter: Sendable {
    /// Converts a request. Either all of its alerts are returned, or an error is thrown.
    /// - Parameter query: The query of the URL, without the question mark.
    func post(from body: [UInt8], query: String, at now: Timestamp) throws(InboundFault) -> InboundPost
}

/// The content of one request to an inbound webhook.
package struct InboundPost: Sendable {
    package let webhook: String
    package var events: [InboundEvent] = []
    /// Warnings about parts of the request that were not understood, as whole sentences.
    package var warnings: [String] = []

    package init(webhook: String) { self.webhook = webhook }

    package var alerts: [PlainAlert] { events.map(\.alert) }
}

/// A failure or a recovery that a service reports.
package struct InboundEvent: Sendable {
    /// For a recovery, `endsAt` equals `startsAt`.
    package var alert: PlainAlert
    /// The labels that identify the alert, with empty values for missing ones. Nil if the webhook has neither
    /// `identified_by` nor `event_time`.
    package var identity: LabelSet?
    /// When it happened, as the service says.
    package var time: Timestamp?
    /// All firing alerts in the same request that have this identity and time, including this one. A new
    /// alert usually replaces the previous one with its identity, but these do not replace each other.
    package var firing: [Fingerprint] = []

    package init(_ alert: PlainAlert) { self.alert = alert }

    package var isRecovery: Bool { alert.endsAt == alert.startsAt }
}

/// Why a request body could not be converted to alerts.
package struct InboundFault: Error, Equatable {
    /// The maximum size of the message, in bytes. The message may quote the body.
    private static let maxLength = 1_000

    package let text: String

    package init(_ text: String) { self.text = Truncate.bytes(text, Self.maxLength).text }
}
