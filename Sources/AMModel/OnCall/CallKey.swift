/// A key that answers a call. Its raw value is Twilio's field `Digits`.
package enum CallKey: String, Sendable {
    case acknowledge = "1"
    case escalate = "2"

    /// What is said while a key is awaited.
    package static func prompt(hasNextStep: Bool = false) -> String {
        "Press 1 to acknowledge." + (hasNextStep ? " Press 2 to escalate." : "")
    }
}
