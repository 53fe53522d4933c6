package import AMText

/// A telephone key that the person presses during a call. Its raw value is Twilio's field `Digits`.
package enum CallKey: String, Sendable {
    case acknowledge = "1"
    case escalate = "2"

    /// What is said while a key is awaited.
    package static func prompt(escalatingTo receivers: [String] = []) -> String {
        let names = PageSummary.list(receivers.map { PageSummary.line($0) }, of: receivers.count)
        return "Press 1 to acknowledge." + (receivers.isEmpty ? "" : " Press 2 to escalate to \(names).")
    }

    /// A call says which escalation step is next. Returns the time after which a step must be due to count as
    /// next. The call's token stores only whole seconds, so `sentAt` is rounded up. Otherwise a step that was
    /// due earlier in the same second would count as next.
    package static func nextStepCutoff(ofCallAt sentAt: Timestamp) -> Timestamp {
        Timestamp(seconds: sentAt.seconds + 1)
    }
}
