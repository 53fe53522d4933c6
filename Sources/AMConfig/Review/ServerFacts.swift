package import AMText

/// What an entry of a receiver depends on outside itself.
package struct ServerFacts: Sendable {
    /// `max_duration` of `silence_policy`.
    let longestSilence: GoDuration?
    /// As `ReviewOptions.linkBase`.
    package let linkBase: String?

    /// - Parameter duration: For how long the entry's button acknowledges; nil: it has none.
    package func problems(ofAckDuration duration: GoDuration?) -> [ReviewFinding] {
        guard let duration, let longestSilence, duration > longestSilence else { return [] }
        return [
            ReviewFinding(
                .warning, "ack-duration-refused", at: ConfigPath().key("ack_duration"),
                "the button acknowledges for \(duration.prometheusText), but silence_policy allows only "
                    + "\(longestSilence.prometheusText): every press is refused",
                suggestion: "Set ack_duration to at most \(longestSilence.prometheusText).")
        ]
    }
}
