/// The final result of a call or an SMS after the service accepted it.
package enum FinalResult: Sendable, Equatable {
    /// The SMS was delivered, or the call was answered.
    case arrived
    /// The service or the network has failed, with the reason.
    case failed(String)
    /// The phone rang or was busy, and nobody answered. The string is the service's status.
    case unanswered(String)

    /// The status of a call that was answered, perhaps by voicemail, and ended without a key press.
    package static let noKey = "no digit was pressed"

    /// Whether a recorded error means `unanswered`. `model/records.js` of the web interface has the same
    /// list.
    package static func isUnanswered(_ error: String) -> Bool {
        ["no-answer", "busy", noKey].contains(error)
    }
}
