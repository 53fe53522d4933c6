package import AMText

/// The server-wide settings that an entry of a receiver depends on.
package struct ServerFacts: Sendable {
    /// `max_duration` of `silence_policy`.
    let maxSilenceDuration: GoDuration?
    /// See `ReviewOptions.linkBase`.
    package let linkBase: String?

    /// - Parameter duration: The entry's `ack_duration`, or nil if its messages have no button.
    package func problems(ofAckDuration duration: GoDuration?) -> [ReviewFinding] {
        guard let duration, let maxSilenceDuration, duration > maxSilenceDuration else { return [] }
        return [
            ReviewFinding(
                .warning, "ack-duration-refused", at: ConfigPath().key("ack_duration"),
                "the button acknowledges for \(duration.prometheusText), but silence_policy allows only "
                    + "\(maxSilenceDuration.prometheusText): every press is refused",
                suggestion: "Set ack_duration to at most \(maxSilenceDuration.prometheusText).")
        ]
    }
}
