package import AMText

/// A key that answers a call. Its raw value is Twilio's field `Digits`.
package enum CallKey: String, Sendable {
    case acknowledge = "1"
    case escalate = "2"

    /// What is said while a key is awaited.
    package static func prompt(escalatingTo receivers: [String] = []) -> String {
        let names = PageSummary.list(receivers.map { PageSummary.line($0) }, of: receivers.count)
        return "Press 1 to acknowledge." + (receivers.isEmpty ? "" : " Press 2 to escalate to \(names).")
    }

    /// The time that determines which step a call announces as the next one. The call's token has only whole
    /// seconds, so this rounds up: a step that was due earlier in that second must not count as the next one.
    package static func nextStepCutoff(ofCallAt sentAt: Timestamp) -> Timestamp {
        Timestamp(seconds: sentAt.seconds + 1)
    }
}
